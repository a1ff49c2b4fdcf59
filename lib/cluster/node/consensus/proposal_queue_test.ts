import assert from "node:assert/strict";
import type { NodeLimits } from "../../../base/mod.ts";
import type { Entry } from "../../raft/mod.ts";
import {
  type ApplyResult,
  decodeCommand,
  encodeCommand,
  ReplicatedState,
} from "../../state/mod.ts";
import { settled, VirtualTime } from "../../../../tests/support/virtual_time.ts";
import type { Span } from "../../../base/telemetry/mod.ts";
import type { Proposed } from "./raft_driver.ts";
import { following, leading, limits, Outcome, spec } from "../fixtures_test.ts";
import { ProposalQueue, type ProposalResult } from "./proposal_queue.ts";

/** Appends proposals to a list while `isLeader` is true. */
class FakeDriver {
  isLeader = true;
  term = 1;
  isWriting = false;
  readonly log: Entry[] = [];
  readonly groups: number[] = [];

  propose(commands: readonly Uint8Array[]): Proposed | undefined {
    this.groups.push(commands.length);
    if (!this.isLeader) return undefined;
    const first = this.log.length + 1;
    for (const data of commands) {
      this.log.push({ index: this.log.length + 1, term: this.term, kind: "command", data });
    }
    return { first, term: this.term };
  }
}

function setup(overrides: Partial<NodeLimits> = {}) {
  const driver = new FakeDriver();
  const time = new VirtualTime();
  const queue = new ProposalQueue(driver, time, limits(overrides));
  const state = new ReplicatedState();
  const submit = (id: string) => new Outcome(queue.submit(register(id)));
  const apply = (entry: Entry): ApplyResult => {
    const applied = state.apply(decodeCommand(entry.data), entry.index);
    queue.onApplied(entry, applied);
    return applied;
  };
  return { driver, time, queue, submit, apply };
}

function register(id: string): Uint8Array {
  return encodeCommand({ at: 0, command: { type: "register", service: spec(id) } });
}

function codes(outcomes: readonly Outcome<ProposalResult>[]): (string | undefined)[] {
  return outcomes.map(({ state, code }) => code ?? state);
}

Deno.test("a proposal resolves with its outcome when its entry is applied", async () => {
  const { driver, submit, apply } = setup();
  const outcome = submit("a");
  await settled();
  assert.equal(driver.log.length, 1);
  assert.equal(outcome.state, "pending");
  const { outcome: expected } = apply(driver.log[0]!);
  await settled();
  assert.deepEqual(outcome.value, { outcome: expected, revision: 1 });
});

Deno.test("proposals of one event-loop turn form one group, timestamped when appended", async () => {
  const { driver, time, submit } = setup();
  for (const id of ["a", "b", "c"]) submit(id);
  await settled();
  assert.deepEqual(driver.groups, [3]);
  assert.deepEqual(
    driver.log.map(({ data }) => decodeCommand(data).at),
    Array(3).fill(time.wall()),
  );
});

Deno.test("proposals are queued during a log write and appended after it", async () => {
  const { driver, queue, submit, apply } = setup();
  driver.isWriting = true;
  const outcomes = ["a", "b"].map(submit);
  await settled();
  assert.deepEqual(driver.groups, []);
  driver.isWriting = false;
  queue.flush();
  assert.deepEqual(driver.groups, [2]);
  for (const entry of driver.log) apply(entry);
  await settled();
  assert.deepEqual(outcomes.map(({ value }) => value?.revision), [1, 2]);
});

Deno.test("groups are limited by number of entries; the rest waits for the next write", async () => {
  const { driver, queue, submit } = setup({ groupEntries: 3 });
  for (let i = 0; i < 7; i++) submit(`s${i}`);
  await settled();
  queue.flush();
  queue.flush();
  queue.flush();
  assert.deepEqual(driver.groups, [3, 3, 1]);
});

Deno.test("groups are limited by bytes, but contain at least one proposal", async () => {
  const one = register("a").length;
  const { driver, queue, submit } = setup({ groupBytes: 2 * one });
  for (const id of ["a", "b", "c"]) submit(id);
  await settled();
  queue.flush();
  assert.deepEqual(driver.groups, [2, 1]);
  const tight = setup({ groupBytes: one - 1 });
  tight.submit("a");
  tight.submit("b");
  await settled();
  assert.deepEqual(tight.driver.groups, [1]);
});

Deno.test("proposals beyond the pending limit are rejected until one completes", async () => {
  const { driver, queue, submit, apply } = setup({ pendingProposals: 2 });
  const outcomes = ["a", "b", "c"].map(submit);
  await settled();
  assert.deepEqual(codes(outcomes), ["pending", "pending", "resource_exhausted"]);
  apply(driver.log[0]!);
  const next = submit("d");
  await settled();
  assert.equal(next.state, "pending");
  assert.equal(queue.size, 2);
});

