// The login, the stream of events, and the move to another node when this one dies.
import { call, forgetAnswers, get } from './api.js';
import { redraw, store, update } from './store.js';

const SILENCE_MS = 2500; // the server sends a beat each second
const SLOW_STATE_MS = 15000; // a large state on a slow network
const FIRST_STATE_MS = 250;
const PROBE_MS = 1500;
const TICKET_MS = 15000; // short, because a node refuses tickets from before its own start
const QUIET_MS = 500; // this time without an event ends a burst
const BURST_MAX_MS = 5000;
const TICKET_REFUSED = 'Your login could not follow: this node has just started, or the other one was silent for too long. Log in again.';

let stream, silenceTimer, quietTimer;
let heardAt = Date.now();
let burstBegan = 0;
let ticket = '';

// A dead node cannot give a ticket, so the page always holds a fresh one.
async function renewTicket() {
  if (!store.session || store.silentSince || !peers().length) return;
  ticket = await call('POST', 'ticket', {}).then((reply) => reply.ticket, () => ticket);
}

// The server may have forgotten the login, or another tab may have replaced it. call() handles the first case.
const checkLogin = () => get('session').then((session) => update(store, { session })).then(renewTicket, () => {});

export const peers = () => store.session.peers.filter((peer) => peer.node !== store.session.node);

// The present view on another node, with the login.
function peerLink(peer) {
  const params = new URLSearchParams({ ticket, view: location.hash.slice(1), theme: localStorage.theme ?? '' });
  return new URL(`/#${params}`, peer.url).href;
}

export const goTo = (peer) => location.assign(peerLink(peer));

function answers(url, query = '') {
  const options = { mode: 'no-cors', cache: 'no-store', signal: AbortSignal.timeout(PROBE_MS) };
  return fetch(new URL(`/api/v1/alive${query}`, url), options).then(() => true, () => false);
}

// Only a member lets another page have this answer.
const isMember = ({ url }) => answers(url, '?member=yes');

// A node without contact cannot say where the cluster is, so the browser asks the other nodes.
async function findMembers() {
  if (!store.session || !store.state || store.state.live || document.hidden) return;
  const others = peers();
  const said = await Promise.all(others.map(isMember));
  update(store, { members: store.state?.live ? [] : others.filter((_, i) => said[i]) });
}

async function onSilence() {
  stream.close();
  if (!store.session) return;
  update(store, { silentSince: heardAt });
  const others = peers();
  const [here, ...there] = await Promise.all([location.origin, ...others.map((peer) => peer.url)].map((url) => answers(url)));
  if (!here && there.includes(true)) location.replace(peerLink(others[there.indexOf(true)]));
  if (here) checkLogin();
  listen(here ? SLOW_STATE_MS : SILENCE_MS);
}

function expectBeat(ms = SILENCE_MS) {
  clearTimeout(silenceTimer);
  silenceTimer = setTimeout(onSilence, ms);
}

function onBeat() {
  heardAt = Date.now();
  expectBeat();
}

function endBurst() {
  burstBegan = 0;
  update(store, { version: store.version + 1 });
}

// A node may become unable to take a group without an event. Simulations are then out of date, too.
const obstacles = ({ explain }) => Object.values(explain).flatMap(({ nodes }) => nodes.map((on) => on.no_takeover)).join();
const differ = (a, b) => a.n !== b.n || a.live !== b.live || obstacles(a) !== obstacles(b);

function onState({ data }) {
  const state = JSON.parse(data);
  if (store.state && (differ(state, store.state) || store.silentSince)) {
    burstBegan ||= Date.now();
    clearTimeout(quietTimer);
    quietTimer = setTimeout(endBurst, Date.now() - burstBegan > BURST_MAX_MS ? 0 : QUIET_MS);
  }
  const wasLive = store.state?.live;
  update(store, { state, silentSince: 0, members: state.live ? [] : store.members });
  if (wasLive !== false) findMembers();
  onBeat();
}

export const inBurst = () => burstBegan > 0;

function openStream() {
  stream = new EventSource('/api/v1/events?encoding=gzip');
  stream.addEventListener('state', onState);
  stream.addEventListener('beat', onBeat);
}

// A browser opens only six connections to a server, for all its tabs. So a hidden tab gives up its stream.
function listen(patienceMs) {
  stream?.close();
  clearTimeout(silenceTimer);
  redraw();
  if (document.hidden || !store.session) return;
  openStream();
  expectBeat(patienceMs);
}

function onVisibility() {
  if (!document.hidden && store.session) checkLogin();
  listen();
}

function begin(session) {
  forgetAnswers();
  update(store, { session, state: null, silentSince: 0, notice: '', logoutFault: '' });
  listen();
  renewTicket();
}

export const logIn = (credentials) => call('POST', 'session', credentials).then(begin);

// The reload removes all data of the user from the page.
export const logOut = () => call('DELETE', 'session').then(() => location.reload(), (error) => {
  if (error.status === 401) location.reload();
  else update(store, { logoutFault: error.message });
});

// The button Back may bring a page from the memory of the browser, with the data of a login that has ended.
addEventListener('pageshow', ({ persisted }) => persisted && location.reload());

// Asks for the login and the state together, so that the first picture usually has both.
async function resume(notice = '') {
  const login = get('session').catch(() => null);
  openStream();
  const firstState = new Promise((done) => {
    stream.addEventListener('state', done, { once: true });
    setTimeout(done, FIRST_STATE_MS);
  });
  const session = await login;
  if (session) await firstState;
  update(store, { session, notice: session ? '' : notice });
  if (session && !document.hidden) expectBeat();
  else listen();
  renewTicket();
}

export function connect() {
  const arrival = new URLSearchParams(location.hash.slice(1));
  document.addEventListener('visibilitychange', onVisibility);
  setInterval(renewTicket, TICKET_MS);
  setInterval(findMembers, 2 * PROBE_MS);
  if (!arrival.has('ticket')) return resume();
  history.replaceState(null, '', `#${arrival.get('view') ?? ''}`);
  if (arrival.get('theme')) localStorage.theme = arrival.get('theme');
  return logIn({ ticket: arrival.get('ticket') })
    .catch((error) => resume(`The page has moved here from another node. ${error.status === 401 ? TICKET_REFUSED : error.message}`));
}
