// What the cluster's state means for an operator. The rules follow those of `fci status`.

import { count, enumText, numberText, shortName } from "../format.js";

/**
 * @typedef {import("./store.js").Cluster} Cluster
 * @typedef {"good" | "busy" | "warn" | "bad" | "idle"} Tone
 * @typedef {{tone: Tone, subject?: string, text: string}} Problem the text follows the subject's name
 */

/** How long a node may go without hearing from a quorum: its lease, but at least a second. @type {Record<string, number>} */
const MAX_STALENESS_MS = { relaxed: 2000, safe: 4000, wan: 8000 };
const ELECTION_MS = 2000;
const MAX_OBSTACLES = 5;

/** @type {Record<string, Tone>} */
const STATE_TONES = {
  STATE_ONLINE: "good", STATE_UP: "good", STATE_SUCCEEDED: "good", STATE_PASSING: "good",
  STATE_STARTING: "busy", STATE_STOPPING: "busy", STATE_RUNNING: "busy", STATE_PENDING: "busy",
  STATE_OFFLINE: "idle", STATE_WAITING: "idle", STATE_SUPERSEDED: "idle",
  STATE_FAILED: "bad", STATE_BLOCKED: "bad", STATE_RECOVERING: "bad", STATE_DOWN: "bad", STATE_FENCING: "bad", STATE_FAILING: "bad",
};

/** Most urgent first. @type {Tone[]} */
export const TONES = ["bad", "warn", "busy", "good", "idle"];

/** A state of a later release is a warning. @param {string} state */
export function stateTone(state) {
  return STATE_TONES[state] ?? "warn";
}

/** @param {Api.Group} group */
export function isOnline({ status }) {
  return status.state === "STATE_ONLINE" || status.state === "STATE_PARTIALLY_ONLINE";
}

/** @param {Api.Node} node */
export function isVoter(node) {
  return node.spec.raftRole !== "RAFT_ROLE_NON_VOTER";
}

/** @param {Api.Node} node */
export function isUp(node) {
  return node.status.state === "STATE_UP";
}

/** Whether the page shows the present state of the cluster, and if not, why. @param {Cluster} cluster */
export function freshness({ connection, header, nodes, heardAt, quorumAt }) {
  if (connection !== "live") return connection;
  const profile = nodes.find((node) => node.name === header?.node)?.status.profile ?? "";
  const limit = MAX_STALENESS_MS[profile] ?? 1000;
  const staleness = heardAt - quorumAt;
  if (header?.leader && header.staleness && staleness <= limit) return "live";
  return staleness <= limit + ELECTION_MS ? "no-leader" : "no-quorum";
}

/** @param {Api.Node} node @returns {Problem[]} */
export function nodeProblems({ name: subject, status }) {
  /** @type {Problem[]} */
  const problems = [];
  const warn = (/** @type {string} */ text) => problems.push({ tone: "warn", subject, text });
  if (status.state === "STATE_JOINING") warn("has not joined yet");
  else if (status.state !== "STATE_UP") warn(`is ${enumText(status.state)}: ${status.downReason ?? status.fencingProgress ?? ""}`);
  if (status.unattended) warn(`has no working daemon: ${status.unattended.message}`);
  if (status.drain?.failure) warn(`was not fully drained: ${status.drain.failure}`);
  if (status.pendingRole) warn(status.pendingRole === "PENDING_ROLE_VOTER" ? "is being promoted" : "is being demoted");
  for (const { id, failure } of status.fencingDevices ?? []) {
    if (failure) warn(`has a failing fencing device, ${id}: ${failure.message}`);
  }
  for (const concern of status.concerns ?? []) {
    if (status.state === "STATE_UP" && /^the \w+ network path /.test(concern)) warn(`reports that ${concern}`);
    if (status.state === "STATE_UP" && /^group \S+ is online here, but /.test(concern)) warn(`has an address conflict: ${concern}`);
  }
  return problems;
}

/**
 * @param {Api.Group} group
 * @param {boolean} expectStandby false if no group can have one, which is then reported once for the cluster
 * @returns {Problem[]}
 */
