// Availability: a strip of days for each service. All numbers come from "cluster availability".
import { html } from '../vendor/lit-html.js';
import { cached, runJson } from '../core/api.js';
import { link, store } from '../core/store.js';
import { clock, count, duration } from '../core/words.js';
import { groupLink, loaded, table } from '../parts/widgets.js';

const PERIODS = ['7', '30', '90', '400'];
const REFRESH_MS = 10e3; // an interruption grows without an event
const LONGEST = 5;
const CAUSES = {
  node_failure: 'A node failed',
  node_pause: 'A node paused',
  service_failure: 'The service failed',
  dependency: 'A dependency was away',
  cluster_down: 'The whole cluster was down',
  planned: 'Planned move or restart',
  stopped: 'Stopped by an administrator',
};
// The class of a day, and its words.
const LOOKS = { served: 'no interruption', planned: 'only planned ones', lost: 'an unplanned one', unknown: 'not known' };

// Rounded down, so 100 % means no interruption.
const percentOf = ({ percent }) => (percent === undefined ? 'unknown' : `${Math.floor(percent * 1e4) / 1e4}\u00a0%`);
const incidentLink = (service, at) => link('timeline', at, { group: service.group });

function lookOf(day) {
  if (day.lost_ms) return day.lost_ms > day.planned_ms ? 'lost' : 'planned';
  return day.served_ms > day.unknown_ms ? 'served' : 'unknown';
}

function dayMark(service, day) {
  const look = lookOf(day);
  const lost = day.lost_ms ? `${duration(day.lost_ms)} lost in ${count(day.interruptions, 'interruption')}` : LOOKS[look];
  const label = `${day.date}: ${lost}${day.unknown_ms ? `; ${duration(day.unknown_ms)} unknown` : ''}`;
  return day.lost_ms
    ? html`<a class="day ${look}" href=${incidentLink(service, day.longest_at)} title=${label} aria-label=${label}></a>`
    : html`<span class="day ${look}" title=${label}></span>`;
}

function strip(service, period) {
  const days = service.days.slice(-period);
  const before = Array.from({ length: period - days.length }, () => html`<span class="day" title="Before the record begins"></span>`);
  return html`<div class="strip">${before}${days.map((day) => dayMark(service, day))}</div>`;
}

function details(service) {
  const longest = [...service.interruptions].sort((a, b) => b.ms - a.ms).slice(0, LONGEST);
  const row = (one) => [
    html`<a href=${incidentLink(service, one.at)}>${clock(one.at)}</a>`,
    `${duration(one.ms)}${one.ongoing ? ' until now' : ''}`,
    [CAUSES[one.cause], one.detail].filter(Boolean).join(': '),
  ];
  return html`
    <details>
      <summary>${duration(service.lost_ms)} lost in ${count(service.interruptions.length, 'interruption')}</summary>
      ${table(['Cause', 'Time lost'], Object.entries(service.causes).map(([cause, ms]) => [CAUSES[cause], duration(ms)]))}
      ${table(['Longest interruptions', 'Length', 'Cause'], longest.map(row))}
    </details>`;
}

function serviceRow(service, period) {
  return html`
    <section class="availability" aria-label=${service.name}>
      <div class="row apart">
        <span><b>${service.name}</b> ${service.name !== service.group ? html`<small>in ${groupLink(service.group)}</small>` : ''}</span>
        <span>
          <small>since ${clock(service.since)}${service.unknown_ms ? `, ${duration(service.unknown_ms)} unknown` : ''}</small>
          <b>${percentOf(service)}</b>
        </span>
      </div>
      ${strip(service, period)}
      ${service.lost_ms ? details(service) : ''}
    </section>`;
}

function headline(services, period) {
  const [worst] = services.filter((service) => service.lost_ms).sort((a, b) => a.percent - b.percent);
  if (!services.length) return 'No service has served yet';
  return worst ? `The least available was ${worst.name}: ${percentOf(worst)}` : `No interruption in ${period} days`;
}

export default function availability(state, { params }) {
  const period = PERIODS.includes(params.days) ? params.days : '30';
  const version = `${store.version} ${Math.floor(Date.now() / REFRESH_MS)}`;
  const report = cached(`availability ${period}`, version, () => runJson('cluster', 'availability', '--since', `${period}d`));
  const choice = (days) => html`
    <a class="button ${days === period ? 'primary' : ''}" href=${link('availability', '', { days })} aria-current=${days === period}>${days} days</a>`;
  return loaded(report, ({ services }) => html`
    <h1 class="long">${headline(services, period)}</h1>
    <nav class="row" aria-label="Period">${PERIODS.map(choice)}</nav>
    ${services.map((service) => serviceRow(service, Number(period)))}
    <p class="row legend">${Object.entries(LOOKS).map(([look, words]) => html`<small><span class="day ${look}"></span> ${words}</small>`)}</p>`);
}
