// Asking a node. In a secured cluster it answers only who shows a token, which this page keeps in its
// memory alone: another tab, or the next visit, asks for it again.

import { el, show } from './dom.js';

const PATIENCE_MS = 10000;

let token = null;

/** Whether the nodes want a token. Then this browser reaches the node of this page only. */
export const isSecured = () => token !== null;

export function ask(url, options = {}) {
  const own = token ? { Authorization: `Bearer ${token}` } : {};
  return fetch(url, { ...options, headers: { ...options.headers, ...own } });
}

/** The answer, once a token was given that counts; it is asked for in `place`. */
export async function enter(url, place) {
  const look = () => ask(url, { signal: AbortSignal.timeout(PATIENCE_MS) });
  let answer = await look();
  while (answer.status === 401) {
    token = await given(place, token !== null);
    answer = await look();
  }
  return answer;
}

function given(place, again) {
  return new Promise((use) => {
    const field = el('input', { type: 'password', id: 'token', autocomplete: 'off', required: true });
    show(place,
      el('h1', {}, 'Sign in to this cluster'),
      el('p', { class: again ? 'odd' : null, role: again ? 'alert' : null }, again ? 'This token is not valid.' : 'An administrator can create an API token with: regent token NAME --role ROLE'));
    place.append(el('form', { submit: (event) => { event.preventDefault(); use(field.value.trim()); } },
      el('div', { class: 'row' }, el('label', {}, 'Your token ', field), el('button', {}, 'Enter'))));
    field.focus();
  });
}