export function groupProblems(group, expectStandby) {
  const { name: subject, status } = group;
  /** @type {Problem[]} */
  const problems = [];
  const add = (/** @type {Tone} */ tone, /** @type {string} */ text) => problems.push({ tone, subject, text });
  if (isOnline(group)) {
    const exited = status.resources?.find((resource) => resource.ended);
    if (status.failure) add("warn", `is online, but ${status.failure.message}`);
    if (exited) add("warn", `is in maintenance, and ${shortName(exited.name)} has exited: ${exited.ended}`);
    if (expectStandby && !status.requirementWarning && !status.standbyNodes?.length) {
      const obstacles = (status.obstacles ?? []).filter(({ node }) => node !== status.owner);
      const why = obstacles.map(({ node, message }, i) => (i < MAX_OBSTACLES ? `${shortName(node)} ${message}` : "and more")).slice(0, MAX_OBSTACLES + 1);
      add("warn", `has no standby: ${why.join("; ") || "no other node can take it over"}`);
    }
  } else if (status.state !== "STATE_OFFLINE") {
    const why = status.failure?.message ?? status.probeWait ?? status.lastChange?.message;
    add(stateTone(status.state), `is ${enumText(status.state)}${status.owner ? ` on ${shortName(status.owner)}` : ""}${why ? `: ${why}` : ""}`);
  }
  if (status.requirementWarning) add("warn", `needs attention: ${status.requirementWarning}`);
  for (const { node, resource, message, blocksStart } of status.warnings ?? []) {
    add("warn", `has a problem with ${shortName(resource)}: ${shortName(node)} ${message}${blocksStart ? "; failover is blocked" : ""}`);
  }
  return problems;
}

/** Most urgent first. @param {Cluster} cluster @returns {Problem[]} */
export function clusterProblems({ nodes, groups, details }) {
  const voters = nodes.filter(isVoter);
  const noSpareVoter = voters.length > 1 && (details?.failuresTolerated === 0 || voters.filter(isUp).length - 1 <= voters.length / 2);
  const general = (details?.notices ?? []).map(({ message }) => message);
  if (noSpareVoter) general.push("If another voter is lost, the cluster loses quorum and every group stops.");
  /** @type {Problem[]} */
  const problems = [
    ...nodes.flatMap(nodeProblems),
    ...general.map((text) => /** @type {Problem} */ ({ tone: "warn", text })),
    ...groups.flatMap((group) => groupProblems(group, !noSpareVoter)),
  ];
  return TONES.flatMap((tone) => problems.filter((problem) => problem.tone === tone));
}

/** @type {Record<string, [Tone, string]>} */
const NOT_LIVE = {
  loading: ["idle", "Loading"],
  reloading: ["idle", "Updating"],
  paused: ["idle", "Paused"],
  lost: ["bad", "Connection lost"],
  "logged-out": ["bad", "Logged out"],
  "no-leader": ["warn", "No leader"],
  "no-quorum": ["bad", "No quorum"],
};

/** @typedef {{tone: Tone, title: string, summary: string}} Verdict */

/** @param {Cluster} cluster @param {Problem[]} problems @returns {Verdict} */
export function verdict(cluster, problems) {
  const state = freshness(cluster);
  if (state !== "live") {
    const [tone, title] = NOT_LIVE[state];
    return { tone, title, summary: state === "loading" ? "Reading the cluster's state." : "The present state of the groups is unknown." };
  }
  const wanted = cluster.groups.filter((group) => group.status.state !== "STATE_OFFLINE");
  const missing = wanted.filter((group) => !isOnline(group)).length;
  const running = wanted.length === 0 ? "No group is set to be online." : "Every group that should run is online.";
  const summary = missing ? `${numberText(missing)} of ${count(wanted.length, "group")} ${missing === 1 ? "is" : "are"} not online.` : running;
  if (problems.length === 0) return { tone: "good", title: "Healthy", summary };
  // Like `fci status`, one word for any problem. The colour tells whether a group is down.
  return { tone: problems[0].tone === "bad" ? "bad" : "warn", title: "Degraded", summary };
}
