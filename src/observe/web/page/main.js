// The frame of the page: navigation, theme, keys, and the warning about old data.
import { html, render } from './vendor/lit-html.js';
import { connect, goTo, logOut, peers } from './core/connection.js';
import { isLive, link, redraw, route, store } from './core/store.js';
import { clock } from './core/words.js';
import { commandDialog } from './parts/command.js';
import { moveCards } from './parts/map.js';
import { badge } from './parts/widgets.js';
import availability from './views/availability.js';
import builder from './views/builder.js';
import configuration from './views/configuration.js';
import databases from './views/databases.js';
import group from './views/group.js';
import login from './views/login.js';
import networks from './views/networks.js';
import nodes from './views/nodes.js';
import overview, { headline } from './views/overview.js';
import replay from './views/replay.js';
import storage from './views/storage.js';
import timeline from './views/timeline.js';
import whatif from './views/whatif.js';
import wizard from './views/wizard.js';

// draw(state, route) is the default export of a view.
const VIEWS = [
  { id: 'overview', title: 'Overview', draw: overview },
  { id: 'groups', title: 'Groups', draw: group },
  { id: 'databases', title: 'Databases', draw: databases },
  { id: 'nodes', title: 'Nodes', draw: nodes },
  { id: 'storage', title: 'Storage', draw: storage },
  { id: 'networks', title: 'Networks', draw: networks },
  { id: 'timeline', title: 'Timeline', draw: timeline },
  { id: 'whatif', title: 'What if', draw: whatif },
  { id: 'configuration', title: 'Configuration', draw: configuration },
  { id: 'builder', title: 'Agent Builder', draw: builder },
  { id: 'availability', title: 'Availability', under: 'timeline', draw: availability },
  { id: 'replay', title: 'Replay', under: 'overview', draw: replay },
  { id: 'new', title: 'New service', under: 'configuration', draw: wizard },
];
const TABS = VIEWS.filter((view) => !view.under);
const KEYS = [...'1234567890'];

const prefersDark = matchMedia('(prefers-color-scheme: dark)');
const isDark = () => (localStorage.theme ? localStorage.theme === 'dark' : prefersDark.matches);
const currentView = () => VIEWS.find((view) => view.id === route().view) ?? VIEWS[0];
const clusterName = () => store.state?.status?.cluster || store.session.cluster;
const focusContent = () => document.querySelector('main')?.focus({ preventScroll: true });

function toggleTheme() {
  localStorage.theme = isDark() ? 'light' : 'dark';
  redraw();
}

function header(view) {
  const { user, role, node } = store.session;
  return html`
    <header class="top">
      <button class="skip" @click=${focusContent}>Skip to the content</button>
      <a class="brand" href=${link('overview')}><img src="icon.svg" alt="" width="32" height="32">${clusterName()}</a>
      <nav aria-label="Views">
        ${TABS.map(({ id, title }, i) => html`
          <a href=${link(id)} title="Key ${KEYS[i]}" aria-current=${id === (view.under ?? view.id) ? 'page' : 'false'}>${title}</a>`)}
      </nav>
      <div class="row account">
        ${store.state && badge(isLive() ? ['run', `Live from ${node}`] : ['risk', 'Not live'])}
        <small>${user} (${role})</small>
        <button @click=${toggleTheme}>${isDark() ? 'Light' : 'Dark'}</button>
        <button @click=${logOut}>Log out</button>
      </div>
    </header>`;
}

function oldDataWarning() {
  const { state, silentSince, session } = store;
  if (!silentSince && (!state || state.live)) return '';
  const { members } = store;
  const why = state?.stale ? `${state.why_not_live.replace(/^./, (first) => first.toUpperCase())}.` : state?.why_not_live;
  const ways = members.length
    ? members.map((peer, i) => html`<button class=${i ? '' : 'primary'} @click=${() => goTo(peer)}>Go to ${peer.node}, a member</button>`)
    : peers().map((peer) => html`<button @click=${() => goTo(peer)}>Go to ${peer.node}</button>`);
  const since = state?.live ? silentSince : state?.since;
  return html`
    <div class="old-data row" role="alert">
      <strong>${since ? `Old data: ${session.node} last knew this at ${clock(since)}.` : `${session.node} has no data.`}</strong>
      <span>${silentSince ? `${session.node} does not answer. Looking for another node.` : why}</span>
      ${ways}
    </div>`;
}

function content(view) {
  if (!store.state?.status?.nodes) return html`<p class="lead">Waiting for the state of the cluster.</p>`;
  const needsStamp = !isLive() && view.draw !== overview && view.draw !== builder; // the overview has its own
  return html`${needsStamp ? html`<p><strong class="stamp">The last known state</strong></p>` : ''}${view.draw(store.state, route())}`;
}

function draw() {
  const view = currentView();
  const news = store.state?.status?.nodes && !document.hidden ? headline(store.state) : '';
  document.documentElement.dataset.theme = isDark() ? 'dark' : 'light';
  if (store.session === undefined) return;
  document.title = store.session ? [news, view.title, clusterName()].filter(Boolean).join(' · ') : 'Log in · Parhelion';
  render(!store.session ? login() : html`
    ${header(view)}
    ${store.logoutFault ? html`<p class="old-data" role="alert"><strong>You are still logged in.</strong> ${store.logoutFault} Log out again, here or on another node.</p>` : ''}
    ${oldDataWarning()}
    <main tabindex="-1" class=${isLive() ? '' : 'old'} aria-label=${view.title}>${content(view)}</main>
    <p class="spoken" role="status">${news}</p>
    ${commandDialog()}`, document.body);
  moveCards();
}

function onNavigation({ oldURL }) {
  const shown = route(new URL(oldURL).hash);
  draw();
  const { view, name } = route();
  if (view !== shown.view || name !== shown.name) scrollTo(0, 0);
  if (view !== shown.view) focusContent();
}

function onKey(event) {
  const tab = TABS[KEYS.indexOf(event.key)];
  const isTyping = event.target.closest('input, textarea, select, dialog[open]');
  if (tab && !isTyping && !event.ctrlKey && !event.altKey && !event.metaKey) location.hash = link(tab.id);
}

addEventListener('redraw', draw);
addEventListener('hashchange', onNavigation);
addEventListener('keydown', onKey);
prefersDark.addEventListener('change', redraw);
connect();
draw();
