// The frame of the page: navigation, theme, keys, and the warning about old data.
import { html, render } from './vendor/lit-html.js';
import { cached } from './core/api.js';
import { connect, goTo, logOut, peers } from './core/connection.js';
import { isLive, link, redraw, route, store } from './core/store.js';
import { clock } from './core/words.js';
import { commandDialog } from './parts/command.js';
import { moveCards } from './parts/map.js';
import { badge, loaded } from './parts/widgets.js';
import login from './views/login.js';
import overview, { headline } from './views/overview.js';

// draw(state, route) is the default export of a view. It is loaded when the view is first shown.
const VIEWS = [
  { id: 'overview', title: 'Overview', draw: overview },
  { id: 'groups', title: 'Groups', load: () => import('./views/group.js') },
  { id: 'databases', title: 'Databases', load: () => import('./views/databases.js') },
  { id: 'nodes', title: 'Nodes', load: () => import('./views/nodes.js') },
  { id: 'storage', title: 'Storage', load: () => import('./views/storage.js') },
  { id: 'networks', title: 'Networks', load: () => import('./views/networks.js') },
  { id: 'timeline', title: 'Timeline', load: () => import('./views/timeline.js') },
  { id: 'whatif', title: 'What if', load: () => import('./views/whatif.js') },
  { id: 'configuration', title: 'Configuration', load: () => import('./views/configuration.js') },
  { id: 'builder', title: 'Agent Builder', load: () => import('./views/builder.js') },
  { id: 'replay', title: 'Replay', under: 'overview', load: () => import('./views/replay.js') },
  { id: 'new', title: 'New service', under: 'configuration', load: () => import('./views/wizard.js') },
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
  const since = state?.live ? silentSince : state?.since;
  return html`
    <div class="old-data row" role="alert">
      <strong>${since ? `Old data: ${session.node} last knew this at ${clock(since)}.` : `${session.node} has no data.`}</strong>
      <span>${silentSince ? `${session.node} does not answer. Looking for another node.` : state.why_not_live}</span>
      ${peers().map((peer) => html`<button @click=${() => goTo(peer)}>Go to ${peer.node}</button>`)}
    </div>`;
}

function content(view) {
  if (!store.state?.status?.nodes) return html`<p class="lead">Waiting for the state of the cluster.</p>`;
  if (view.draw) return view.draw(store.state, route());
  return loaded(cached(`view ${view.id}`, store.version, view.load), (module) => module.default(store.state, route()));
}

function draw() {
  const view = currentView();
  const news = store.state?.status?.nodes && !document.hidden ? headline(store.state) : '';
  document.documentElement.dataset.theme = isDark() ? 'dark' : 'light';
  if (store.session === undefined) return;
  document.title = store.session ? [news, view.title, clusterName()].filter(Boolean).join(' · ') : 'Log in · Parhelion';
  render(!store.session ? login() : html`
    ${header(view)}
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
