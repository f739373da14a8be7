// Requests to a node. A secured cluster requires a token. The page keeps it only in memory, so another
// tab or a later visit asks for it again.

import { el, show } from './dom.js';

const PATIENCE_MS = 10000;

let token = null;

/** Whether the nodes require a token. If so, the browser can reach only the node that served the page. */
export const isSecured = () => token !== null;

export function ask(url, options = {}) {
  const own = token ? { Authorization: `Bearer ${token}` } : {};
  return fetch(url, { ...options, headers: { ...options.headers, ...own } });
}

/** Returns the response once the user has entered a valid token. The prompt appears in `place`. */
export async function enter(url, place) {
  const look = () => ask(url, { signal: AbortSignal.timeout(PATIENCE_MS) });
  let problem = await redeemLink();
  let answer = await look();
  while (answer.status === 401) {
    token = await given(place, problem);
    problem = 'This token is not valid.';
    answer = await look();
  }
  return answer;
}

/** Exchanges the code in a link of `regent ui` for a token, and returns the problem, if any. */
async function redeemLink() {
  const code = new URLSearchParams(location.hash.slice(1)).get('login');
  if (code === null) return null;
  history.replaceState(null, '', location.pathname + location.search);
  const answer = await fetch('/api/v1/node/login', {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify({ code }),
    signal: AbortSignal.timeout(PATIENCE_MS),
  });
  if (!answer.ok) return 'This link has expired or has been used. Run regent ui for a new one.';
  token = (await answer.json()).token;
  return null;
}

function given(place, problem) {
  return new Promise((use) => {
    const field = el('input', { type: 'password', id: 'token', autocomplete: 'off', required: true });
    show(place,
      el('h1', {}, 'Sign in to this cluster'),
      el('p', { class: problem ? 'odd' : null, role: problem ? 'alert' : null }, problem ?? 'Run regent ui on a data node for a link, or enter an API token.'));
    place.append(el('form', { submit: (event) => { event.preventDefault(); use(field.value.trim()); } },
      el('div', { class: 'row' }, el('label', {}, 'Your token ', field), el('button', {}, 'Enter'))));
    field.focus();
  });
}
