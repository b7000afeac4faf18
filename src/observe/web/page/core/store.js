// The data that all views share. After each change, redraw() draws the whole page from the data again.

export const store = {
  session: undefined, // undefined: not known yet; null: not logged in
  state: null, // the last "state" event of the server
  silentSince: 0, // when the server was last heard, if it no longer answers
  members: [], // while the state is not live: the other nodes that say that they are members
  version: 0, // rises shortly after a burst of events; queries that depend on it do not run during a failover
  notice: '', // a sentence for the login form
};

let planned = false;

export function redraw() {
  if (planned) return;
  planned = true;
  queueMicrotask(() => {
    planned = false;
    dispatchEvent(new Event('redraw'));
  });
}

export function update(object, changes) {
  Object.assign(object, changes);
  redraw();
}

const ROLES = ['read', 'operate', 'admin'];

export const hasRole = (role) => ROLES.indexOf(store.session.role) >= ROLES.indexOf(role);
export const isLive = () => Boolean(store.state?.live) && !store.silentSince;

// The address of a view is #/VIEW/NAME?KEY=VALUE. So everything that a user has chosen can be shared as a link.
export function link(view, name = '', params = {}) {
  const search = String(new URLSearchParams(params));
  return `#/${view}${name && `/${name}`}${search && `?${search}`}`;
}

export function route(hash = location.hash) {
  const [path, search] = hash.slice(2).split('?');
  const [view, name] = path.split('/');
  return { view, name, params: Object.fromEntries(new URLSearchParams(search)) };
}
