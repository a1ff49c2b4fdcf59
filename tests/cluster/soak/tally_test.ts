import assert from "node:assert/strict";
import { Tally } from "./tally.ts";

Deno.test("a repeat does not make up for a missing record", () => {
  const tally = new Tally();
  const [first = "", second = "", third = ""] = tally.create("billing", 3);
  for (const id of [first, second, second]) tally.receive("billing", id);
  assert.deepEqual(tally.count(), { sent: 3, missing: [third], repeated: [second], misrouted: [] });
  assert.equal(tally.haveArrived([first, second]), true);
  assert.equal(tally.haveArrived([first, third]), false);
});

Deno.test("a record at another target is misrouted and missing", () => {
  const tally = new Tally();
  const [id = ""] = tally.create("billing", 1);
  tally.receive("mailer", id);
  tally.receive("mailer", "unknown");
  const misrouted = [`${id} at mailer`, "unknown at mailer"];
  assert.deepEqual(tally.count(), { sent: 1, missing: [id], repeated: [], misrouted });
});
