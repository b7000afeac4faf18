// Numbers, times and lists as text.

// 1180 gives ['1.18', 's'].
export function durationParts(ms) {
  if (ms < 1000) return [String(Math.round(ms)), 'ms'];
  if (ms < 120e3) return [(ms / 1000).toFixed(ms < 10e3 ? 2 : 1), 's'];
  return ms < 7200e3 ? [(ms / 60e3).toFixed(1), 'min'] : [(ms / 3600e3).toFixed(1), 'h'];
}

export const duration = (ms) => durationParts(ms).join('\u00a0');

// The length of an interruption, with "at least" or "at most" if its beginning is not known.
export const lengthOf = ({ bound, ms }) => (bound ? `${bound} ${duration(ms)}` : duration(ms));

// Local time, with the date if that is not today.
export function clock(ms) {
  const date = new Date(ms);
  const day = date.toDateString();
  return `${day === new Date().toDateString() ? '' : `${day.slice(4)}, `}${date.toTimeString().slice(0, 8)}`;
}

// 1536 gives "1.5 KiB". A number that is not known gives "".
export function size(bytes) {
  if (bytes === undefined || bytes === '') return '';
  const step = Math.min(Math.floor(Math.log2(Math.max(bytes, 1)) / 10), 4);
  return `${Number((bytes / 1024 ** step).toFixed(1))}\u00a0${['B', 'KiB', 'MiB', 'GiB', 'TiB'][step]}`;
}

export const count = (n, noun) => `${n} ${noun}${n === 1 ? '' : 's'}`;
export const list = (names) => (names.length > 1 ? `${names.slice(0, -1).join(', ')} and ${names.at(-1)}` : names.join(''));

// Many names are only counted.
export const fewNames = (names, noun) => (names.length > 3 ? count(names.length, noun) : list(names));

// A command as one would type it into a shell.
export const commandLine = (argv) => argv.map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`)).join(' ');
