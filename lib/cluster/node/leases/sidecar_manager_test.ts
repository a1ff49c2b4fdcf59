import assert from "node:assert/strict";
import { SIDECAR_LIMITS, toLeaseTtl } from "../../../base/mod.ts";
import type { Command, Sidecar } from "../../state/mod.ts";
import { VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { SidecarReplica } from "../../state/sidecars/fixtures_test.ts";
import type { SidecarHeartbeatResult } from "../api.ts";
import { SidecarManager } from "./sidecar_manager.ts";

const SECOND = 1_000;
const HOUR = 3_600 * SECOND;
/** The heartbeat interval of all sidecars. */
const INTERVAL = 10 * SECOND;
const TTL = toLeaseTtl(INTERVAL);
/** Leases are checked every 250 ms, in buckets of 250 ms. */
const SLACK = 750;

/** A leader whose state has the pipeline `etl` (in, mid, out) and the sidecars `a` (in) and `b` (mid). */
class Leader {
  readonly time = new VirtualTime();
  readonly replica = new SidecarReplica();
  manager = this.#newManager();

  #newManager(): SidecarManager {
    const now = () => this.time.monotonic();
    const manager = new SidecarManager({
      applier: this.replica,
      clock: this.time,
      timers: this.time,
      propose: (command) => Promise.resolve(this.apply(command)),
      confirmLeadership: () => Promise.resolve(),
      time: { elapsed: now, maxElapsed: now },
    });
    manager.start();
    return manager;
  }

  /** Another node becomes the leader. */
  replace(): void {
    this.manager.stop();
    this.manager = this.#newManager();
  }

  apply(command: Command): void {
    const { replica: { state, now } } = this;
    const { sidecarChanges } = state.apply({ at: now, command }, ++this.replica.index);
    if (sidecarChanges !== undefined) this.manager.onChange(sidecarChanges);
  }

  /** Advances time while `a` sends heartbeats. */
  async advance(span: number): Promise<void> {
    for (let left = span; left > 0; left -= INTERVAL) {
      await this.heartbeat("a");
      await this.time.advance(Math.min(left, INTERVAL));
    }
  }

  async heartbeat(
    sidecarId: string,
    applied: Record<string, number> = {},
  ): Promise<SidecarHeartbeatResult> {
    const appliedVersions = new Map(Object.entries(applied));
    const rest = {
      health: new Map<string, boolean>(),
      rejectionReasons: new Map<string, string>(),
    };
    const result = await this.manager.heartbeat({ sidecarId, appliedVersions, ...rest });
    assert.ok(result !== undefined);
    return result;
  }

  sidecar(id: string): Sidecar | undefined {
    return this.replica.state.sidecars.get(id);
  }

  /** The time of each heartbeat, in seconds, whose result has an assignment. */
  async assignedAt(sidecarId: string, heartbeats: number): Promise<number[]> {
    const times: number[] = [];
    const start = this.time.monotonic();
    for (let i = 0; i < heartbeats; i++) {
      const { assign } = await this.heartbeat(sidecarId);
      if (assign.length > 0) times.push((this.time.monotonic() - start) / SECOND);
      await this.advance(INTERVAL);
    }
    return times;
  }
}

Deno.test("a sidecar that never confirms assignments is revived by a heartbeat within an hour", async () => {
  const leader = new Leader();
  // A batch delays the heartbeats by 85 s.
  await leader.heartbeat("b");
  await leader.advance(85 * SECOND);
  assert.equal(leader.sidecar("b")?.leaseExpired, true);
  assert.equal(leader.replica.midEndpoint, undefined);
  assert.equal((await leader.heartbeat("b")).acknowledged, true);
  assert.equal(leader.replica.midEndpoint, "b:7000");

  await leader.advance(TTL + HOUR - SLACK);
  assert.equal((await leader.heartbeat("b")).acknowledged, true);
  assert.equal(leader.sidecar("b")?.leaseExpired, false);
});

