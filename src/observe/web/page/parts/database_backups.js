// Whether a database archives its log, and how old its last backup is.
import { html } from '../vendor/lit-html.js';
import { actionButton } from './command.js';

const ARCHIVE = {
  ok: 'The log is archived.',
  failing: 'The log is NOT archived.',
  off: 'The log is NOT archived until the servers restart.',
  foreign: 'This database takes NO backups: another cluster owns the repository.',
  unknown: 'It is not known whether the log is archived.',
};

function trials({ restored_at: at, restore_seconds: seconds, untried }) {
  const took = seconds < 120 ? `${seconds} s` : `${Math.ceil(seconds / 60)} minutes`;
  return [
    at ? ` In a trial, a backup was restored at ${new Date(at * 1000).toLocaleString()}, in ${took}.` : '',
    untried ? ` The newest full backup was not tried: ${untried}.` : '',
  ];
}

// Only a primary with the property Backup has the value "archive".
export function backups({ name, nodes }) {
  const primary = nodes.find(({ values }) => values?.archive)?.values ?? {};
  const { archive, backup_at: at } = primary;
  if (!archive) return '';
  const last = at ? `The last good backup has ended at ${new Date(at * 1000).toLocaleString()}.` : 'No good backup is known.';
  const tasks = nodes.filter(({ values }) => values?.backup_task).map(({ node, values }) => ` A ${values.backup_task} runs on ${node}.`);
  const proposal = { title: `Back up now: ${name}`, argv: ['cluster', 'database', 'backup', name], role: 'admin' };
  return html`
    <div class="row apart">
      <p><b>Backups:</b> ${ARCHIVE[archive]} ${last}${tasks}${trials(primary)}</p>
      ${actionButton('Back up now', proposal)}
    </div>`;
}
