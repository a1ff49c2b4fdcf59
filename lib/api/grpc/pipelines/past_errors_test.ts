import assert from "node:assert/strict";
import type { DeadLetterConfig } from "../../../model/pipeline/mod.ts";
import { type ErrorEffects, isErrorPast } from "./past_errors.ts";

const NONE: ErrorEffects = {
  errorAt: 100,
  isBlocked: false,
  storedDeadLetters: 0,
  deadRecords: 0,
  waitingSince: undefined,
};

function isPast(effects: Partial<ErrorEffects>, deadLetter?: DeadLetterConfig): boolean {
  return isErrorPast({ deadLetter }, { ...NONE, ...effects });
}

Deno.test("an error is past once only younger records wait", () => {
  assert.equal(isPast({}), true);
  assert.equal(isPast({ waitingSince: 101 }), true);
  assert.equal(isPast({ waitingSince: 100 }), false);
  assert.equal(isPast({ isBlocked: true }), false);
});

Deno.test("an error is not past while dead letters are stored, or after they went to a sink", () => {
  const sink = { serviceName: "rejected", endpoint: undefined, keep: false };
  const retry = { maxRetries: 0, initialBackoff: 1, maxBackoff: 1 };
  assert.equal(isPast({ storedDeadLetters: 1, deadRecords: 1 }), false);
  assert.equal(isPast({ deadRecords: 1 }), true);
  assert.equal(isPast({ deadRecords: 1 }, { ...sink, ...retry }), false);
});
