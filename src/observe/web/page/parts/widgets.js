// Small pieces that several views use.
import { html } from '../vendor/lit-html.js';
import { link, store, update } from '../core/store.js';
import { durationParts } from '../core/words.js';

const COPIED_MS = 1500;
const copied = { text: '', result: '' };

export const badge = ([tone, word]) => html`<span class="badge ${tone}">${word}</span>`;

// Only the shape of a badge. A screen reader gets the word.
export const mark = ([tone, word]) => html`<span class="badge ${tone}" role="img" aria-label=${word}></span>`;

export function bigTime(ms, caption, bound) {
  const [number, unit] = durationParts(ms);
  return html`
    <h1 class="big">
      ${bound && html`<span>${bound}</span>`}
      <span class="number">${number}</span> <span class="unit">${unit}</span> <span>${caption}</span>
    </h1>`;
}

// Draws an answer of cached(), or says why there is none.
export function loaded({ value, error }, draw) {
  if (value === undefined && store.silentSince) return html`<p class="dim">This is shown when a node answers again.</p>`;
  if (error) return html`<p class="refusal" role="alert">${error}</p>`;
  return value === undefined ? html`<p class="dim" aria-busy="true">Asking the cluster …</p>` : draw(value);
}

export const output = (text, ok = true) => html`<pre class="output ${ok ? '' : 'failed'}" tabindex="0">${text}</pre>`;

export const groupLink = (name) => html`<a class="name" href=${link('groups', name)}>${name}</a>`;
export const section = (title, ...content) => html`<section class="stack listing"><h2>${title}</h2>${content}</section>`;

// ifEmpty: a sentence instead of a table without rows.
export function table(headings, rows, ifEmpty) {
  return ifEmpty && !rows.length ? html`<p class="dim">${ifEmpty}</p>` : html`
    <table>
      <thead><tr>${headings.map((heading) => html`<th scope="col">${heading}</th>`)}</tr></thead>
      <tbody>${rows.map((cells) => html`<tr>${cells.map((cell, i) => html`<td data-label=${headings[i]}>${cell}</td>`)}</tr>`)}</tbody>
    </table>`;
}

export function copyButton(text, label = 'Copy') {
  async function copy() {
    update(copied, { text, result: await navigator.clipboard.writeText(text).then(() => 'Copied', () => 'Not allowed') });
    setTimeout(() => update(copied, { text: '' }), COPIED_MS);
  }
  return html`<button type="button" aria-live="polite" @click=${copy}>${copied.text === text ? copied.result : label}</button>`;
}

export function download(file, data) {
  const href = URL.createObjectURL(new Blob([data], { type: 'application/octet-stream' }));
  Object.assign(document.createElement('a'), { href, download: file }).click();
  URL.revokeObjectURL(href);
}

// A handler for "submit" that keeps the browser on the page.
export const onSubmit = (action) => (event) => {
  event.preventDefault();
  action(event.target);
};
