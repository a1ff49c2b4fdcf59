import { encode } from "@msgpack/msgpack";
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { ConveyorError } from "../../base/mod.ts";
import { assertProperty, outcome } from "./arbitraries_test.ts";
import { isOutcomeOf } from "./command.ts";
import { decodeOutcome, encodeOutcome } from "./outcome_codec.ts";

Deno.test("every outcome survives encoding", async () => {
  await assertProperty(fc.property(outcome, (outcome) => {
    assert.deepEqual(decodeOutcome(encodeOutcome(outcome)), outcome);
  }));
});

Deno.test("isOutcomeOf accepts refusals and results of the right kind", () => {
  const registered = decodeOutcome(encode([1, 1, "reg-1", "lease-1", 30_000]));
  const changed = decodeOutcome(encode([1, 2, true]));
  const refused = decodeOutcome(encode([1, 0, "aborted", "no"]));
  const isOutcome = (type: "register" | "remove_expired_service") =>
    [registered, changed, refused].map((outcome) => isOutcomeOf(type, outcome));
  assert.deepEqual(isOutcome("register"), [true, false, true]);
  assert.deepEqual(isOutcome("remove_expired_service"), [false, true, true]);
});

Deno.test("an unknown error code of a newer leader is decoded as internal", () => {
  for (const code of ["from_the_future", "__proto__", "toString"]) {
    const outcome = decodeOutcome(encode([1, 0, code, "why"]));
    assert.deepEqual(outcome, { ok: false, code: "internal", message: "why" });
  }
});

Deno.test("unreadable bytes leave the outcome unknown", () => {
  const bad = [[], [2, 2, true], [1, 3], [1, 2], [1, 1, "reg"], [1, 0, 5, ""], "x", null];
  for (const record of bad) {
    assert.throws(
      () => decodeOutcome(encode(record)),
      (error) => error instanceof ConveyorError && error.code === "outcome_unknown",
    );
  }
});
