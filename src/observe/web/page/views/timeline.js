// Timeline: how long was a group interrupted, and what took the time? All numbers come from "cluster timeline".
import { html } from '../vendor/lit-html.js';
import { incidentAt, incidents } from '../core/api.js';
import { byCause } from '../core/states.js';
import { link, store, update } from '../core/store.js';
import { clock, count, duration, fewNames, lengthOf } from '../core/words.js';
import '../parts/chart.js';
import { bigTime, loaded, table } from '../parts/widgets.js';

const PAGE_LENGTH = 30;
const menu = { length: PAGE_LENGTH, showsAll: false };

const nearest = (items, timeOf, at) => [...items].sort((a, b) => Math.abs(timeOf(a) - at) - Math.abs(timeOf(b) - at))[0];
const countedFrom = (begin, items) => items.map((item) => ({ ...item, at: item.at - begin }));

const lengthOrStop = (gap) => (gap.to || gap.recorded ? lengthOf(gap) : 'stopped');

// One entry for each cause of interruptions, and one for each incident without any. The group '' is the whole cluster.
function entriesOf(incident) {
  if (!incident.interruptions.length) return [{ time: incident.at, group: '', groups: [''], text: incident.title }];
  return byCause(incident).map((gaps) => {
    const [worst] = gaps;
    const groups = [...new Set(gaps.map((gap) => gap.group))];
    return { time: worst.decided_at, group: worst.group, groups, text: worst.cause, length: lengthOrStop(worst) };
  });
}

function incidentMenu(all, current) {
  const entries = all.filter((entry) => menu.showsAll || entry.length || entry === current);
  return html`
    <nav class="menu" aria-labelledby="incidents">
      <h2 id="incidents">As ${store.session.node} knows them</h2>
      <label>
        <input type="checkbox" .checked=${menu.showsAll} @change=${(event) => update(menu, { showsAll: event.target.checked })}>
        <small>Also incidents without interruption</small>
      </label>
      ${entries.slice(0, menu.length).map((entry) => html`
        <a href=${link('timeline', entry.time, entry.group ? { group: entry.group } : {})} aria-current=${entry === current}>
          <small>${clock(entry.time)}</small>
          ${entry.length && html`<span class="row apart"><b>${fewNames(entry.groups, 'group') || 'All groups'}</b> ${entry.length}</span>`}
          <small class="two-lines">${entry.text}</small>
        </a>`)}
      ${entries.length > menu.length ? html`
        <button @click=${() => update(menu, { length: menu.length + PAGE_LENGTH })}>Show older ones</button>` : ''}
    </nav>`;
}

function outage({ at, ms, bound }) {
  return html`
    ${bigTime(ms, 'without the cluster', bound)}
    <p class="lead">The whole cluster was down from ${bound && 'some time after '}${clock(at)} to ${clock(at + ms)}. Then it formed anew.</p>
    ${bound && html`<p class="dim">${store.session.node} cannot tell when the cluster stopped. The node that ran longest may know more.</p>`}`;
}

function recorded(gap) {
  return html`
    ${bigTime(gap.ms, `without ${gap.group}`)}
    <p class="lead">${clock(gap.at)}: ${gap.cause}. ${gap.to ? `Then it served on ${gap.to}.` : ''}</p>
    <p class="dim">This comes from the record of availability. The journal of ${store.session.node} does not have its steps.</p>`;
}