Deno.test("proposals beyond the pending bytes are rejected, and every kind of result frees bytes", async () => {
  const one = register("a").length;
  const { driver, queue, submit, apply } = setup({ pendingProposalBytes: 2 * one });
  const fill = () => ["a", "b", "c"].map(submit);
  const applied = fill();
  await settled();
  assert.deepEqual(codes(applied), ["pending", "pending", "resource_exhausted"]);
  for (const entry of [...driver.log]) apply(entry);
  driver.isLeader = false;
  const refused = fill();
  await settled();
  assert.deepEqual(codes(refused), ["unavailable", "unavailable", "resource_exhausted"]);
  driver.isLeader = true;
  const lost = fill();
  await settled();
  queue.onStatusChange(following(2));
  await settled();
  assert.deepEqual(codes(lost), ["outcome_unknown", "outcome_unknown", "resource_exhausted"]);
  assert.deepEqual(codes(fill().slice(0, 2)), ["pending", "pending"]);
  assert.equal(queue.size, 2);
});

Deno.test("a follower rejects proposals as unavailable", async () => {
  const { driver, submit } = setup();
  driver.isLeader = false;
  const outcome = submit("a");
  await settled();
  assert.equal(outcome.code, "unavailable");
});

Deno.test("if a group is rejected, the queued proposals are rejected too", async () => {
  const { driver, submit } = setup({ groupEntries: 2 });
  driver.isLeader = false;
  const outcomes = ["a", "b", "c", "d", "e"].map(submit);
  await settled();
  assert.deepEqual(codes(outcomes), Array(5).fill("unavailable"));
});

Deno.test("after a loss of leadership, appended proposals have an unknown outcome and queued ones are unavailable", async () => {
  const { driver, queue, submit, apply } = setup();
  const inLog = submit("a");
  await settled();
  driver.isWriting = true;
  const waiting = submit("b");
  queue.onStatusChange(leading(1));
  await settled();
  assert.deepEqual(codes([inLog, waiting]), ["pending", "pending"]);
  queue.onStatusChange(following(undefined));
  await settled();
  assert.deepEqual(codes([inLog, waiting]), ["outcome_unknown", "unavailable"]);
  apply(driver.log[0]!);
  assert.equal(queue.size, 0);
});

Deno.test("a proposal is unavailable if another leader's entry replaces it", async () => {
  const { driver, queue, submit } = setup();
  const outcome = submit("a");
  await settled();
  const replaced = { ...driver.log[0]!, term: 2 };
  queue.onApplied(replaced, new ReplicatedState().apply(decodeCommand(replaced.data), 1));
  await settled();
  assert.equal(outcome.code, "unavailable");
  const again = submit("b");
  await settled();
  queue.onApplied({ ...driver.log[1]!, kind: "noop", term: 2 }, undefined);
  await settled();
  assert.equal(again.code, "unavailable");
});

Deno.test("entries without a proposal are ignored", () => {
  const { driver, queue } = setup();
  driver.propose([register("a")]);
  queue.onApplied(driver.log[0]!, undefined);
  assert.equal(queue.size, 0);
});

Deno.test("a refusal by the state machine is a result, not a failure", async () => {
  const { driver, queue, apply } = setup();
  const command = { type: "deregister", serviceId: "missing", registrationId: "" } as const;
  const outcome = new Outcome(queue.submit(encodeCommand({ at: 0, command })));
  await settled();
  apply(driver.log[0]!);
  await settled();
  assert.equal(outcome.value?.outcome.ok, false);
});

/** Records when its child spans start and end. */
class RecordingSpan implements Span {
  readonly traceparent = "";

  constructor(private readonly name: string, private readonly events: string[]) {}

  child(name: string): Span {
    this.events.push(`${name} starts`);
    return new RecordingSpan(name, this.events);
  }

  set(): void {}

  end(failure?: string): void {
    this.events.push(`${this.name} ${failure ?? "ends"}`);
  }
}

Deno.test("a traced proposal has a commit span and an apply span, or fails with the loss of leadership", async () => {
  const { driver, queue, apply } = setup();
  const events: string[] = [];
  const submit = (id: string) =>
    new Outcome(queue.submit(register(id), new RecordingSpan("call", events)));
  submit("a");
  submit("b");
  queue.submit(register("c")).catch(() => {}); // Not traced.
  await settled();
  assert.deepEqual(events.splice(0), ["commit starts", "commit starts"]);
  queue.onCommitted(driver.log.slice(0, 1));
  apply(driver.log[0]!);
  assert.deepEqual(events.splice(0), ["commit ends", "apply starts", "apply ends"]);
  queue.onStatusChange(following(2, 2));
  assert.deepEqual(events, ["commit leadership was lost"]);
});
