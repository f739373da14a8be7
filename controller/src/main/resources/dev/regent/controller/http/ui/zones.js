// Which zone may fail now, and the frames that group the nodes by zone.

import { el } from './dom.js';
import { sentence } from './words.js';

/** The answer in one line, or null without zones. */
export function zoneAnswer({ zoneOutlook: outlook }) {
  if (!outlook) return null;
  const text = `${outlook.text[0].toUpperCase()}${outlook.text.slice(1)}.`;
  return el('p', { class: outlook.zones.every((zone) => zone.mayFail) ? 'quiet' : 'odd' }, text,
    outlook.commitsInTwoZones ? ' Every acknowledged write is in two zones.' : ' A write can be acknowledged while it is in one zone only.');
}

/** Why each zone must not fail, and what corrects that. */
export function zoneReasons({ zoneOutlook: outlook }) {
  return (outlook?.zones ?? []).filter((zone) => !zone.mayFail).map(({ name, reason, advice }) =>
    el('li', {}, el('b', {}, name), ` must not fail: ${sentence(reason)}`, advice ? el('p', { class: 'quiet' }, `To correct that, ${sentence(advice)}`) : null));
}

/** Draws the nodes, within a frame for each zone if the cluster has zones. */
export function byZone({ zoneOutlook: outlook }, nodes, draw) {
  if (!outlook) return nodes.map(draw);
  return [...outlook.zones, { nodes: outlook.nodesWithoutZone }].map((zone) => {
    const inside = nodes.filter(({ node }) => zone.nodes.includes(node));
    return inside.length === 0 ? null : el('li', { class: 'zone', style: `--bays: ${inside.length}` },
      label(zone), el('ul', {}, inside.map(draw)));
  });
}

function label({ name, mayFail }) {
  if (!name) return el('p', { class: 'zone-name odd' }, 'no zone');
  return el('p', { class: 'zone-name' }, el('b', {}, name), ' ', el('span', { class: mayFail ? 'quiet' : 'odd' }, mayFail ? 'may fail' : 'must not fail'));
}
