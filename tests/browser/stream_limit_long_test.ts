// A page beyond the limit of streams says why it isn't live, and becomes live when there is room.

import assert from "node:assert/strict";
import { API_LIMITS } from "../../lib/base/mod.ts";
import { withNode } from "../support/nodes.ts";
import { openPage, testInBrowser } from "./browser.ts";

testInBrowser("a page that gets no stream says why", (browser) =>
  withNode(async ({ process }) => {
    const url = `http://${(await process.event("serving")).http}`;
    const abort = new AbortController();
    const others = await Promise.all(
      Array.from({ length: API_LIMITS.streamsPerClient }, () =>
        fetch(`${url}/api/events?watch=/api/cluster`, { signal: abort.signal })),
    );
    assert.deepEqual(
      new Set(others.map(({ status }) =>
        status
      )),
      new Set([200]),
    );
    const { page, errors } = await openPage(browser, `${url}/pipelines`);
    const notice = page.getByText("This page isn't live");
    await notice.waitFor();
    await page.getByText(/^limit of 32 streams of one client reached/).waitFor();
    abort.abort();
    await page.getByRole("heading", { name: "No pipelines yet" }).waitFor();
    // The notice stays until all responses have arrived, and the list can be the first of them.
    await notice.waitFor({ state: "detached" });
    assert.deepEqual(errors, []);
  }));
