// Parses server-sent events itself, because the browser's EventSource cannot send a token.

import { ask } from './access.js';

/** Yields the name and data of each event from `url`, until the connection ends. */
export async function* events(url, signal) {
  const answer = await ask(url, { signal, headers: { Accept: 'text/event-stream' } });
  if (!answer.ok) return;
  const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (;;) {
    const { done, value } = await reader.read();
    if (done) return;
    const blocks = (rest + value).split('\n\n');
    rest = blocks.pop();
    for (const block of blocks) yield event(block);
  }
}

function event(block) {
  const fields = block.split('\n').map((line) => [line.slice(0, line.indexOf(':')), line.slice(line.indexOf(':') + 1).trimStart()]);
  const all = (name) => fields.filter(([field]) => field === name).map(([, value]) => value).join('\n');
  return { name: all('event'), data: all('data') };
}
