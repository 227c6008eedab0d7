import { problemTone } from "../data/health.js";
import { ageText, shortName } from "../format.js";
import { html } from "../html.js";
import { Icon, Note, ObjectLink } from "./basics.js";

/** @param {{problem: Api.Problem}} props */
function Details({ problem: { startTime, remedy } }) {
  const age = startTime && `For ${ageText(Date.now() - Date.parse(startTime))}. `;
  return html`<div class="muted">${age}Next: ${remedy}.</div>`;
}

/** A message that begins with the name of its subject links to it. @param {{problem: Api.Problem}} props */
function Message({ problem: { subject, message } }) {
  const name = shortName(subject);
  const linked = subject !== "cluster" && message.startsWith(`${name} `);
  if (linked) return html`<${ObjectLink} name=${subject} />${message.slice(name.length)}`;
  return html`${message}${subject !== "cluster" && html` (<${ObjectLink} name=${subject} />)`}`;
}

/** @param {{problems: Api.Problem[]}} props */
export function ProblemList({ problems }) {
  return html`<ul class="rows problems">
    ${problems.map((problem) => html`<li>
      <${Icon} tone=${problemTone(problem)} />
      <div><${Message} problem=${problem} /><${Details} problem=${problem} /></div>
    </li>`)}
  </ul>`;
}

/** @param {{reminders: Api.Reminder[]}} props */
export function ReminderList({ reminders }) {
  return html`<ul class="rows problems">
    ${reminders.map(({ message, remedy }) => html`<li>
      <${Icon} tone="idle" />
      <div>${message}<div class="muted">Next: ${remedy}.</div></div>
    </li>`)}
  </ul>`;
}

/** For the page of their subject. @param {{problems: Api.Problem[]}} props */
export function ProblemNotes({ problems }) {
  return problems.map((problem) => html`<${Note} tone=${problemTone(problem)}>
    ${problem.message}<${Details} problem=${problem} />
  <//>`);
}
