// Keeps the state that the nodes send, and renders the page from it.

import { enter, isSecured } from './access.js';
import { hindrance, leaseAdvice, membership, reboot, safety, underWay } from './advice.js';
import { backupTimeline } from './backups.js';
import { Commands } from './command.js';
import { el, named, show } from './dom.js';
import { Live } from './live.js';
import { picture } from './picture.js';
import { healthTable } from './health.js';
import { poolerTable } from './pooler.js';
import { changesList, entriesTable } from './record.js';
import { readParameters, settingsTable } from './settings.js';
import { sight, heardOf } from './sight.js';
import { changes, course, duration, History, told } from './story.js';
import { dayOf, sentence, time } from './words.js';
import { zoneAnswer, zoneReasons } from './zones.js';

const HISTORY_FIRST = 200;

const byId = (id) => document.getElementById(id);
const history = new History();
const state = { status: null, views: {}, lease: 0, older: null, parameters: [] };
let live;
let commands;

function draw() {
  const { status } = state;
  if (!status) return;
  document.title = `${status.primary ?? 'no primary'} · ${status.name}`;
  show(byId('answer'), answer(status));
  show(byId('cell'), picture(status, {
    lease: state.lease,
    command: (node) => (status.phase === 'primary' && status.quorum && node.reportFresh ? commands.button('switchover', named`Make ${node.node} the primary…`, node.node, true) : null),
    heard: (node) => heardOf(state.views, node),
  }));
  const reasons = zoneReasons(status);
  byId('zones').hidden = reasons.length === 0;
  show(byId('zones-list'), reasons);
  byId('todo').hidden = status.problems.length === 0;
  show(byId('todo-list'), status.problems.map((problem) => el('li', {}, sentence(problem))));
  show(byId('reboot'), reboot(status).map(({ node, safe, why }) => [
    el('dt', {}, node, ' ', el('b', { class: safe ? 'yes' : 'no' }, safe ? 'yes' : 'no')),
    el('dd', {}, why),
  ]));
  show(byId('steer'), steer(status));
  show(byId('profile'), leaseAdvice(status).map((text) => el('p', { class: 'quiet' }, text)));
  show(byId('membership'), membership(status).map(({ text, odd }) => el('p', { class: odd ? 'odd' : 'quiet' }, text)));
  const activities = underWay(status);
  byId('activities').hidden = activities.length === 0;
  show(byId('activities-list'), activities.map((text) => el('li', {}, sentence(text))));
  const later = status.scheduled ?? [];
  byId('later').hidden = later.length === 0;
  show(byId('later-list'), later.map(scheduled));
  byId('health').hidden = !status.health?.length;
  if (status.health) show(byId('health-table'), healthTable(status));
  byId('pooler').hidden = !status.pooler;
  if (status.pooler) show(byId('pooler-table'), poolerTable(status.pooler));
  byId('backups').hidden = !status.backups;
  if (status.backups) show(byId('backup-timeline'), backupTimeline(status.backups));
  if (byId('settings').open) show(byId('settings-table'), settingsTable(status, state.parameters));
  drawSight();
  commands.refresh();
}

/** Which node is the primary, since when, and why. */
function answer(status) {
  const settled = status.phase === 'primary' || status.phase === 'paused';
  const lines = [el('h1', {}, headline(status))];
  if (!status.quorum) {
    lines.push(el('p', { class: 'odd' }, ...named`${status.answeredBy} cannot reach a majority, so this page may be out of date: `, sentence(status.quorumReason)));
  } else if (!settled) {
    lines.push(el('p', {}, sentence(status.phaseText)));
    if (status.waitingForText) lines.push(el('p', { class: 'odd' }, `Waiting: ${sentence(status.waitingForText)}`));
    return lines;
  }
  const all = changes(history.all());
  const last = all.find((change) => change.to === status.primary) ?? all[0];
  if (last) {
    const at = last.steps.promoted ?? last.steps.begun;
    const steps = last.kind === 'first' ? null : course(last);
    lines.push(el('p', {}, `Since ${time(at)} ${dayOf(at)}. `, told(last), steps ? ` ${duration(last, steps)}` : ''));
  }
  if (status.quorum) lines.push(el('p', { class: status.redundant ? 'quiet' : 'odd' }, safety(status)), zoneAnswer(status));
  return lines;
}

