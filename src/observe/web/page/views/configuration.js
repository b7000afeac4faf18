// Configuration: who changed what? With undo, export, and the way back from an export.
import { html } from '../vendor/lit-html.js';
import { cached, run, runJson } from '../core/api.js';
import { link, store, update } from '../core/store.js';
import { clock } from '../core/words.js';
import { actionButton } from '../parts/command.js';
import { commandForm } from '../parts/form.js';
import { download, loaded, output, table } from '../parts/widgets.js';

const PAGE_LENGTH = 40;
const FILE_TASKS = {
  'Apply my edits': { words: ['apply'], help: 'Keeps the groups that the file lacks, and never overwrites a later change.' },
  'Make the cluster equal to the file': { words: ['apply', '--exact'], help: 'Stops and deletes what the file lacks.' },
  'Fill a new cluster': { words: ['restore'], help: 'It needs the same node names, and the applications.' },
  'Fill a new cluster, and take the old devices': { words: ['restore', '--force'], help: 'The old cluster must be gone.' },
};
const shown = { commits: PAGE_LENGTH, exportError: '' };

async function exportAs(file, ...options) {
  const { ok, stdout, text } = await run(['cluster', 'export', ...options]);
  update(shown, { exportError: ok ? '' : text });
  if (ok) download(file, stdout);
}

const applyFile = () => commandForm({
  id: 'apply',
  title: 'Apply or restore a file',
  fields: [
    { name: 'file', label: 'File', isFile: true, required: true, help: 'An export, as text or XML.' },
    { name: 'task', label: 'Task', choices: Object.keys(FILE_TASKS), help: (task) => FILE_TASKS[task].help },
  ],
  argv: ({ task }) => ['cluster', ...FILE_TASKS[task].words, '-'],
});

// One run of a command may have made several commits. They are shown and undone together.
function byCommand(commits) {
  const changes = [];
  for (const commit of commits) {
    const last = changes.at(-1);
    if (commit.run && last?.run === commit.run) last.commits.unshift(commit);
    else changes.push({ ...commit, commits: [commit] });
  }
  return changes;
}

function difference({ n, table: name, set = {}, made, removed, large }) {
  const rows = Object.entries(set).map(([key, [before, after]]) => [
    key,
    before === null ? '' : html`<del>${before || '""'}</del>`,
    after === null ? '' : html`<ins>${after || '""'}</ins>`,
  ]);
  return html`
    <section class="difference">
      <h3>Commit ${n}: table ${name}${made ? ' (new)' : ''}${removed ? ' (removed)' : ''}</h3>
      ${large ? html`<p>The change was too large for the history.</p>` : table(['Key', 'Before', 'After'], rows)}
    </section>`;
}

function changesSince(n) {
  const answer = cached(`diff ${n}`, store.state.last_commit, () => run(['cluster', 'diff', String(n)]));
  return loaded(answer, ({ ok, text }) => output(text || 'The configuration is the same today.', ok));
}

function details({ n, at, by, cmd, message, commits }, compares) {
  return html`
    <h2>${by}, ${clock(at)}</h2>
    ${output(cmd)}
    ${message ? html`<p>${message}</p>` : ''}
    <div class="row">
      ${actionButton('Undo', { title: `Undo commit ${n}`, argv: ['cluster', 'undo', String(n)], role: 'admin' })}
      <a class="button" href=${link('configuration', n, compares ? {} : { compare: 'now' })}>
        ${compares ? 'Show this change' : 'Show all changes since'}
      </a>
    </div>
    ${compares ? changesSince(n) : commits.map(difference)}`;
}

function changeHistory({ entries }, { name, params }) {
  const changes = byCommand(entries);
  const current = name ? changes.find((change) => change.commits.some(({ n }) => n === Number(name))) : changes[0];
  return html`
    <div class="with-menu">
      <div class="stack">
        ${current ? details(current, params.compare) : html`<p class="lead">${name ? `Commit ${name} is not in this list.` : 'No changes yet.'}</p>`}
      </div>
      <nav class="menu" aria-labelledby="history">
        <h2 id="history">History</h2>
        ${changes.map((change) => html`
          <a href=${link('configuration', change.n)} aria-current=${change === current}>
            <small>${change.n} · ${clock(change.at)} · ${change.by}</small> <code class="two-lines">${change.cmd}</code>
          </a>`)}
        ${entries.length < shown.commits ? '' : html`
          <button @click=${() => update(shown, { commits: shown.commits + PAGE_LENGTH })}>Show older ones</button>`}
      </nav>
    </div>`;
}

export default function configuration({ status, last_commit: last }, route) {
  const answer = cached('history', `${store.version} ${last} ${shown.commits}`, () => runJson('cluster', 'history', '-n', String(shown.commits)));
  return html`
    <div class="row apart">
      <h1>Who changed what</h1>
      <div class="row">
        <button @click=${() => exportAs(`${status.cluster}.txt`, '--text')}>Export as text</button>
        <button @click=${() => exportAs(`${status.cluster}.xml`)}>Export as XML</button>
        <a class="button primary" href=${link('new')}>Add a service</a>
      </div>
    </div>
    ${shown.exportError && html`<p class="refusal" role="alert">${shown.exportError}</p>`}
    ${applyFile()}
    ${loaded(answer, (reply) => changeHistory(reply, route))}`;
}
