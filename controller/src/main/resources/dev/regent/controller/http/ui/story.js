// Makes stories of the ledger's entries: what each change of the primary was, why, and how long it took.

import { named } from './dom.js';
import { sentence } from './words.js';

/** The entries by revision, oldest first; one that comes again replaces itself. */
export class History {
  #entries = new Map();

  add(entries) {
    for (const entry of entries) this.#entries.set(entry.revision, entry);
  }

  /**
   * Takes a stretch of the history as it is: a new leader may have settled an entry otherwise than this
   * node had it. What is newer stays, since it may have come while the stretch was on its way.
   */
  replace(stretch) {
    const [oldest, newest] = [stretch.at(-1), stretch[0]];
    for (const one of this.all()) {
      if (newest && order(one, oldest) >= 0 && order(one, newest) <= 0) this.#entries.delete(one.revision);
    }
    this.add(stretch);
  }

  all() {
    return [...this.#entries.values()].sort(order);
  }
}

function order(a, b) {
  const [termA, indexA] = a.revision.split('.').map(Number);
  const [termB, indexB] = b.revision.split('.').map(Number);
  return termA - termB || indexA - indexB;
}

const BEGINS = new Set(['switchover-started', 'restart-planned', 'primary-revoked', 'bootstrap-started', 'primary-granted']);

/**
 * The changes of the primary, newest first.
 *
 * `from` and `to` are nodes, `to` is missing while it is under way or was given up; `steps` are the
 * times at which it got further; `why` is the first cause.
 */
export function changes(entries) {
  const all = [];
  let open = null;
  let primary = null;
  for (const entry of entries) {
    if (!open && BEGINS.has(entry.event)) {
      open = begun(entry, primary);
      all.push(open);
    }
    if (!open) continue;
    const at = new Date(entry.at);
    if (entry.event === 'primary-revoked') {
      open.from = entry.node ?? open.from;
      if (!open.steps.revoked) open.steps.revoked = at;
      if (open.kind === 'restart') Object.assign(open, { kind: 'failover', why: entry.why, reason: entry.reason });
    } else if (entry.event === 'primary-granted') {
      open.steps.granted = at;
      open.chosen = entry.why;
    } else if (entry.event === 'promoted') {
      open.steps.promoted = at;
      open.to = entry.node;
      primary = entry.node;
      open = null;
    } else if (entry.event === 'site-changed' && entry.phase === 'standby') {
      all.pop(); // It ends at the other site, whose page tells it.
      open = null;
    } else if (entry.event === 'switchover-aborted' && !open.steps.revoked) {
      open.steps.ended = at;
      open.aborted = entry.why;
      open = null;
    }
  }
  return all.reverse();
}

function begun(entry, primary) {
  const change = { revision: entry.revision, from: primary, why: entry.why, reason: entry.reason, steps: { begun: new Date(entry.at) } };
  if (entry.event === 'switchover-started') return { ...change, kind: 'switchover', target: entry.node };
  if (entry.event === 'restart-planned') return { ...change, kind: 'restart', from: entry.node };
  if (entry.event === 'primary-revoked') return { ...change, kind: 'failover', from: entry.node };
  // What came before a grant may be older than the entries that are known here.
  return { ...change, kind: entry.event === 'bootstrap-started' || entry.reason === 'first' ? 'first' : 'granted' };
}

/**
 * The steps of a change with their lengths; nothing while it lasts.
 *
 * @param suspectMs silence after which the voters give a primary up: by then it had lasted that long
 */
export function course(change, suspectMs) {
  const { begun, revoked, granted, promoted, ended } = change.steps;
  if (!promoted && !ended) return null;
  const steps = [
    ['noticed', 'until its silence was certain', change.reason === 'silent' ? suspectMs : 0],
    ['stopped', 'until it had stopped', (revoked ?? ended ?? begun) - begun],
    ['certain', 'until the old primary could surely write no more', granted && revoked ? granted - revoked : 0],
    ['promoted', 'until the new primary served', promoted && granted ? promoted - granted : 0],
  ];
  return steps.map(([name, what, millis]) => ({ name, what, millis })).filter((step) => step.millis > 0);
}

/** How long nobody could write, as the ledger saw it. */
export const total = (steps) => steps.reduce((sum, step) => sum + step.millis, 0);

/** What happened, in the words of whoever tells it in the morning. */
export function told(change) {
  const { kind, from, to, target, aborted, reason, why } = change;
  if (aborted) return [...named`The switchover from ${from} to ${target} was given up: `, sentence(aborted)];
  if (kind === 'switchover') {
    return [...(to ? named`${to} took over from ${from} in order, ` : named`${from} hands over to ${target}, `), sentence(why)];
  }
  if (kind === 'first') return to ? named`${to} became the first primary.` : ['The first primary is being made.'];
  if (kind === 'granted') return to ? named`${to} became the primary.` : ['A new primary is being made.'];
  if (kind === 'restart') return to ? named`PostgreSQL died on ${from} and was restarted there.` : named`PostgreSQL died on ${from} and is being restarted.`;
  const cause = CAUSES[reason]?.(from) ?? [...named`${from} lost its role: `, sentence(why)];
  if (!to) return [...cause, ' A successor is sought.'];
  return [...cause, ...(to === from ? [' It was made primary again.'] : named` Then ${to} took over.`)];
}

const CAUSES = {
  silent: (node) => named`${node} fell silent: its machine or its network was gone, or it hung.`,
  'postgres-down': (node) => named`PostgreSQL died or was stopped on ${node}.`,
  'postgres-unresponsive': (node) => named`PostgreSQL did not answer any more on ${node}.`,
  'postgres-stalled': (node) => named`${node} could not write to its disk any more.`,
  'session-ended': (node) => named`The daemon of ${node} ended and started anew.`,
  'lease-lost': (node) => named`${node} gave up its right to write.`,
  operator: (node) => named`Somebody asked for a failover away from ${node}.`,
  'promotion-failed': (node) => named`${node} could not be promoted.`,
};
