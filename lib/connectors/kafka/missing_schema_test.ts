import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { MockRegistry } from "../../../tests/support/kafka/mock_registry.ts";
import { systemTimers } from "../../base/system.ts";
import { testContext } from "../../steps/fixtures_test.ts";
import { MessageContents } from "./message_contents.ts";

const RETRY_MS = 1_000;

Deno.test("a message with an unknown schema is refused after 30 seconds", async () => {
  await using registry = new MockRegistry();
  registry.add("t-value", { schema: '"int"' });
  let waitedMs = 0;
  const context = testContext({
    clock: { wall: Date.now, monotonic: () => waitedMs },
    timers: {
      after(ms, run) {
        // Request timeouts must not be skipped.
        if (ms !== RETRY_MS) return systemTimers.after(ms, run);
        waitedMs += ms;
        return systemTimers.after(0, run);
      },
    },
  });
  const contents = new MessageContents({ registry: { url: registry.url } }, "t", context);
  const message = { key: null, value: Buffer.from("000000000902", "hex") };
  await contents.prepare([message], new AbortController().signal);
  assert.equal(waitedMs, 30_000);
  assert.throws(() => contents.decode(message), /RecordError.*schema 9, which the registry lacks/);
});
