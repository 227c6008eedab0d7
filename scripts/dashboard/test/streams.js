// A stream holds one of the browser's six connections to a node.

import assert from "node:assert/strict";
import test from "node:test";
import { stream } from "../../../ratis-server/src/main/resources/dashboard/data/api.js";

test("leaving the page closes its stream", async (context) => {
  const page = new EventTarget();
  globalThis.addEventListener = page.addEventListener.bind(page);
  context.mock.method(globalThis, "fetch", (path, { signal }) =>
    new Promise((resolve, reject) => signal.addEventListener("abort", () => reject(signal.reason))));

  const first = stream("WatchService/Watch", {}, 1000).next();
  page.dispatchEvent(new Event("pagehide"));

  await assert.rejects(first, /the page was left/);
});
