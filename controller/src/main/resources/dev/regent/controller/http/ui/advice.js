// What a person may do with a machine now, from the status alone.

import { list } from './words.js';

const SILENT_MS = 3400;
const OLD_MS = 1500;

/** For each node: whether it can be rebooted, and what comes of it. */
export function reboot(status) {
  const standbys = status.nodes.filter((node) => node.role === 'standby').map((node) => node.node);
  return status.nodes.map((node) => ({ node: node.node, ...judged(status, node, standbys) }));
}

function judged(status, node, standbys) {
  const voter = status.voters.find((one) => one.node === node.node);
  const gone = node.role === 'witness' ? voter?.contactAgeMs > SILENT_MS : !node.reportFresh;
  if (gone && status.primary !== node.node && status.quorum) {
    return { safe: true, why: 'It is silent already. A reboot may bring it back.' };
  }
  if (!status.quorum) return { safe: false, why: `${status.answeredBy} does not hear the others. Ask the page of another node.` };
  if (status.paused) return { safe: false, why: 'Role changes are paused: nobody would take over. Resume first.' };
  if (!status.redundant) {
    return { safe: false, why: `Wait: ${status.notRedundantBecause.join('; ')}.` };
  }
  if (node.role === 'primary') {
    return { safe: true, why: `It hands over to node ${list(standbys)} as it goes down. Writes pause for about half a second.` };
  }
  if (status.upstream) return { safe: true, why: 'Writes go to the other site, and do not wait for it.' };
  return node.role === 'witness'
    ? { safe: true, why: 'Clients notice nothing.' }
    : { safe: true, why: 'Writes may pause for up to a second, then go on.' };
}

/** How long the primary may write without asking again: until a majority's slots are free. */
export function leaseLeft(status) {
  // A node that led once keeps what it was told then.
  const slots = status.voters.filter((voter) => voter.slot?.ageMs < OLD_MS);
  const left = slots.map((voter) => (voter.slot.free ? 0 : Math.max(0, voter.slot.remainingMs - voter.slot.ageMs)));
  if (left.length === 0) return null;
  const majority = Math.floor(status.voters.length / 2) + 1;
  left.sort((a, b) => b - a);
  return left[Math.min(majority, left.length) - 1];
}

/** What speaks against `target` as the next primary; Regent itself decides when it is asked. */
export function obstacles(status, target) {
  const node = status.nodes.find((one) => one.node === target);
  const against = [];
  if (!status.quorum) against.push('this node knows no majority');
  if (status.phase !== 'primary') against.push(`a change is under way: ${status.phaseText}`);
  if (!node?.reportFresh) against.push(`${target} is silent`);
  else if (!node.streaming) against.push(`${target} does not stream from ${status.primary}`);
  if (node?.delayMs) against.push(`${target} applies WAL late, by order`);
  if (status.sync.members.length > 0 && !node?.syncMember) against.push(`${target} may lack acknowledged writes`);
  return against;
}
