// The backups as a timeline: what can be restored, where the gaps are, and when each backup ended.

import { el } from './dom.js';
import { dayOf, span, time } from './words.js';

const when = (at) => `${time(new Date(at))} ${dayOf(new Date(at))}`;

export function backupTimeline({ repository, everyMs, retentionMs, running, archiving, count, recent, periods }, now = Date.now()) {
  const plan = el('p', { class: 'note' },
    `${count} ${count === 1 ? 'backup' : 'backups'} in ${repository}. One is taken every ${span(everyMs)}, and the retention is ${span(retentionMs)}.`,
    running ? ' A backup is running.' : '');
  if (periods.length === 0) return [el('p', { class: 'odd' }, 'Nothing can be restored yet.'), plan];

  const isLive = (period) => archiving && !period.missing;
  const start = Date.parse(periods[0].from);
  const end = Math.max(now, Date.parse(periods.at(-1).until), start + 1000); // The browser's clock may be behind.
  const place = (at) => (100 * (at - start)) / (end - start);
  const part = (kind, from, until, title) => el('i', { class: kind, title, style: `left: ${place(from)}%; width: ${place(until) - place(from)}%` });
  const parts = periods.map((period, index) => {
    const until = isLive(period) ? end : Date.parse(period.until);
    const next = periods[index + 1];
    return [
      part('restorable', Date.parse(period.from), until, `Restorable from ${when(period.from)} to ${when(until)}`),
      period.missing && part('gap', until, next ? Date.parse(next.from) : end, `The WAL segment ${period.missing} is missing`),
    ];
  });
  const marks = recent.filter(({ at }) => Date.parse(at) >= start)
    .map(({ type, at }) => el('b', { class: type === 'full' ? 'full' : null, title: `${when(at)}: ${type} backup`, style: `left: ${place(Date.parse(at))}%` }));

  const newest = periods.at(-1);
  const reach = isLive(newest) ? 'the present' : `${newest.missing ? '' : 'at least '}${when(newest.until)}`;
  return [
    el('p', { class: isLive(newest) ? null : 'odd' }, `Any moment from ${when(newest.from)} to ${reach} can be restored.`),
    el('div', { class: 'timeline', role: 'img', 'aria-label': parts.flat().filter(Boolean).map((one) => one.title).join('. ') }, parts, marks),
    el('p', { class: 'axis' }, el('span', {}, when(start)), el('span', {}, 'now')),
    el('p', { class: 'legend' }, [['restorable', 'restorable'], ['gap', 'gap in the archive'], ['mark full', 'full backup'], ['mark', 'other backup']]
      .map(([kind, text]) => el('span', {}, el('i', { class: `key ${kind}` }), text))),
    plan,
  ];
}