const HEADLINES = {
  unformed: () => 'The cluster has not formed yet',
  vacant: () => 'There is no primary yet',
  bootstrapping: ({ target }) => named`${target} is initializing the database`,
  granted: ({ target }) => named`${target} is being promoted`,
  'switching-over': ({ primary, target }) => named`Switching over from ${primary} to ${target}`,
  standby: ({ upstream }) => (upstream ? named`${upstream} is the primary, at the other site` : 'This site has no primary'),
  revoked: () => 'Failover in progress',
  resuming: ({ target }) => named`${target} is resuming as the primary`,
};

function headline(status) {
  if (HEADLINES[status.phase]) return HEADLINES[status.phase](status);
  if (!status.primary) return 'There is no primary';
  if (!status.quorum) return [el('strong', { class: 'old' }, status.primary), ' was the primary'];
  const trouble = hindrance(status);
  return [el('strong', {}, status.primary), trouble ? ` is the primary, but ${trouble}` : ' is the primary'];
}

function steer(status) {
  return status.paused
    ? [el('p', { class: 'odd' }, 'Paused. A failed primary is not replaced.'), commands.button('resume', 'Resume…')]
    : [el('p', {}, 'On. A failed primary is replaced.'), commands.button('pause', 'Pause…', null, true)];
}

function scheduled({ operation, at, command, node, by }) {
  return el('li', {},
    el('span', {}, el('b', {}, command, node ? ` ${command === 'switchover' ? 'to' : 'of'} ${node}` : ''), ` at ${time(new Date(at))} ${dayOf(new Date(at))}, requested by ${by}`),
    commands.button('cancel', 'Cancel command…', operation, true));
}

async function readSettings() {
  if (byId('settings').open) state.parameters = await readParameters(live.url('/settings'));
  draw();
}

function drawSight() {
  show(byId('sight'), sight(state.status, state.views, (node) => live.page(node)));
}

function drawHistory() {
  const all = history.all();
  show(byId('changes'), changesList(changes(all)));
  if (byId('log').open) show(byId('entries'), entriesTable(all));
  byId('older').hidden = !state.older;
  draw();
}

async function readHistory(from) {
  const page = await live.history(HISTORY_FIRST, from);
  state.older = page.missing ? null : page.next;
  if (from) history.add(page.entries);
  else history.replace(page.entries);
  drawHistory();
}

const on = {
  status(status) {
    state.status = status;
    state.lease = Math.max(state.lease, ...status.voters.map((voter) => voter.slot?.remainingMs ?? 0));
    byId('stale').hidden = true;
    draw();
  },
  entry(entry) {
    history.add([entry]);
    // A new leader may have replaced the entries that the previous one proposed.
    if (entry.event === 'leader-elected') readHistory();
    if (entry.event === 'parameters-changed') readSettings();
    drawHistory();
  },
  down({ message }) {
    stale(`This node cannot read its ledger: ${message}. The page is out of date.`);
  },
  link(up, base) {
    const node = new URL(base).host;
    const home = live.atHome ? '' : ' (buttons are disabled until the node that served this page responds)';
    byId('link').className = up ? 'up' : 'lost';
    show(byId('link'), up ? `live from ${node}${home}` : `no answer from ${node}`);
    if (up) readHistory(); // A page that was hidden missed what came meanwhile.
    else stale(`${node} is not responding (checked at ${time(new Date())}). The page is out of date while it tries the other nodes.`);
  },
  views(views) {
    state.views = views;
    if (state.status) drawSight();
  },
};

function stale(text) {
  show(byId('stale'), text);
  byId('stale').hidden = false;
}

async function start() {
  const wanted = new URLSearchParams(location.search).get('database');
  const { databases } = await (await enter('/api/v1/databases', byId('answer'))).json();
  byId('hearing').hidden = isSecured(); // Other nodes' keys are unknown to this browser.
  const names = databases.map((one) => one.name);
  const name = names.includes(wanted) ? wanted : names[0];
  show(byId('database'), names.length === 1 ? el('b', {}, name)
    : el('nav', { 'aria-label': 'Databases' }, names.map((one) => el('a', { href: `?database=${encodeURIComponent(one)}`, 'aria-current': one === name ? 'page' : null }, one))));
  live = new Live(name, on);
  commands = new Commands(live, () => state.status);
  byId('log').addEventListener('toggle', drawHistory);
  byId('older').addEventListener('click', () => readHistory(state.older));
  byId('settings').addEventListener('toggle', readSettings);
  live.start();
}

start().catch((failure) => stale(`This node does not answer: ${failure.message}. Reload the page, or open it on another node.`));
