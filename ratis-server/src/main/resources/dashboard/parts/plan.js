import { compareNames, count, shortName } from "../format.js";
import { html } from "../html.js";
import { Icon, ObjectLink } from "./basics.js";

/** @typedef {{group: string, from?: string, to?: string, runs: boolean, reason: string}} Outcome */

/** One entry for each group that a simulation affects, those that would not run first. @param {Api.Simulation} simulation */
export function planOutcomes({ plan: { moves = [], blocked = [] } }) {
  /** @type {Map<string, Outcome>} */
  const outcomes = new Map(moves.map(({ group, fromNode: from, toNode: to, reason = "" }) => [group, { group, from, to, runs: Boolean(to), reason }]));
  for (const { name, headline } of blocked) {
    outcomes.set(name, { ...outcomes.get(name), group: name, runs: false, reason: headline });
  }
  return [...outcomes.values()].sort((a, b) => Number(a.runs) - Number(b.runs) || compareNames(a.group, b.group));
}

/** @param {Outcome[]} outcomes */
export function planSummary(outcomes) {
  const moved = outcomes.filter(({ runs }) => runs);
  const targets = [...Map.groupBy(moved, ({ to }) => shortName(to))].sort(([a], [b]) => (a < b ? -1 : 1));
  const where = targets.length === 1 ? ` to ${targets[0][0]}` : `: ${targets.map(([node, groups]) => `${groups.length} to ${node}`).join(", ")}`;
  const stopped = outcomes.length - moved.length;
  const sentences = [stopped && `${count(stopped, "group")} would not be online.`, moved.length && `${count(moved.length, "group")} would move${where}.`];
  return sentences.filter(Boolean).join(" ") || "No group would move.";
}

/** A scenario that was refused, even in part, proves nothing good. @param {Outcome[]} outcomes @param {string[]} [refused] */
export function planVerdict(outcomes, refused = []) {
  const tone = outcomes.some(({ runs }) => !runs) ? "bad" : refused.length ? "warn" : "good";
  return { tone, text: refused.length && !outcomes.length ? "The scenario could not be simulated in full." : planSummary(outcomes) };
}

/** @param {{outcomes: Outcome[], brief?: boolean}} props brief omits the reasons unless a group would not run */
export function PlanTable({ outcomes, brief }) {
  const explained = !brief || outcomes.some(({ runs }) => !runs);
  return outcomes.length > 0 && html`<table class="plan">
    <thead><tr><th>Group</th><th>Owner</th>${explained && html`<th>Why</th>`}</tr></thead>
    <tbody>
      ${outcomes.map(({ group, from, to, runs, reason }) => html`<tr key=${group}>
        <td><span class="inline"><${Icon} tone=${runs ? "good" : "bad"} label=${runs ? "runs" : "does not run"} /><${ObjectLink} name=${group} /></span></td>
        <td class="nowrap">${from || to ? `${shortName(from) || "none"} → ${shortName(to) || "none"}` : "unchanged"}</td>
        ${explained && html`<td class="muted">${reason}</td>`}
      </tr>`)}
    </tbody>
  </table>`;
}
