import assert from "node:assert/strict";
import { stage } from "../../../../tests/support/dispatch_scenario.ts";
import { RecordList } from "../../../model/record/mod.ts";
import type { StagePlan } from "./protocol.ts";
import { type Answer, findReceipts, makeReceipts } from "./receipt_rules.ts";

const WRITTEN = {};

/** The parts of one source record, each as `ID:CONTENT`. */
function arrive(parts: string, changes: Partial<StagePlan> = {}, isIncomplete = false) {
  const records = parts.split(" ").map((name) => ({ name, index: 0, size: 1 }));
  return {
    plan: stage("out", changes),
    records: RecordList.of(records),
    split: new Set([0]),
    incomplete: new Set(isIncomplete ? [0] : []),
    describePart: ({ name }: { name: string }) => {
      const [id = "", digest = ""] = name.split(":");
      return { id, digest };
    },
  };
}

type Arrivals = ReturnType<typeof arrive>;

function sent(first: Arrivals, answers: (Answer | undefined)[], second: Arrivals): string {
  const found = findReceipts(second, makeReceipts(first, answers, true));
  return [...second.records].filter((_, i) => !found[i]).map(({ name }) => name).join(" ");
}

Deno.test("a written part is known by its content, or by an id that only written parts have", () => {
  const edited = { input: "2", partsVersion: "2" };
  for (
    const [first, second, expected] of [
      [arrive("0:x 1:x 2:y"), arrive("0:x 1:x 2:y"), "2:y"],
      [arrive("0:x 1:y 2:z"), arrive("0:later 1:later 2:later", { input: "2" }), "2:later"],
      [arrive("0:x 1:y 2:z"), arrive("0:z 1:y 2:x", edited), "0:z"],
      [arrive("0:x 1:y 2:z"), arrive("0:u 1:v 2:w", edited), "0:u 1:v 2:w"],
      [arrive(":x :y :z"), arrive(":z :x :y"), ":z"],
      [arrive(":x :y :z"), arrive(":u :v :w"), ":u :v :w"],
    ] as const
  ) assert.equal(sent(first, [WRITTEN, WRITTEN, undefined], second), expected);
});

Deno.test("an id does not stand for a part while another part has failed on the way", () => {
  assert.equal(sent(arrive(":x"), [WRITTEN], arrive(":later")), "");
  assert.equal(sent(arrive(":debit", {}, true), [WRITTEN], arrive(":credit")), ":credit");
  assert.equal(sent(arrive(":debit"), [WRITTEN], arrive(":credit", {}, true)), ":credit");
});

Deno.test("a record that was written whole does not stand for the only part of a later split", () => {
  const whole = { ...arrive(":order"), split: new Set<number>() };
  const edited = { input: "2", partsVersion: "2" };
  assert.equal(sent(whole, [WRITTEN], arrive(":item", edited)), ":item");
  assert.equal(sent(whole, [WRITTEN], { ...whole, plan: stage("out", edited) }), "");
});

Deno.test("a held record counts as written unless its object is lost", () => {
  const parts = arrive("0:x 1:y");
  const answers = [{ hold: { state: "pending" } }, { hold: { state: "lost" } }] as const;
  assert.equal(sent(parts, [...answers], parts), "1:y");
});
