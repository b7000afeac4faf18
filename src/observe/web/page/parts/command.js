// An action is a command. A dialog shows the command and its dry run, and runs it only after a second click.
import { html } from '../vendor/lit-html.js';
import { readInput, run } from '../core/api.js';
import { hasRole, isLive, store, update } from '../core/store.js';
import { commandLine } from '../core/words.js';
import { badge, copyButton, output } from './widgets.js';

const STEPS = {
  trying: ['motion', 'Dry run …'],
  tried: ['rest', 'Dry run. Nothing has been done yet.'],
  untried: ['rest', 'This command has no dry run.'],
  changed: ['risk', 'The cluster has changed. This is the new dry run. Nothing has been done yet.'],
  old: ['risk', 'This node does not know the present state. Nothing has been done.'],
  refused: ['down', 'The dry run failed. Nothing has been done.'],
  running: ['motion', 'Running. It goes on if you close this window.'],
  done: ['run', 'Done.'],
  failed: ['down', 'The command failed.'],
  unanswered: ['risk', 'No answer. The timeline shows whether the command has run.'],
};

let action = { title: '', argv: [], step: 'trying' };

export function commandBox(argv, inputName) {
  const line = commandLine(argv) + (inputName ? ` <${commandLine([inputName])}` : '');
  return html`<div class="command"><code>${line}</code>${copyButton(line)}</div>`;
}

export const roleNote = (role) => `This needs the role ${role}. ${store.session.user} has the role ${store.session.role}.`;

const dryRun = ({ argv, input }) => run([...argv, '--dry-run'], { input });

// onDone is called after a success. route: see run(); such a command has no dry run.
// file: its standard input. It is read once, so the real run gets what the dry run got.
export async function propose({ title, argv, route, file, onDone, isLocal }) {
  const proposed = { title, argv, route, file, onDone, isLocal };
  action = proposed;
  update(proposed, { step: 'trying' });
  queueMicrotask(() => document.querySelector('dialog').showModal());
  const { input, error } = file ? await readInput(file) : {};
  if (error) {
    update(proposed, { step: 'refused', text: error });
    return;
  }
  const { ok, hasNoDryRun, text } = route ? { hasNoDryRun: true } : await dryRun({ argv, input });
  update(proposed, { input, ...(hasNoDryRun ? { step: 'untried' } : { step: ok ? 'tried' : 'refused', text }) });
}

// The command line does not name what a file changes, such as a group that was created while the dialog was open.
async function isStillAsShown(confirmed) {
  const { ok, text } = await dryRun(confirmed);
  if (ok && text === confirmed.text) return true;
  update(confirmed, { step: ok ? 'changed' : 'refused', text });
  return false;
}

async function carryOut(confirmed) {
  document.querySelector('dialog [autofocus]').focus();
  update(confirmed, { step: 'running' });
  if (confirmed.file && !(await isStillAsShown(confirmed))) return;
  const { ok, unanswered, text } = await run(confirmed.argv, { route: confirmed.route, input: confirmed.input });
  const failure = unanswered ? 'unanswered' : 'failed';
  update(confirmed, { step: ok ? 'done' : failure, text });
  if (ok) confirmed.onDone?.();
}

// proposal.role: the least role that may run the command; the server checks it, too.
// An old state offers no action. proposal.isLocal: the action is the cure of this node itself, so it is offered all the same.
export function actionButton(label, proposal) {
  const { primary, title, role = 'operate', isLocal } = proposal;
  if (!isLive() && !isLocal) return '';
  return html`
    <button type="button" class=${primary ? 'primary' : ''} title=${hasRole(role) ? title : roleNote(role)} aria-haspopup="dialog"
            ?disabled=${store.silentSince || !hasRole(role)} @click=${() => propose(proposal)}>${label}</button>`;
}

export function commandDialog() {
  const { title, argv, file, step, text } = action;
  const isReady = ['tried', 'untried', 'changed'].includes(step);
  const isOld = isReady && !isLive() && !action.isLocal;
  return html`
    <dialog aria-labelledby="action-title">
      <form method="dialog" class="stack">
        <h2 id="action-title">${title}</h2>
        ${commandBox(argv, file?.name)}
        <p role="status">${badge(STEPS[isOld ? 'old' : step])}</p>
        ${text ? output(text, STEPS[step][0] !== 'down') : ''}
        <div class="row end">
          <button autofocus>${isReady || step === 'trying' ? 'Cancel' : 'Close'}</button>
          ${isReady && !isOld ? html`<button type="button" class="primary" @click=${() => carryOut(action)}>Run it</button>` : ''}
        </div>
      </form>
    </dialog>`;
}
