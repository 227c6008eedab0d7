import { current } from "../data/store.js";
import { clockText, enumText } from "../format.js";
import { html } from "../html.js";
import { Icon, Note, ObjectLink } from "./basics.js";

/** @param {Api.Event} event @returns {import("../data/health.js").Tone} */
export function eventTone({ severity }) {
  if (severity === "SEVERITY_INFO") return "idle";
  return severity === "SEVERITY_WARNING" ? "warn" : "bad";
}

/** The group or node of an event. @param {Api.Event} event */
export function eventObject({ subject = "" }) {
  return subject.split("/", 2).join("/");
}

/** @param {{events: Api.Event[], detailed?: boolean}} props */
export function EventList({ events, detailed }) {
  const cluster = current();
  const causeOf = (/** @type {Api.Event} */ event) => event.cause && cluster.events.find(({ name }) => name === event.cause);
  return html`
    ${cluster.eventsError && html`<${Note} tone="warn">Earlier events are missing. ${cluster.eventsError}<//>`}
    ${events.length === 0 && html`<p class="empty">${cluster.history === "latest" && cluster.events.length ? "Loading…" : "No events."}</p>`}
    <ol class="rows events">
      ${events.map((event) => {
        const cause = detailed && causeOf(event);
        const tone = eventTone(event);
        return html`<li key=${event.name}>
          <time datetime=${event.time} title=${event.time}>${clockText(event.time)}</time>
          ${tone === "idle" ? html`<span class="dot" />` : html`<${Icon} tone=${tone} label=${enumText(event.severity)} />`}
          <span class="subject">${event.subject ? html`<${ObjectLink} name=${event.subject} />` : "cluster"}</span>
          <span class="message">${event.message}${cause && html`<small>Cause: ${cause.message}</small>`}</span>
          ${detailed && html`<code class="reason">${event.reason}</code>`}
        </li>`;
      })}
    </ol>`;
}
