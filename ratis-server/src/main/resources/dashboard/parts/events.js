import { authorLabel, incidentLabel } from "../data/history.js";
import { current } from "../data/store.js";
import { clockText, enumText } from "../format.js";
import { html } from "../html.js";
import { Icon, Note, ObjectLink } from "./basics.js";

/** @param {{severity: string}} event @returns {import("../data/health.js").Tone} */
export function eventTone({ severity }) {
  if (severity === "SEVERITY_INFO") return "idle";
  return severity === "SEVERITY_WARNING" ? "warn" : "bad";
}

/** @param {{event: Api.Event, detailed?: boolean}} props */
function EventRow({ event, detailed }) {
  const cause = detailed && event.cause && current().events.find(({ name }) => name === event.cause);
  const notes = [cause && `Cause: ${cause.message}`, authorLabel(event)].filter(Boolean);
  return html`<li>
    <${RowStart} ...${event} />
    <span class="message">${event.message}${notes.map((note) => html`<small>${note}</small>`)}</span>
    ${detailed && html`<code class="reason">${event.reason}</code>`}
  </li>`;
}

/** @param {{incident: Api.Incident, steps: Api.Event[]}} props */
function IncidentRow({ incident, steps }) {
  return html`<li class="incident">
    <${RowStart} ...${incident} time=${incident.updateTime} />
    <details class="message">
      <summary>${incident.message}<small>${incidentLabel(incident)}</small></summary>
      <ol class="rows events">${steps.map((event) => html`<${EventRow} key=${event.name} event=${event} />`)}</ol>
    </details>
  </li>`;
}

/** @param {{time: string, severity: string, subject?: string}} props */
function RowStart({ time, severity, subject }) {
  const tone = eventTone({ severity });
  return html`<time datetime=${time} title=${time}>${clockText(time)}</time>
    ${tone === "idle" ? html`<span class="dot" />` : html`<${Icon} tone=${tone} label=${enumText(severity)} />`}
    <span class="subject">${subject ? html`<${ObjectLink} name=${subject} />` : "cluster"}</span>`;
}

/** @param {{events: import("../data/history.js").HistoryRow[], detailed?: boolean}} props */
export function EventList({ events, detailed }) {
  const cluster = current();
  return html`
    ${cluster.eventsError && html`<${Note} tone="warn">Earlier events are missing. ${cluster.eventsError}<//>`}
    ${events.length === 0 && html`<p class="empty">${cluster.history === "latest" && cluster.events.length ? "Loading…" : "No events."}</p>`}
    <ol class="rows events">
      ${events.map((row) => ("steps" in row
        ? html`<${IncidentRow} key=${row.incident.name} ...${row} />`
        : html`<${EventRow} key=${row.name} event=${row} detailed=${detailed} />`))}
    </ol>`;
}
