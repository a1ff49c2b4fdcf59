import assert from "node:assert/strict";
import { GRPC_LIMITS } from "../../../../base/mod.ts";
import { UnreadLimit } from "./unread_limit.ts";

const { stalledMs } = GRPC_LIMITS;

/** Returns what a limit of 100 bytes does to these streams in two checks. */
function enforce(streams: Record<string, [unsentBytes: number, waitedMs: number]>): string[] {
  const limit = new UnreadLimit(100);
  const events: string[] = [];
  for (const [name, [unsentBytes, waitedMs]] of Object.entries(streams)) {
    limit.add({
      unsent: { unsentBytes, waitedMs },
      onClose: (listener) => name === "closed" && listener(),
      resetAfter: () => events.push(`reset ${name}`),
    }, () => events.push(`end ${name}`));
  }
  limit.enforce();
  limit.enforce();
  return events;
}

Deno.test("stalled streams stay while they fit, and closed ones do not count", () => {
  assert.deepEqual(enforce({ a: [50, stalledMs], b: [50, 1e9], closed: [50, 1e9] }), []);
});

Deno.test("above the limit, the stream that has waited longest ends", () => {
  assert.deepEqual(
    enforce({ reading: [80, 0], newer: [20, stalledMs], older: [1, stalledMs + 1] }),
    ["end older", "reset older"],
  );
});

Deno.test("a stream that is read ends only if it exceeds the limit alone", () => {
  assert.deepEqual(
    enforce({ a: [100, stalledMs - 1], b: [100, 0], large: [101, 0] }),
    ["end large", "reset large"],
  );
});
