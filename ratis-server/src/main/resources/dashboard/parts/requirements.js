import { capitalize, shortName } from "../format.js";
import { html } from "../html.js";
import { Age, Card, Icon, ObjectLink, stateLook } from "./basics.js";

/** @param {{result: Api.RequirementResult}} props */
function NodeResult({ result: { node = "", state, message, output, since } }) {
  const { tone, text } = stateLook(state);
  return html`<div class="result" data-result=${shortName(node)}>
    <${Icon} tone=${tone} /><${ObjectLink} name=${node} />
    <span>
      ${capitalize(text)}${message && `: ${message}`}${output && `: ${output}`}
      ${since && html`<span class="muted"> · changed <${Age} time=${since} /></span>`}
    </span>
  </div>`;
}

/** A start order has no results per node. @param {{result: Api.RequirementResult}} props */
function StartOrder({ result: { state, message } }) {
  const { tone, text } = stateLook(state);
  return html`<div class="result"><${Icon} tone=${tone} /><span>${capitalize(text)}${message && `: ${message}`}<span class="muted"> · must be online before this group starts</span></span></div>`;
}

/** What a node must meet to own the group, and which nodes do. @param {{group: Api.Group}} props */
export function RequirementsCard({ group }) {
  const { requirements } = group.status;
  return requirements && html`<${Card} id="requirements" title="Requirements">
    <table class="requirements">
      <thead><tr><th>Requirement</th><th>Results</th></tr></thead>
      <tbody>
        ${requirements.map(({ description, strict, results }) => html`<tr>
          <td><strong>${description}</strong>${strict && html` <span class="tag">strict</span>`}</td>
          <td>${results?.map((result) => html`<${result.node ? NodeResult : StartOrder} key=${result.node} result=${result} />`)}</td>
        </tr>`)}
      </tbody>
    </table>
  <//>`;
}
