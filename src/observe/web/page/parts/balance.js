// Quorum as a balance: the present votes lie on the left, the missing ones on the right.
import { html, svg } from '../vendor/lit-html.js';
import { count } from '../core/words.js';
import { badge } from './widgets.js';

const ARM = 170;
const LETTER_WIDTH = 8;

const sum = (voters) => voters.reduce((total, voter) => total + voter.votes, 0);

function weights(voters, start, unit, kind) {
  return voters.map((voter, i) => {
    const x = start + sum(voters.slice(0, i)) * unit;
    const width = voter.votes * unit - 3;
    const label = [voter.name, String(voter.id ?? 'Q')].find((text) => text.length * LETTER_WIDTH <= width);
    return svg`
      <g class=${kind}>
        <title>${voter.name}: ${count(voter.votes, 'vote')}</title>
        <rect x=${x} y="-30" width=${width} height="27" rx="3"/>
        <text x=${x + width / 2} y="-12">${label}</text>
      </g>`;
  });
}

function verdict(spare) {
  if (spare < 0) return html`${badge(['down', 'No quorum:'])} it needs ${count(-spare, 'more vote')}`;
  return html`${badge(['run', 'Quorum holds,'])} ${spare ? `also with ${count(spare, 'vote')} fewer` : 'with no vote to spare'}`;
}

export function balance({ nodes, quorum }) {
  const voters = [...nodes, ...quorum.devices].filter((voter) => voter.votes);
  const counted = voters.filter((voter) => voter.votes_present);
  // A dead quorum device still counts until the members change, but it would not help then.
  const present = counted.filter((voter) => voter.status !== 'Offline');
  const missing = voters.filter((voter) => !present.includes(voter));
  const spare = sum(counted) < quorum.needed ? sum(counted) - quorum.needed : Math.max(sum(present) - quorum.needed, 0);
  const unit = Math.min(52, (ARM - 10) / Math.max(sum(present), sum(missing)));
  const tilt = (8 * (sum(missing) - sum(present))) / (sum(voters) || 1);
  return html`
    <figure class="balance">
      <svg viewBox="-180 -58 360 90" aria-hidden="true">
        <g class="beam" transform="rotate(${tilt})">
          <path d="M${-ARM} 0H${ARM}"/>
          ${weights(present, -ARM, unit, 'present')}
          ${weights(missing, ARM + 3 - sum(missing) * unit, unit, 'missing')}
        </g>
        <path d="M0 1l13 25h-26z"/>
      </svg>
      <figcaption>
        <p class="row apart"><span>${count(sum(present), 'vote')} present</span> <span>${sum(missing)} missing</span></p>
        <p>${verdict(spare)}</p>
      </figcaption>
    </figure>`;
}
