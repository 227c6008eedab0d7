import { ActionButton } from "../actions/dialog.js";
import { drainOrResume } from "../actions/node-actions.js";
import { TONES, freshness, isOnline, isUp, isVoter, stateTone } from "../data/health.js";
import { foldIncidents } from "../data/history.js";
import { count, numberText, shortName } from "../format.js";
import { html } from "../html.js";
import { Age, Card, ChangeSummary, Facts, Icon, NodeBadge, ObjectLink, paginate, stateLook } from "../parts/basics.js";
import { CopyList } from "../parts/copies.js";
import { EventList } from "../parts/events.js";
import { ProblemList, ReminderList } from "../parts/problems.js";
import { href } from "../router.js";
import { useMemo } from "../vendor/hooks.js";
import { copiesOn, groupAddresses, groupHosts } from "./groups.js";

/** @typedef {import("../app.js").ViewProps} ViewProps */

const MAX_PROBLEMS = 5;
const MAX_GROUPS_PER_NODE = 6;
const MAX_EVENTS = 6;

/** @param {Api.Group[]} groups @returns {Map<string, Api.Group[]>} by owner, "" for none; most urgent first */
function byOwner(groups) {
  const byTone = Map.groupBy(groups, ({ status }) => stateTone(status.state));
  /** @type {Map<string, Api.Group[]>} */
  const owned = new Map();
  for (const group of TONES.flatMap((tone) => byTone.get(tone) ?? [])) {
    const hosts = groupHosts(group);
    for (const node of hosts.length ? hosts : [""]) {
      if (!owned.get(node)?.push(group)) owned.set(node, [group]);
    }
  }
  return owned;
}

/** @param {ViewProps} props */
function Headline({ cluster, verdict }) {
  const { nodes, groups, details } = cluster;
  const ratio = (/** @type {number} */ part, /** @type {number} */ all) => html`${numberText(part)}<span class="muted"> / ${numberText(all)}</span>`;
  const facts = freshness(cluster) === "live" && {
    "Nodes up": ratio(nodes.filter(isUp).length, nodes.length),
    "Groups online": ratio(groups.filter(isOnline).length,
      groups.filter(({ status }) => status.state !== "STATE_OFFLINE" || status.owner).length),
    "Voter failures tolerated": `${details?.failuresTolerated ?? "unknown"}`,
  };
  return html`<section class="headline ${verdict.tone}">
    <${Icon} tone=${verdict.tone} />
    <div><h1>${verdict.title}</h1><p>${verdict.summary}</p></div>
    ${facts && html`<${Facts} facts=${facts} />`}
  </section>`;
}

/** @param {ViewProps} props */
function Attention({ cluster, query }) {
  const { problems: known = [], omittedProblems } = cluster.health ?? {};
  const state = freshness(cluster);
  // Without a quorum, the other problems may be out of date.
  const problems = state === "live" ? known : known.filter(({ code }) => code === "NO_QUORUM" && state === "no-quorum");
  if (problems.length === 0) return null;
  const all = query.has("problems");
  const { shown, pager } = all ? paginate(problems, query) : { shown: problems.slice(0, MAX_PROBLEMS), pager: null };
  const toggle = problems.length > MAX_PROBLEMS
    && html`<a href=${href("", { problems: all ? "" : "all" })}>${all ? "Show fewer" : `Show all ${numberText(problems.length)}`}</a>`;
  const omitted = all && state === "live" && !!omittedProblems
    && html`<p class="empty">${count(omittedProblems, "more problem")}; see the groups.</p>`;
  return html`<${Card} id="attention" title="Needs attention" aside=${toggle}>
    <${ProblemList} problems=${shown} />${pager}${omitted}
  <//>`;
}

/** @param {{cluster: import("../data/store.js").Cluster}} props */
function Reminders({ cluster }) {
  const reminders = cluster.health?.reminders ?? [];
  if (reminders.length === 0 || freshness(cluster) !== "live") return null;
  return html`<${Card} id="reminders" title="Reminders"><${ReminderList} reminders=${reminders} /><//>`;
}

/** A group may have a standby copy, and still lack the quorum for a failover. @param {Api.Group} group */
function standbyText(group) {
  const { owner, standbyNodes, copies = [] } = group.status;
  if (!owner) {
    const online = groupHosts(group).length;
    return online === copies.length ? "every node" : `${online} of ${copies.length} nodes`;
  }
  return standbyNodes?.length ? `standby ${shortName(standbyNodes[0])}` : "cannot fail over";
}

/** @param {{group: Api.Group}} props */
function GroupRow({ group }) {
  const { name, status } = group;
  const { tone, text } = stateLook(status.state);
  const standby = standbyText(group);
  const change = status.lastChange;
  const held = status.maintenance && html`${" "}<span class="tag warn">maintenance</span>`;
  return html`<li><a href=${href(name)}>
    <${Icon} tone=${tone} label=${text} />
    <strong>${shortName(name)}</strong>
    <span class=${tone === "good" ? "muted" : tone}>${tone === "good" ? standby : text}${held}</span>
    ${change && html`<small>
      ${groupAddresses(group)[0]?.concat(" · ")}
      <${ChangeSummary} change=${change} state=${status.state} />
    </small>`}
  </a></li>`;
}

