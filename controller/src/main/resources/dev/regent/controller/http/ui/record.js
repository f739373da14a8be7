// Renders the history: the changes of the primary first, and then every entry.

import { el } from './dom.js';
import { course, duration, told } from './story.js';
import { dayOf, span, time } from './words.js';

const SHOWN = 8;

export function changesList(changes) {
  if (changes.length === 0) return [el('li', {}, 'No changes yet.')];
  return changes.slice(0, SHOWN).map((change) => {
    const steps = course(change);
    return el('li', { class: steps ? null : 'now' },
      when(change.steps.begun),
      el('div', {}, el('p', {}, told(change)), change.kind === 'first' ? null : steps ? bar(change, steps) : el('p', {}, 'In progress.')));
  });
}

function when(date) {
  return el('time', { datetime: date.toISOString(), title: date.toISOString() }, el('b', {}, time(date)), ' ', dayOf(date));
}

/** The duration of each step, drawn to scale. */
function bar(change, steps) {
  return el('div', { class: 'course' },
    el('div', { class: 'bar', 'aria-hidden': 'true' }, steps.map((step) => el('i', { class: step.name, style: `flex-grow: ${step.millis}` }))),
    el('p', {}, duration(change, steps)),
    el('p', {}, steps.map((step, place) =>
      [place ? ', ' : '', el('i', { class: `key ${step.name}` }), `${span(step.millis)} ${step.what}`])));
}

export function entriesTable(entries) {
  return [
    el('thead', {}, el('tr', {}, ['Time', 'Event', 'Cause'].map((name) => el('th', { scope: 'col' }, name)))),
    el('tbody', {}, entries.toReversed().map((entry) =>
      el('tr', {},
        el('td', {}, when(new Date(entry.at))),
        el('td', {}, el('b', {}, entry.event.replaceAll('-', ' '), entry.node ? ` (${entry.node})` : ''), el('br'), entry.details),
        el('td', {}, entry.why)))),
  ];
}
