// Finds groups by their name, or by that of a resource, a type or a node. The choice is in the address.
import { html } from '../vendor/lit-html.js';
import { groupLook, placesOf } from '../core/states.js';
import { link, redraw, route } from '../core/store.js';
import { count } from '../core/words.js';

const FEW = 8; // groups; they need no search

export const needsAttention = (group, problems) => ['down', 'risk', 'motion'].includes(groupLook(group, problems)[0]);

// Each word must occur. "on:NODE" means that the group runs there.
export function matching(groups, problems) {
  const { find = '', only } = route().params;
  const words = find.toLowerCase().split(/\s+/).filter(Boolean);
  const matches = (group) => {
    const places = placesOf(group).map((node) => node.toLowerCase());
    const text = [group.name, ...places, ...group.resources.flatMap(({ name, type }) => [name, type])].join(' ').toLowerCase();
    return words.every((word) => (word.startsWith('on:') ? places.includes(word.slice(3)) : text.includes(word)));
  };
  return groups.filter((group) => (!words.length || matches(group)) && (!only || needsAttention(group, problems)));
}

function choose(changes) {
  const { view, name, params } = route();
  const chosen = Object.entries({ ...params, ...changes }).filter(([, value]) => value);
  history.replaceState(null, '', link(view || 'overview', name, Object.fromEntries(chosen)));
  redraw();
}

export function searchBar(found, all) {
  const { find = '', only } = route().params;
  return all <= FEW && !find && !only ? '' : html`
    <div class="row" role="search">
      <input type="search" aria-label="Find groups" placeholder="Group, resource, type or node" autocomplete="off" spellcheck="false"
             .value=${find} @input=${(event) => choose({ find: event.target.value })}>
      <button class="chip" aria-pressed=${Boolean(only)} @click=${() => choose({ only: only ? '' : 'trouble' })}>Only those in trouble</button>
      <small role="status">${found < all ? `${found} of ` : ''}${count(all, 'group')}</small>
    </div>`;
}