/** @param {{groups: Api.Group[], owner: string}} props the owner as the group list's filter names it */
function OwnedGroups({ groups, owner }) {
  if (groups.length === 0) return html`<p class="empty">No groups</p>`;
  const many = groups.length > MAX_GROUPS_PER_NODE;
  const states = many ? [...Map.groupBy(groups, ({ status }) => status.state)].map(([state, { length }]) => ({ state, length, ...stateLook(state) })) : [];
  return html`
    ${many && html`<div class="shares">
      <div class="meter">${states.map(({ tone, length }) => html`<span class=${tone} style=${{ flexGrow: length }} />`)}</div>
      ${states.map(({ state, text, length }) => html`<a href=${href("groups", { node: owner, state })}><strong>${numberText(length)}</strong> ${length > 1 ? text.replace(/^was /, "were ") : text}</a>`)}
    </div>`}
    <ul class="owned">${groups.slice(0, many ? 3 : undefined).map((group) => html`<${GroupRow} key=${group.name} group=${group} />`)}</ul>
    ${many && html`<a class="more" href=${href("groups", { node: owner })}>All ${count(groups.length, "group")}</a>`}`;
}

/** @type {Record<string, string>} */
const DRAIN_STATES = { STATE_RUNNING: "draining", STATE_DONE: "drained", STATE_FAILED: "drain failed" };

/** Only a node that owns nothing may read as drained, because people then reboot it. @param {Api.Node} node */
export function drainText({ status }, withoutMoves = "no new groups") {
  return DRAIN_STATES[status.drain?.state ?? ""] ?? withoutMoves;
}

/** @param {{node: Api.Node, leader?: string}} props */
export function NodeTags({ node, leader }) {
  const tags = [node.name === leader && "leader", node.spec.witness && "witness", !isVoter(node) && "non-voter"];
  const holds = [node.spec.drained && drainText(node), node.status.maintenance && "maintenance"];
  return html`${tags.map((tag) => tag && html`<span class="tag">${tag}</span>`)}${holds.map((tag) => tag && html`<span class="tag warn">${tag}</span>`)}`;
}

/** @param {{node: Api.Node, groups: Api.Group[], all: Api.Group[], leader?: string}} props */
function NodeCard({ node, groups, all, leader }) {
  const copies = copiesOn(all, node.name).filter(({ group }) => group.status.state !== "STATE_OFFLINE");
  const name = shortName(node.name);
  return html`<section class="card node ${isUp(node) ? "" : "down"}" data-node=${name}>
    <header>
      <h3><${ObjectLink} name=${node.name} /></h3><${NodeTags} node=${node} leader=${leader} />
      <${NodeBadge} node=${node} />
    </header>
    ${node.status.downReason && groups.length === 0
      ? html`<p class="empty">Went down <${Age} time=${node.status.since} /></p>`
      : (groups.length > 0 || copies.length === 0) && html`<${OwnedGroups} groups=${groups} owner=${name} />`}
    ${copies.length > 0 && html`<${CopyList} copies=${copies.slice(0, MAX_GROUPS_PER_NODE)} />`}
    ${copies.length > MAX_GROUPS_PER_NODE && html`<a class="more" href=${href(node.name)}>All copies</a>`}
    <footer>
      ${isUp(node) && html`<a href=${href("what-if", { kill: name })}>What if it fails?</a>`}
      <${ActionButton} action=${drainOrResume(node)} />
    </footer>
  </section>`;
}

/** @param {ViewProps} props */
export function Overview(props) {
  const { nodes, groups, header, events, incidents, connection } = props.cluster;
  const owned = useMemo(() => byOwner(groups), [groups]);
  const unowned = owned.get("");
  return html`
    <${Headline} ...${props} />
    <${Attention} ...${props} />
    <${Reminders} ...${props} />
    <h2 class="hidden">Nodes and their groups</h2>
    <div class="nodes">
      ${nodes.map((node) => html`<${NodeCard} key=${node.name} node=${node} groups=${owned.get(node.name) ?? []}
        all=${groups} leader=${header?.leader} />`)}
      ${unowned && html`<section class="card node unowned"><header><h3>No owner</h3></header><${OwnedGroups} groups=${unowned} owner="-" /></section>`}
    </div>
    ${connection !== "loading" && html`<${Card} title="Recent events" aside=${html`<a href=${href("timeline")}>Timeline</a>`}>
      <${EventList} events=${foldIncidents(events, incidents).slice(0, MAX_EVENTS)} />
    <//>`}`;
}
