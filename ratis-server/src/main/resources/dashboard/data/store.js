/**
 * "live" means that the watch is complete and current. Whether the node has a quorum is in the header.
 *
 * @typedef {"loading" | "live" | "reloading" | "paused" | "lost" | "logged-out"} Connection
 *
 * @typedef {object} Cluster
 * @property {Connection} connection
 * @property {string} error why the connection ended
 * @property {number} heardAt the browser's time of the last message
 * @property {number} quorumAt the browser's time at which the node last heard from a quorum; 0 if unknown
 * @property {Api.Session} [session]
 * @property {Api.Header} [header] of the last message of the watch
 * @property {Api.Header} [details] of the last read, with the fields that watches omit
 * @property {Api.Health} [health] of the last read
 * @property {Api.Node[]} nodes
 * @property {Api.Group[]} groups
 * @property {Api.Event[]} events newest first
 * @property {Api.Incident[]} incidents the summaries that the node has computed
 * @property {"latest" | "complete" | "failed"} history whether the earlier events have been read
 * @property {string} eventsError why earlier events are missing
 */

/** Replaced, never modified, and so are its lists. @type {Cluster} */
let cluster = {
  connection: "loading", error: "", heardAt: 0, quorumAt: 0, nodes: [], groups: [],
  events: [], incidents: [], history: "latest", eventsError: "",
};

/** @type {Set<() => void>} */
const listeners = new Set();

export function current() {
  return cluster;
}

/** @param {Partial<Cluster>} changes */
export function update(changes) {
  cluster = { ...cluster, ...changes };
  listeners.forEach((listener) => listener());
}

/** Newest first, without duplicates and debug events. @param {Api.Event[]} known @param {Api.Event[]} added @param {number} limit */
export function mergeEvents(known, added, limit) {
  const shown = added.filter((event) => event.severity !== "SEVERITY_DEBUG");
  const byName = new Map([...known, ...shown].map((event) => [event.name, event]));
  // Names are padded, so they sort by order of occurrence.
  return [...byName.values()].sort((a, b) => (a.name < b.name ? 1 : -1)).slice(0, limit);
}

/** @param {() => void} listener */
export function subscribe(listener) {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}