Deno.test("a heartbeat that is more than an hour late is not acknowledged", async () => {
  const leader = new Leader();
  await leader.heartbeat("b");
  await leader.advance(TTL + HOUR + 2 * SLACK);
  assert.equal(leader.sidecar("b"), undefined);
  assert.equal((await leader.heartbeat("b")).acknowledged, false);
});

Deno.test("a new leader keeps an expired registration for another hour", async () => {
  const leader = new Leader();
  await leader.advance(HOUR);
  leader.replace();
  await leader.advance(HOUR - SLACK);
  assert.equal(leader.sidecar("b")?.leaseExpired, true);
  assert.equal((await leader.heartbeat("b")).acknowledged, true);
});

Deno.test("a sidecar that has confirmed an assignment is removed a TTL after its lease has expired", async () => {
  const leader = new Leader();
  await leader.heartbeat("b", { etl: 0 });
  await leader.advance(TTL + SLACK);
  assert.equal(leader.sidecar("b")?.leaseExpired, true);
  await leader.advance(TTL + SLACK);
  assert.equal(leader.sidecar("b"), undefined);
});

Deno.test("an unconfirmed assignment is repeated after pauses that double up to 10 minutes", async () => {
  const leader = new Leader();
  const times = await leader.assignedAt("b", 360);
  assert.deepEqual(times, [0, 20, 60, 140, 300, 620, 1_220, 1_820, 2_420, 3_020]);
  assert.equal(SIDECAR_LIMITS.repeatPauseMaxMs, 600 * SECOND);
  // A changed assignment is sent at once, and the pauses start again.
  leader.apply({ type: "set_pipeline_enabled", pipelineId: "etl", enabled: false });
  assert.deepEqual((await leader.heartbeat("b")).revoke, ["etl"]);
  leader.apply({ type: "set_pipeline_enabled", pipelineId: "etl", enabled: true });
  assert.deepEqual(await leader.assignedAt("b", 10), [0, 20, 60]);
});

Deno.test("a change of stages that a sidecar is not sent is not a change for it", async () => {
  const leader = new Leader();
  assert.equal((await leader.heartbeat("b")).assign.length, 1);
  const version = leader.replica.versionOf("b");
  // `b` follows `a` in the pipeline.
  leader.apply({ type: "deregister_sidecar", sidecarId: "a", drain: false });
  assert.ok(leader.replica.versionOf("b") > version);
  assert.equal((await leader.heartbeat("b")).assign.length, 0);
});

Deno.test("a sidecar that confirms assignments gets the others with every heartbeat", async () => {
  const leader = new Leader();
  for (let i = 0; i < 2 * SIDECAR_LIMITS.promptRepeats; i++) {
    assert.equal((await leader.heartbeat("b", { etl: 0 })).assign.length, 1);
  }
});

Deno.test("a sidecar that stops confirming gets assignments with 10 heartbeats, then more rarely", async () => {
  const leader = new Leader();
  await leader.heartbeat("b", { etl: leader.replica.versionOf("b") });
  const prompt = Array.from({ length: SIDECAR_LIMITS.promptRepeats + 1 }, (_, i) => 10 * i);
  assert.deepEqual(await leader.assignedAt("b", 30), [...prompt, 120, 160, 240]);
  // Once it registers again without confirming, it is treated as a sidecar that never does.
  leader.apply({ type: "register_sidecar", sidecar: leader.sidecar("b")! });
  assert.deepEqual(await leader.assignedAt("b", 10), [0, 20, 60]);
});

Deno.test("of two sidecars with one id, others send to the one that registered last", async () => {
  const leader = new Leader();
  const first = leader.sidecar("b")!;
  leader.apply({ type: "register_sidecar", sidecar: { ...first, endpoint: "other:7000" } });
  assert.equal(leader.replica.midEndpoint, "other:7000");
  // Heartbeats of both have the same id.
  for (let i = 0; i < 10; i++) {
    await leader.advance(INTERVAL / 2);
    assert.equal((await leader.heartbeat("b")).acknowledged, true);
  }
  assert.equal(leader.replica.midEndpoint, "other:7000");
});
