import { clockText, enumText, matchesSearch, shortName } from "../format.js";

/** @typedef {Api.Event | {incident: Api.Incident, steps: Api.Event[]}} HistoryRow */
/** @typedef {{node: string, from: number, to: number}} Tenure */

const ENDS_OF_OWNERSHIP = new Set([
  "GROUP_ASSIGNED", "GROUP_RELEASED", "GROUP_STOPPED_BY_GUARD", "GROUP_WAITING", "GROUP_OFFLINE", "GROUP_DELETED",
]);

/** The group or node of an event. @param {{subject?: string}} event */
export function eventObject({ subject = "" }) {
  return subject.split("/", 2).join("/").split("@")[0];
}

/** Empty for what FCI did by itself. @param {{author?: string}} event */
export function authorLabel({ author }) {
  return author && author !== "system:fci" ? `By ${author}` : "";
}

/** @param {Api.Incident} incident */
export function incidentLabel({ name, state, startTime }) {
  return `Incident ${shortName(name)}, ${enumText(state)}; began ${clockText(startTime)}`;
}

/**
 * Searches the text of each row. An incident that matches keeps all of its events, and the others are left out, so
 * that they do not hide an event that matches.
 *
 * @param {{events: Api.Event[], incidents: Api.Incident[]}} history
 * @param {string} search
 */
export function searchHistory({ events, incidents }, search) {
  if (!search) return { events, incidents };
  const matches = (/** @type {Api.Event | Api.Incident} */ { subject, message }, /** @type {unknown[]} */ ...more) =>
    matchesSearch(search, [subject?.replace("/resources/", "/") || "cluster", message, ...more]);
  const found = incidents.filter((each) => matches(each, clockText(each.updateTime), incidentLabel(each)));
  const names = new Set(found.map(({ name }) => name));
  const causes = new Map(events.map(({ name, message }) => [name, `Cause: ${message}`]));
  return {
    incidents: found,
    events: events.filter((event) => names.has(event.incident ?? "")
      || matches(event, clockText(event.time), event.reason, authorLabel(event), causes.get(event.cause ?? ""))),
  };
}

/**
 * Replaces the events of each incident with one row, at the place of the newest.
 * @param {Api.Event[]} events newest first
 * @param {Api.Incident[]} incidents
 * @returns {HistoryRow[]}
 */
export function foldIncidents(events, incidents) {
  const summaries = new Map(incidents.map((incident) => [incident.name, incident]));
  /** @type {Map<Api.Incident, Api.Event[]>} */
  const stepsOf = new Map();
  return events.flatMap(/** @returns {HistoryRow[]} */ (event) => {
    const incident = summaries.get(event.incident ?? "");
    if (!incident) return [event];
    const steps = stepsOf.get(incident) ?? [];
    stepsOf.set(incident, steps);
    return steps.push(event) === 1 ? [{ incident, steps }] : [];
  });
}

/**
 * The owners of a group over time, as far as the events tell. The present owner's tenure ends at infinity.
 * @param {Api.Event[]} events newest first
 * @param {string} group
 */
export function tenures(events, group) {
  /** @type {Tenure[]} */
  const all = [];
  for (const event of [...events].reverse()) {
    const open = all.at(-1);
    const ofGroup = event.subject === group;
    const { reason, node } = event;
    const time = Date.parse(event.time);
    const ends = ofGroup ? ENDS_OF_OWNERSHIP.has(reason) : reason === "NODE_LOST" && event.subject === open?.node;
    if (ends && open?.to === Infinity) open.to = time;
    if (ofGroup && reason === "GROUP_ASSIGNED" && node) all.push({ node, from: time, to: Infinity });
  }
  return all;
}
