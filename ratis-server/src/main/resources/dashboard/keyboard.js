import { href } from "./router.js";

/** @type {Record<string, string>} */
const VIEW_KEYS = { o: "", g: "groups", n: "nodes", t: "timeline", w: "what-if" };

/** "/" focuses the search field; "g" and then a letter opens a view. */
export function enableShortcuts() {
  let afterG = false;
  addEventListener("keydown", (event) => {
    const typing = event.target instanceof Element && event.target.closest("input[type=search], select, dialog");
    if (typing || event.ctrlKey || event.metaKey || event.altKey) return;
    if (afterG && event.key in VIEW_KEYS) {
      location.hash = href(VIEW_KEYS[event.key]);
    } else if (event.key === "/") {
      event.preventDefault();
      focusSearch();
    }
    afterG = !afterG && event.key === "g";
  });
}

function focusSearch() {
  const focus = () => document.getElementById("search")?.focus();
  if (document.getElementById("search")) {
    focus();
  } else {
    // The timer lets the new view render first.
    addEventListener("hashchange", () => setTimeout(focus), { once: true });
    location.hash = href("groups");
  }
}
