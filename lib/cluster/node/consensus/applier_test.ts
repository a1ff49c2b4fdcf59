import assert from "node:assert/strict";
import { FatalError } from "../../../base/mod.ts";
import type { Entry } from "../../raft/mod.ts";
import { encodeCommand, ReplicatedState } from "../../state/mod.ts";
import { spec } from "../fixtures_test.ts";
import { Applier } from "./applier.ts";

function register(index: number): Entry {
  const data = encodeCommand({ at: 1, command: { type: "register", service: spec(`s${index}`) } });
  return { index, term: 2, kind: "command", data };
}

function noop(index: number): Entry {
  return { index, term: 2, kind: "noop", data: new Uint8Array() };
}

function setup(): Applier {
  return new Applier(new ReplicatedState(), { index: 0, term: 0 });
}

Deno.test("entries are applied in order, and listeners see the state at each revision", () => {
  const applier = setup();
  const seen: string[] = [];
  applier.onApplied(({ index }, result) => {
    const kind = result?.event?.kind;
    seen.push(`${index} ${applier.index} ${kind} ${applier.state.services.size}`);
  });
  applier.apply([noop(1), register(2), register(3)]);
  assert.deepEqual(seen, ["1 1 undefined 0", "2 2 added 1", "3 3 added 2"]);
  assert.deepEqual(applier.position, { index: 3, term: 2 });
});

Deno.test("a callback runs once its index is applied, or immediately if it already is", () => {
  const applier = setup();
  const calls: string[] = [];
  applier.whenApplied(0, () => calls.push("zero"));
  applier.whenApplied(3, () => calls.push("three"));
  applier.whenApplied(2, () => calls.push("two"));
  assert.deepEqual(calls, ["zero"]);
  applier.apply([noop(1), noop(2)]);
  assert.deepEqual(calls, ["zero", "two"]);
  applier.apply([noop(3)]);
  applier.apply([noop(4)]);
  assert.deepEqual(calls, ["zero", "two", "three"]);
});

Deno.test("replacing the state runs the callbacks that wait for earlier indexes", () => {
  const applier = setup();
  const calls: string[] = [];
  applier.whenApplied(7, () => calls.push("seven"));
  applier.whenApplied(11, () => calls.push("eleven"));
  const state = new ReplicatedState();
  applier.replace(state, { index: 10, term: 3 });
  assert.deepEqual(calls, ["seven"]);
  assert.equal(applier.state, state);
  assert.deepEqual(applier.position, { index: 10, term: 3 });
});

Deno.test("an unreadable entry throws a FatalError, and later entries are not applied", () => {
  const applier = setup();
  const unreadable: Entry = { ...noop(2), kind: "command", data: new Uint8Array([77]) };
  const seen: number[] = [];
  applier.onApplied(({ index }) => seen.push(index));
  assert.throws(() => applier.apply([noop(1), unreadable, noop(3)]), FatalError);
  assert.deepEqual(seen, [1]);
});
