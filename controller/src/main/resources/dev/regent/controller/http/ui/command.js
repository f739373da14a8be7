// Runs a command: shows its plan, asks for confirmation, and then shows the outcome.

import { ask } from './access.js';
import { obstacles } from './advice.js';
import { el, named, show } from './dom.js';
import { host } from './words.js';

const NAME_KEY = 'regent-by';

/** The steps of each command, and the current objections to it. */
const PLANS = {
  switchover: (status, target) => ({
    title: named`Make ${target} the primary?`,
    go: named`Make ${target} the primary`,
    body: { target },
    steps: [
      named`${status.primary} shuts PostgreSQL down cleanly. Open transactions are rolled back.`,
      named`${target} is promoted once it has received all WAL. No acknowledged write is lost.`,
      [status.vip ? named`${host(status.vip)} moves to ${target}. ` : '', 'Clients must reconnect, and writes pause until the promotion is complete.'],
      named`If ${status.primary} does not stop in time, it stays the primary.`,
    ],
    against: obstacles(status, target),
  }),
  pause: (status) => ({
    title: 'Pause automatic failover?',
    go: 'Pause',
    body: {},
    steps: [
      `${status.primary ?? 'The primary'} keeps serving, and nothing is changed now.`,
      'Until failover is resumed, a failed primary is not replaced, and writes stop until an operator acts.',
    ],
    against: status.quorum ? [] : ['this node cannot reach a majority'],
  }),
  cancel: (_status, operation) => ({
    title: 'Cancel the scheduled command?',
    go: 'Cancel command',
    body: { operation },
    steps: [`Operation ${operation} will not be carried out.`],
    against: [],
  }),
  resume: () => ({
    title: 'Resume automatic failover?',
    go: 'Resume',
    body: {},
    steps: ['The node that is writable keeps the role of primary and takes its lease again.', 'From then on, a failed primary is replaced.'],
    against: [],
  }),
};

export class Commands {
  #dialog = document.getElementById('plan');
  #status = () => null;
  #live;
  #open = null;

  constructor(live, status) {
    this.#live = live;
    this.#status = status;
    this.#dialog.addEventListener('close', () => { this.#open = null; });
  }

  button(verb, label, target, quiet = false) {
    return el('button', { type: 'button', class: quiet ? 'quiet' : null, click: () => this.#ask(verb, target) }, label);
  }

  async #ask(verb, target) {
    const status = this.#status();
    this.#open = { verb, target, primary: status.primary, paused: status.paused, said: null, busy: false };
    this.#draw();
    this.#dialog.showModal();
    // This is only advice, because the leader checks the command again.
    const open = this.#open;
    const said = await this.#send(verb, { ...PLANS[verb](status, target).body, dryRun: true });
    open.said ??= said && `The dry run was refused: ${said}`;
    this.refresh();
  }

  /** Another operator may have acted first, or the page may be an hour old. */
  refresh() {
    if (this.#open && !this.#open.busy) this.#draw();
  }

  #draw() {
    const open = this.#open;
    const status = this.#status();
    const moved = status.primary !== open.primary || status.paused !== open.paused;
    const plan = PLANS[open.verb](status, open.target);
    const against = this.#live.atHome ? plan.against : ['the node that served this page is not responding; open the page on another node'];
    if (moved) against.splice(0, Infinity, `the situation changed meanwhile: ${status.phaseText}`);
    show(this.#dialog,
      el('h2', { id: 'plan-title' }, plan.title),
      el('ol', {}, moved ? [] : plan.steps.map((step) => el('li', {}, step))),
      el('p', { class: 'against', role: 'status' }, against.length ? `Not now: ${against.join('; ')}.` : ''),
      el('p', { class: 'alarm', role: 'alert' }, open.said ?? ''),
      el('label', {}, 'Your name, for the history ', el('input', { id: 'by', autocomplete: 'name', maxlength: 60, value: localStorage.getItem(NAME_KEY) ?? '' })),
      el('div', { class: 'row' },
        el('button', { type: 'button', id: 'go', disabled: against.length > 0 || open.busy, click: () => this.#give(plan) }, open.busy ? 'Asking…' : plan.go),
        el('button', { type: 'button', class: 'quiet', click: () => this.#dialog.close() }, 'Close')));
  }

  async #give(plan) {
    const open = this.#open;
    const by = document.getElementById('by').value.trim();
    localStorage.setItem(NAME_KEY, by);
    Object.assign(open, { busy: true, said: null });
    this.#draw();
    const said = await this.#send(open.verb, by ? { ...plan.body, by } : plan.body);
    if (this.#open !== open) return;
    if (said === null) {
      this.#dialog.close();
    } else {
      Object.assign(open, { busy: false, said });
      this.#draw();
    }
  }

  /** Returns the node's reason for refusing the command, or nothing if it was accepted. */
  async #send(verb, body) {
    try {
      const answer = await ask(this.#live.url(`/${verb}`), {
        method: 'POST',
        headers: { 'Content-Type': 'application/json' },
        body: JSON.stringify(body),
      });
      return answer.ok ? null : (await answer.json()).message;
    } catch {
      return body.dryRun ? null : 'The node did not respond, but the command may still run. Check the history before you try again.';
    }
  }
}
