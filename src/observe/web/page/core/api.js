// Calls to the server, and a cache of their answers.
import { store, update } from './store.js';

const ANSWERS_MAX = 200;
const QUERY_MS = 30000; // time limit of a call that only reads
const INPUT_MAX = 45000; // compressed bytes; in base64 they leave room for the command in a request of 64 KiB
const answers = new Map();
let queue = Promise.resolve();

// Throws an Error with the sentence of the server, and with the HTTP status if there was an answer.
// shared: the call only reads, so the server may give the same answer to all pages.
export async function call(method, path, body, { signal, shared } = {}) {
  const headers = { 'Content-Type': 'application/json', 'X-CSRF-Token': store.session?.csrf ?? '' };
  if (shared) headers['X-Shared'] = 'yes';
  const response = await fetch(`/api/v1/${path}`, { method, headers, signal, body: JSON.stringify(body) }).catch(() => {
    throw new Error(`${store.session?.node ?? 'The node'} does not answer.`);
  });
  if (response.ok) return response.status === 204 ? null : response.json();
  if (response.status === 401 && store.session) update(store, { session: null, notice: 'Your login has ended. Log in again.' });
  const reply = await response.json().catch(() => ({}));
  throw Object.assign(new Error(reply.error ?? response.statusText), { status: response.status });
}

const reading = () => ({ signal: AbortSignal.timeout(QUERY_MS), shared: true });

export const get = (path) => call('GET', path, undefined, reading());

// Runs a cluster command. Never throws. text has all that the command or the server said.
// options.route: the request for a command that needs root. options.input: its standard input, from readInput().
export async function run(argv, options) {
  try {
    const body = { argv, stdin_base64: options?.input };
    const { exit, stdout, stderr, no_dry_run: hasNoDryRun } = await call('POST', options?.route ?? 'commands', body, options);
    const hasFindings = exit === 1 && argv[0] === 'cluster' && argv[1] === 'check' && stdout !== '';
    return { ok: exit === 0 || hasFindings, hasNoDryRun, stdout, text: (stdout + stderr).trimEnd() };
  } catch (error) {
    return { ok: false, unanswered: !error.status, text: error.message };
  }
}

// Gives {input} for run(), or {error}. The bytes stay as they are, because the command finds out their encoding.
export async function readInput(file) {
  const packed = await new Response(file.stream().pipeThrough(new CompressionStream('gzip'))).arrayBuffer().catch(() => null);
  if (!packed) return { error: `The browser cannot read ${file.name}. If the file has changed, choose it again.` };
  if (packed.byteLength > INPUT_MAX) {
    return { error: `${file.name} has more than ${INPUT_MAX / 1000} kB when it is compressed. Run the command in a shell on a node.` };
  }
  return { input: btoa(String.fromCharCode(...new Uint8Array(packed))) };
}

const painted = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));

// Runs a command that only reads. These run one at a time, to keep the load on the node low, and never delay a picture.
export async function runJson(...argv) {
  queue = queue.then(painted).then(() => run([...argv, '--json'], reading()));
  const { ok, stdout, text } = await queue;
  if (!ok) throw new Error(text);
  return JSON.parse(stdout);
}

// Gives a view the cached {value, error, loading} of load(). A new version loads it again; meanwhile the old value stays.
export function cached(key, version, load) {
  const answer = answers.get(key) ?? {};
  answers.delete(key);
  answers.set(key, answer);
  if (answers.size > ANSWERS_MAX) answers.delete(answers.keys().next().value);
  if (answer.version !== version && !answer.loading && !store.silentSince) {
    Object.assign(answer, { version, loading: true });
    load().then(
      (value) => update(answer, { value, error: '', loading: false }),
      (error) => update(answer, { value: undefined, error: error.message, loading: false }),
    );
  }
  return answer;
}

export const forgetAnswers = () => answers.clear();

export const incidents = () => cached('incidents', store.version, async () => (await runJson('cluster', 'timeline', '--short')).incidents.reverse());
export const incidentAt = (at) => cached(`incident ${at}`, store.version, () => runJson('cluster', 'timeline', '--at', `@${at}`));
export const simulation = (event, nodes) => cached(`${event} ${nodes}`, store.version, () => runJson('cluster', 'simulate', `--${event}`, nodes));
