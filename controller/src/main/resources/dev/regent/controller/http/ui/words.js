// How numbers and times are written.

const UNITS = ['B', 'kB', 'MB', 'GB', 'TB'];

export function bytes(count) {
  let value = count;
  let unit = 0;
  while (value >= 1000 && unit < UNITS.length - 1) {
    value /= 1024;
    unit += 1;
  }
  return `${unit === 0 || value >= 100 ? Math.round(value) : value.toFixed(1)} ${UNITS[unit]}`;
}

/** Formats a duration as briefly as possible. */
export function span(millis) {
  const seconds = millis / 1000;
  if (seconds < 10) return `${seconds.toFixed(1)} s`;
  if (seconds < 120) return `${Math.round(seconds)} s`;
  if (seconds < 7200) return `${Math.round(seconds / 60)} min`;
  if (seconds < 172800) return `${Math.round(seconds / 3600)} h`;
  return `${Math.round(seconds / 86400)} days`;
}

const clock = new Intl.DateTimeFormat(undefined, { hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' });
const day = new Intl.DateTimeFormat('en-GB', { weekday: 'short', day: 'numeric', month: 'short' });

export const time = (date) => clock.format(date);

/** Names the day in the user's time zone. */
export function dayOf(date, now = new Date()) {
  const midnight = (of) => new Date(of.getFullYear(), of.getMonth(), of.getDate());
  const days = Math.round((midnight(now) - midnight(date)) / 86400000);
  if (days === 0) return 'today';
  return days === 1 ? 'yesterday' : day.format(date);
}

/** A timestamp, unless it is an option's value in a command that the reader may copy. */
const INSTANT = /(?<!--[\w-]+[ =]'?)\b\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d(\.\d+)?)?Z/g;

/** Rewrites the API's timestamps in a text in the reader's time zone, as the rest of the page shows times. */
const localTimes = (text) => text.replace(INSTANT, (at) => {
  const date = new Date(at);
  return Number.isNaN(date.getTime()) ? at : `${time(date)} ${dayOf(date)}`;
});

/** Returns an address without its prefix length, as a client would use it. */
export const host = (address) => address.replace(/\/\d+/g, '');

/** `a`, `a and b`, `a, b and c`. */
export function list(names) {
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}

/** Adds the full stop that the API omits. A node's name at the start is not capitalized. */
export const sentence = (text) => localTimes(/[.!?]$/.test(text) ? text : `${text}.`);
