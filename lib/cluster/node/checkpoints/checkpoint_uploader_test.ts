import assert from "node:assert/strict";
import { CHECKPOINT_LIMITS, concatBytes, ConveyorError, WAIT_LIMITS } from "../../../base/mod.ts";
import { settled, VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { type Command, getCheckpoint, type SaveCheckpoint } from "../../state/mod.ts";
import type { CallOptions, Committed, NewCheckpoint } from "../api.ts";
import { CheckpointUploader } from "./checkpoint_uploader.ts";
import { fails, Outcome, Replica } from "../fixtures_test.ts";

const ENTRY_BYTES = 80;
const PART = ENTRY_BYTES / 2;
const INLINE = ENTRY_BYTES / 8;

/** Data in which all parts differ. */
function bytes(length: number): Uint8Array {
  if (length > 1_000_000) return new Uint8Array(length);
  return Uint8Array.from({ length }, (_, i) => (i * 31 + Math.floor(i / PART)) % 251);
}

/** Applies proposals to a state; a test can delay them or replace their results. */
class Cluster {
  readonly time = new VirtualTime();
  readonly replica = new Replica();
  readonly commands: Command[] = [];
  /** Called before a command is applied. An error rejects the proposal. */
  before: (command: Command) => Promise<void> | void = () => {};
  /** Called after a command is applied. An error hides its outcome. */
  after: (command: Command) => void = () => {};
  readonly uploads: CheckpointUploader;

  constructor(entryBytes = ENTRY_BYTES) {
    this.uploads = new CheckpointUploader({
      plane: { propose: (command, options) => this.#propose(command, options) },
      clock: this.time,
      timers: this.time,
      idPrefix: "n",
      entryBytes,
    });
  }

  async #propose<C extends Command>(command: C, options?: CallOptions): Promise<Committed<C>> {
    this.commands.push(command);
    if (options?.signal?.aborted) {
      throw new ConveyorError("cancelled", "call cancelled by the client");
    }
    await this.before(command);
    const { outcome } = this.replica.apply(command);
    this.after(command);
    if (!outcome.ok) throw new ConveyorError(outcome.code, outcome.message);
    return { result: outcome.result as Committed<C>["result"], revision: this.replica.index };
  }

  save(length: number, options: CallOptions = {}, serviceId = "s"): Outcome<unknown> {
    return new Outcome(this.upload(length, options, serviceId));
  }

  upload(
    length: number,
    options: CallOptions = {},
    serviceId = "s",
  ): Promise<Committed<SaveCheckpoint>> {
    const checkpoint: NewCheckpoint = {
      serviceId,
      checkpointId: "c",
      sourceOffsets: new Map(),
      data: bytes(length),
    };
    return this.uploads.save(checkpoint, options);
  }

  types(): string[] {
    return this.commands.map(({ type }) => type);
  }

  saved(serviceId = "s"): Uint8Array | undefined {
    const found = getCheckpoint(this.replica.state, serviceId);
    return found === undefined ? undefined : concatBytes(found.data);
  }

  get stagedUploads(): number {
    return this.replica.state.freeze().checkpoints.uploads.length;
  }
}

Deno.test("a small checkpoint is saved with one entry", async () => {
  for (const length of [0, 1, INLINE]) {
    const cluster = new Cluster();
    await cluster.upload(length);
    assert.deepEqual(cluster.types(), ["save_checkpoint"]);
    assert.deepEqual(cluster.saved(), bytes(length));
  }
});

Deno.test("a large checkpoint is staged in parts and published by the last entry", async () => {
  for (const length of [INLINE + 1, PART, PART + 1, 3 * PART - 1, 3 * PART, 10 * PART + 1]) {
    const cluster = new Cluster();
    cluster.before = () => void assert.equal(cluster.saved(), undefined);
    await cluster.upload(length);
    const parts = Math.ceil(length / PART);
    const expected = Array.from({ length: parts }, () => "stage_checkpoint");
    assert.deepEqual(cluster.types(), [...expected, "save_checkpoint"]);
    assert.deepEqual(cluster.saved(), bytes(length));
    assert.equal(cluster.stagedUploads, 0);
  }
});

Deno.test("concurrent uploads have different ids", async () => {
  const cluster = new Cluster();
  await Promise.all([cluster.upload(100, {}, "a"), cluster.upload(300, {}, "b")]);
  assert.deepEqual([cluster.saved("a"), cluster.saved("b")], [bytes(100), bytes(300)]);
});

Deno.test("a part with an unknown outcome is staged again", async () => {
  const cluster = new Cluster();
  let calls = 0;
  const failSometimes = (code: "unavailable" | "outcome_unknown") => {
    if (++calls % 3 === 0) throw new ConveyorError(code, "lost");
  };
  const isStaging = (command: Command) => command.type === "stage_checkpoint";
  cluster.before = (command) => void (isStaging(command) && failSometimes("unavailable"));
  cluster.after = (command) => void (isStaging(command) && failSometimes("outcome_unknown"));
  const outcome = cluster.save(6 * PART);
  await cluster.time.until(() => outcome.state !== "pending");
  assert.equal(outcome.state, "resolved");
  assert.deepEqual(cluster.saved(), bytes(6 * PART));
  assert.ok(cluster.commands.length > 9, cluster.types().join());
});

Deno.test("nothing is saved if the parts cannot be staged in time", async () => {
  const cluster = new Cluster();
  cluster.before = (command) => {
    if (command.type !== "stage_checkpoint" || command.part < 2) return;
    throw new ConveyorError("outcome_unknown", "lost");
  };
  const outcome = cluster.save(6 * PART);
  await cluster.time.until(() => outcome.state !== "pending", 2 * WAIT_LIMITS.requestMs);
  assert.ok(cluster.time.monotonic() >= WAIT_LIMITS.requestMs);
  assert.equal(outcome.code, "unavailable");
  assert.equal(cluster.saved(), undefined);
  assert.equal(cluster.stagedUploads, 0);
});

Deno.test("the outcome is unknown if that of the last entry is unknown", async () => {
  const cluster = new Cluster();
  cluster.after = (command) => {
    if (command.type === "save_checkpoint") throw new ConveyorError("outcome_unknown", "lost");
  };
  await assert.rejects(cluster.upload(6 * PART), fails("outcome_unknown"));
  assert.deepEqual(cluster.saved(), bytes(6 * PART));
});

Deno.test("an upload that exceeds the total capacity fails with its first part", async () => {
  const cluster = new Cluster();
  const staged = CHECKPOINT_LIMITS.totalBytes - 100;
  const data = new Uint8Array();
  cluster.replica.apply({ type: "stage_checkpoint", uploadId: "x", bytes: staged, part: 0, data });
  await assert.rejects(cluster.upload(101), fails("resource_exhausted"));
  assert.deepEqual(cluster.types(), ["stage_checkpoint", "drop_upload"]);
});

Deno.test("a cancelled upload is dropped", async () => {
  const cluster = new Cluster();
  const controller = new AbortController();
  cluster.before = (command) => {
    if (command.type === "stage_checkpoint" && command.part === 3) controller.abort();
  };
  await assert.rejects(cluster.upload(9 * PART, controller), fails("cancelled"));
  await settled();
  assert.equal(cluster.saved(), undefined);
  assert.equal(cluster.stagedUploads, 0);
  assert.ok(cluster.commands.length < 9, cluster.types().join());
});

Deno.test("uploads beyond the concurrency limit wait for a free slot", async () => {
  const cluster = new Cluster();
  let open = () => {};
  const gate = new Promise<void>((resolve) => open = resolve);
  cluster.before = () => gate;
  const outcomes = Array.from({ length: 5 }, (_, i) => cluster.save(PART, {}, `s${i}`));
  const controller = new AbortController();
  const cancelled = cluster.save(PART, controller, "cancelled");
  await settled();
  assert.equal(cluster.commands.length, CHECKPOINT_LIMITS.uploads);
  controller.abort();
  await settled();
  assert.equal(cancelled.code, "cancelled");
  open();
  await cluster.time.until(() => outcomes.every(({ state }) => state !== "pending"));
  assert.deepEqual(outcomes.map(({ state }) => state), Array(5).fill("resolved"));
  assert.equal(cluster.saved("cancelled"), undefined);
  assert.deepEqual(
    await cluster.upload(PART, {}, "later").then(() => cluster.saved("later")),
    bytes(PART),
  );
});

Deno.test("an upload that gets no slot in time is unavailable", async () => {
  const cluster = new Cluster();
  cluster.before = () => new Promise(() => {});
  const outcomes = Array.from({ length: CHECKPOINT_LIMITS.uploads + 1 }, () => cluster.save(PART));
  await cluster.time.advance(WAIT_LIMITS.requestMs);
  assert.equal(outcomes.at(-1)?.code, "unavailable");
});

Deno.test("the bytes of concurrent uploads are limited, but a single upload is always accepted", async () => {
  const cluster = new Cluster(1_000_000);
  cluster.before = () => new Promise(() => {});
  const { uploadBytes } = CHECKPOINT_LIMITS;
  const only = cluster.save(uploadBytes + 1);
  await settled();
  assert.equal(only.state, "pending");
  await assert.rejects(cluster.upload(200_000), fails("resource_exhausted"));

  const other = new Cluster(1_000_000);
  other.before = () => new Promise(() => {});
  const first = other.save(uploadBytes - 200_000);
  const fits = other.save(200_000);
  await settled();
  assert.deepEqual([first.state, fits.state], ["pending", "pending"]);
  await assert.rejects(other.upload(200_000), fails("resource_exhausted"));
});
