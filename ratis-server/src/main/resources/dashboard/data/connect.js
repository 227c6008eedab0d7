// Fills the store from the node's overview, keeps it current through one watch, and reconnects for as long as the session lasts.

import { sortByName, toMillis } from "../format.js";
import { ApiError, LOCAL_READ, call, errorText, readOverview, stream } from "./api.js";
import { freshness } from "./health.js";
import { current, mergeEvents, update } from "./store.js";

const WATCH = { kinds: ["OBJECT_KIND_NODE", "OBJECT_KIND_GROUP", "OBJECT_KIND_EVENT"], bookmarkInterval: "1s", allowStale: true };
/** A change to a node changes every group. In a large cluster, a new overview is much faster than that message. */
const WATCH_HEADERS = { "X-FCI-Max-Message-Bytes": "131072" };
/** How long the page stays live while it reads a new overview. */
const MAX_REREAD_MS = 1000;
/** Keeps a tab from reading overviews without a pause while a large cluster keeps changing. */
const MIN_REREAD_INTERVAL_MS = 400;
/** The node places every group to judge a new revision. */
const MIN_HEALTH_INTERVAL_MS = 250;
const MAX_SILENCE_MS = 3500;
const RETRY_MS = 1000;
/** Browsers allow six connections to a host, so hidden tabs must give theirs back. */
const MAX_HIDDEN_MS = 60_000;
/** As many as the cluster keeps. */
const MAX_EVENTS = 1000;
/** Merges a burst of messages into one update of the page. */
const BATCH_MS = 25;

/** The objects of one kind, as a list that is sorted again only after a change. @template {{name: string}} T */
class ObjectTable {
  /** @type {Map<string, T>} */
  #byName = new Map();
  /** @type {T[] | undefined} */
  #sorted;