function interruption(gap) {
  if (!gap.group) return outage(gap);
  if (gap.recorded) return recorded(gap);
  const methods = countedFrom(gap.at, gap.methods);
  const phases = countedFrom(gap.at, gap.phases);
  const address = methods.findLast((run) => run.address && run.method === 'Start' && run.ok);
  const slowest = methods.filter((run) => !run.method.startsWith('Monitor')).sort((a, b) => b.ms - a.ms)[0];
  const marks = [address && { label: 'address up', at: address.at + address.ms, kind: 'step' }, { label: 'first answer', at: gap.ms, kind: 'end' }];
  const outcome = gap.to === gap.from ? `It started again on ${gap.to}.` : `${gap.to} took over.`;
  const title = `${gap.group}, ${clock(gap.at)}: ${gap.cause} (${lengthOf(gap)})`;
  return html`
    ${gap.to ? bigTime(gap.ms, `without ${gap.group}`, gap.bound) : html`<h1>${gap.group} stopped</h1>`}
    <p class="lead">${clock(gap.at)}: ${gap.cause}. ${gap.to ? outcome : 'The journal has no later start.'}</p>
    <time-chart .chart=${{ title, ms: gap.ms, phases, methods, marks: gap.to ? marks.filter(Boolean) : [] }}></time-chart>
    <ul class="dim">
      ${gap.bound && html`<li><b>The time to notice the fault is not known,</b> so clients may have waited longer.</li>`}
      ${slowest && html`<li><b>Slowest method:</b> ${slowest.method} of ${slowest.resource}, ${duration(slowest.ms)}.</li>`}
      ${gap.noticed_at && html`<li><b>To notice it sooner,</b> lower takeover_time. <code>cluster timers</code> shows its parts.</li>`}
      ${gap.to && html`<li><b>First answer</b> is the end of the last start method. That of SUNW.gds waits for an answer to its probe.</li>`}
    </ul>`;
}

function otherIncident({ at, title }, facts) {
  const methods = countedFrom(facts[0].at, facts.filter((fact) => fact.kind === 'method'));
  const ms = methods.reduce((end, run) => Math.max(end, run.at + run.ms), 0);
  return html`
    <h1 class="long">${title}</h1>
    <p class="lead">At ${clock(at)}.</p>
    ${methods.length ? html`<time-chart .chart=${{ title, ms, methods, phases: [], marks: [] }}></time-chart>` : ''}`;
}

function sameCause(gaps, current) {
  if (gaps.length < 2) return '';
  const name = (gap) => (gap === current ? html`<b>${gap.group}</b>`
    : html`<a href=${link('timeline', gap.decided_at, { group: gap.group })}>${gap.group}</a>`);
  return html`
    <details class="same-cause" ?open=${gaps.length <= PAGE_LENGTH}>
      <summary>${count(gaps.length, 'interruption')} with this cause</summary>
      ${table(['Group', 'Interrupted for', 'Then on'], gaps.map((gap) => [name(gap), lengthOrStop(gap), gap.to ?? '']))}
    </details>`;
}

function story(reply, at, group) {
  const facts = reply.incidents.flatMap((incident) => incident.facts);
  const gaps = reply.incidents.flatMap((incident) => incident.interruptions);
  const nearestOf = (name) => nearest(gaps.filter((gap) => gap.group === name), (candidate) => candidate.decided_at, at);
  const gap = nearestOf(group) ?? nearestOf('');
  const rows = facts.map((fact) => [((fact.at - (gap ?? facts[0]).at) / 1000).toFixed(3), html`<span class=${fact.tone}>${fact.text}</span>`]);
  return html`
    ${gap ? interruption(gap) : otherIncident(reply.incidents[0], facts)}
    ${sameCause(reply.incidents.flatMap(byCause).find((all) => all.includes(gap)) ?? [], gap)}
    <p class="row">
      ${facts.length ? html`<a class="button primary" href=${link('replay', at)}>Replay on the overview</a>` : ''}
      <a class="button" href=${link('availability')}>Availability</a>
    </p>
    ${facts.length ? html`
      <details class="facts" ?open=${!gap}><summary>${count(facts.length, 'event')}</summary>${table(['Second', 'Event'], rows)}</details>` : ''}`;
}

export default function timeline(state, { name, params }) {
  return loaded(incidents(), (all) => {
    const entries = all.flatMap(entriesOf);
    if (!entries.length) return html`<h1>Nothing has happened yet</h1>`;
    const { time, group } = name ? { time: Number(name), group: params.group ?? '' } : entries.find((entry) => entry.length) ?? entries[0];
    // The address names the incident, so that a copied link still shows it after newer ones.
    if (!name) history.replaceState(null, '', link('timeline', time, group ? { group } : {}));
    return html`
      <div class="with-menu">
        <div class="stack">${loaded(incidentAt(time), (reply) => story(reply, time, group))}</div>
        ${incidentMenu(entries, nearest(entries.filter((entry) => entry.groups.includes(group)), (entry) => entry.time, time))}
      </div>`;
  });
}
