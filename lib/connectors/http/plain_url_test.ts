import assert from "node:assert/strict";
import { systemClock } from "../../base/system.ts";
import { openStep } from "../../engine/catalog/open_step.ts";
import { testContext } from "../../steps/fixtures_test.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import { HTTP_SINK } from "./sink.ts";

Deno.test("tls beside a plain URL from a reference gets a warning", async () => {
  const url = { env: "URL" };
  const tls = { serverName: "shop" };
  const oauth2 = { tokenUrl: url, tls, clientId: "me", clientSecret: "secret" };
  for (const [scheme, paths] of [["http", ["tls", "oauth2.tls"]], ["https", []]] as const) {
    const status = new StageNotices(systemClock);
    const context = testContext({ status, env: { URL: `${scheme}://127.0.0.1/` } });
    const sink = openStep(HTTP_SINK, { url, tls, oauth2 }, context);
    await sink.use(() => Promise.resolve());
    await sink.close();
    assert.deepEqual(
      status.warnings,
      paths.map((it) => `${it} does not encrypt a URL with http:; use https:`),
    );
  }
});