  /** @param {T[]} objects */
  constructor(objects) {
    objects.forEach((object) => this.#byName.set(object.name, object));
  }

  /** @param {string} type @param {T} object */
  apply(type, object) {
    if (type === "TYPE_DELETE") this.#byName.delete(object.name);
    else this.#byName.set(object.name, object);
    this.#sorted = undefined;
  }

  list() {
    return (this.#sorted ??= sortByName([...this.#byName.values()]));
  }
}

let historyWanted = false;

/** @param {Api.Event[]} added */
function withEvents(added) {
  return added.length === 0 ? current().events : mergeEvents(current().events, added, MAX_EVENTS);
}

async function loadHistory() {
  try {
    const { events = [] } = await call("HistoryService/ListEvents", { read: LOCAL_READ, page: { pageSize: MAX_EVENTS } });
    update({ events: withEvents(events), history: "complete", eventsError: "" });
    refreshIncidents();
  } catch (error) {
    update({ history: "failed", eventsError: errorText(error) });
  }
}

/** The overview has only the latest events. From now on, the store also gets the earlier ones. */
export function needHistory() {
  if (!historyWanted && current().connection === "live") loadHistory();
  historyWanted = true;
}

let incidentsOutdated = false;
let readingIncidents = false;

/** Watches omit the summaries, which change with each event of an incident. */
async function refreshIncidents() {
  incidentsOutdated = true;
  if (readingIncidents) return;
  readingIncidents = true;
  while (incidentsOutdated) {
    incidentsOutdated = false;
    // After a failure the events are shown one by one, because an old summary may be wrong.
    const request = { read: LOCAL_READ, page: { pageSize: 1 }, includeIncidents: true };
    const answer = await call("HistoryService/ListEvents", request).catch(() => undefined);
    update({ incidents: answer?.incidents ?? [] });
    await new Promise((resolve) => setTimeout(resolve, MIN_HEALTH_INTERVAL_MS));
  }
  readingIncidents = false;
}

let readingHealth = false;

/** Watches omit the health and the tolerated failures. */
async function refreshHealth() {
  const { details, health, header } = current();
  // A problem can end without a new revision, and a node is cut off without one.
  const settled = details?.failuresTolerated && health?.verdict === "VERDICT_OK" && freshness(current()) === "live";
  if (readingHealth || (settled && details.revision === header?.revision)) return;
  readingHealth = true;
  // After a failure the page claims to know neither. The watch reports a lost connection.
  const answer = await call("NodeService/GetClusterHealth", { read: LOCAL_READ }).catch(() => undefined);
  update({ details: answer?.header, health: answer?.health });
  await new Promise((resolve) => setTimeout(resolve, MIN_HEALTH_INTERVAL_MS));
  readingHealth = false;
  if (answer && BigInt(current().header?.revision ?? 0) > BigInt(answer.header.revision ?? 0)) refreshHealth();
}

/** Returns when the tab has been hidden for too long. */
async function watch() {
  // The page asks for its first overview while it loads.
  const askedAt = current().connection === "loading" ? performance.timeOrigin : Date.now();
  const slow = setTimeout(() => current().connection === "live" && update({ connection: "reloading" }), MAX_REREAD_MS);
  const overview = await readOverview().finally(() => clearTimeout(slow));
  const { session, header: details, health } = overview;
  const revision = details.revision ?? "0";
  const nodes = new ObjectTable(overview.nodes);
  const groups = new ObjectTable(overview.groups.map((group) => /** @type {Api.Group} */ ({ ...group, summaryAt: revision })));
  const events = overview.events ?? [];
  let live = false;
  let visibleAt = Date.now();
  let timer = 0;
  let header = details;
  const publish = () => {
    clearTimeout(timer);
    timer = 0;
    const heardAt = Date.now();
    // A node that has no leader may not say when it last had one.
    const quorumAt = header.staleness ? heardAt - toMillis(header.staleness) : current().quorumAt;
    if (events.some(({ incident }) => incident)) refreshIncidents();
    update({
      ...(!live && { session, details, health }),
      connection: "live", header, heardAt, quorumAt, nodes: nodes.list(), groups: groups.list(), events: withEvents(events.splice(0)),
    });
    if (live) refreshHealth();
    else if (historyWanted) loadHistory();
    live = true;
  };
  // After a failure the page waits for the watch, or it would flicker while the node refuses only watches.
  // It also waits if the overview is too old to show that the node is still there.
  if (current().connection !== "lost" && Date.now() - askedAt < MAX_SILENCE_MS) publish();
  try {
    for await (const each of stream("WatchService/Watch", { ...WATCH, startRevision: `${BigInt(revision) + 1n}` }, MAX_SILENCE_MS, WATCH_HEADERS)) {
      const message = /** @type {Api.WatchResponse} */ (each);
      header = message.header;
      for (const { type, object } of message.changes ?? []) {
        if (object.node) nodes.apply(type, object.node);
        if (object.group) groups.apply(type, object.group);
        if (object.event && type === "TYPE_PUT") events.push(object.event);
      }
      timer ||= setTimeout(publish, BATCH_MS);
      if (!document.hidden) visibleAt = Date.now();
      else if (Date.now() - visibleAt > MAX_HIDDEN_MS) return;
    }
    throw new Error("it closed the connection");
  } finally {
    clearTimeout(timer);
  }
}

export async function stayConnected() {
  for (;;) {
    const startedAt = Date.now();
    try {
      await watch();
      update({ connection: "paused" });
      await new Promise((resolve) => document.addEventListener("visibilitychange", resolve, { once: true }));
      update({ connection: "reloading" });
    } catch (error) {
      const failure = error instanceof ApiError ? error : undefined;
      if (failure?.code === "unauthenticated" || failure?.code === "permission_denied") {
        update({ connection: "logged-out", error: failure.message });
        return;
      }
      const skipped = failure?.code === "out_of_range" || ["REVISION_COMPACTED", "SLOW_CONSUMER"].includes(failure?.reason ?? "");
      if (!skipped || current().connection !== "live") {
        update({ connection: "lost", error: errorText(error) });
        await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
      } else {
        await new Promise((resolve) => setTimeout(resolve, startedAt + MIN_REREAD_INTERVAL_MS - Date.now()));
      }
    }
  }
}
