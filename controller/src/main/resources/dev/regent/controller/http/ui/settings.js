// Renders the settings in force: the replication mode, the members and PostgreSQL's shared settings.

import { ask } from './access.js';
import { el } from './dom.js';

/** The settings may contain passwords, so a secured cluster shows them only to administrators. */
export async function readParameters(url) {
  try {
    const body = await (await ask(url)).json();
    const rows = Object.entries(body.parameters ?? { PostgreSQL: body.message });
    return rows.length ? rows : [['PostgreSQL', "no shared settings; each node uses its own files"]];
  } catch {
    return [['PostgreSQL', 'no answer']];
  }
}

export function settingsTable(status, parameters) {
  const member = ({ node, role, priority, tags }) => [
    role,
    status.voters.some((voter) => voter.node === node) ? 'votes' : 'no vote',
    ...(priority === null ? [] : [`priority ${priority}`]),
    ...tags,
  ].join(', ');
  const rows = [
    ['mode', status.mode],
    ...(status.lease ? [['profile', `${status.lease.profile}, with a lease of ${status.lease.ttlMs / 1000} s`]] : []),
    ['synchronous standbys', `${status.sync.wantedConfirmations}`],
    ...status.nodes.map((node) => [`node ${node.node}`, member(node)]),
    ...parameters,
  ];
  return el('tbody', {}, rows.map(([name, value]) => el('tr', {}, el('th', { scope: 'row' }, name), el('td', {}, value))));
}
