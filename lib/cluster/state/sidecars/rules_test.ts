import assert from "node:assert/strict";
import * as fc from "fast-check";
import type { PipelineSpec } from "../../../model/pipeline/mod.ts";
import { assertProperty, sidecarHistory } from "../arbitraries_test.ts";
import { decodeCommand, encodeCommand } from "../command_codec.ts";
import { Replica, restore } from "../fixtures_test.ts";
import { fingerprint } from "../snapshot/fingerprint.ts";
import { ReplicatedState } from "../state.ts";
import { planAssignments } from "./assignment_planner.ts";
import { SidecarReplica, sidecarSpec } from "./fixtures_test.ts";
import {
  getAssignments,
  getPendingAssignments,
  isHostedBySidecar,
  listRejections,
} from "./queries.ts";

function storedAssignments(state: ReplicatedState) {
  return [...state.sidecars.values()].flatMap(({ sidecarId }) =>
    getAssignments(state, sidecarId).map(({ pipelineId, stageIds, targets }) => ({
      sidecarId,
      pipelineId,
      stageIds,
      targets,
    }))
  );
}

function plannedAssignments(state: ReplicatedState) {
  const pipelines = [...state.pipelines.values()].map(({ spec }) => spec);
  return planAssignments(pipelines.filter(({ enabled }) => enabled), [...state.sidecars.values()]);
}

Deno.test("after every command the assignments are as planned from scratch", async () => {
  let count = 0;
  await assertProperty(
    fc.property(sidecarHistory, (commands) => {
      const replica = new Replica();
      for (const command of commands) {
        replica.apply(command);
        const stored = storedAssignments(replica.state);
        count += stored.length;
        assert.deepEqual(stored, plannedAssignments(replica.state));
      }
    }),
    200,
  );
  assert.ok(count > 100, `only ${count} assignments were compared`);
});

Deno.test("replicas and restored snapshots have the same sidecars and assignments", async () => {
  await assertProperty(fc.property(sidecarHistory, (commands) => {
    const one = new Replica();
    const other = new ReplicatedState();
    for (const [i, command] of commands.entries()) {
      one.apply(command);
      other.apply(decodeCommand(encodeCommand({ at: one.now, command })), i + 1);
    }
    assert.equal(fingerprint(other), fingerprint(one.state));
    const restored = restore(one.state, 100);
    assert.equal(fingerprint(restored), fingerprint(one.state));
    assert.deepEqual(storedAssignments(restored), storedAssignments(one.state));
  }));
});

Deno.test("a restored state updates assignments like the original", () => {
  const replica = new SidecarReplica();
  replica.report("a", { appliedVersions: new Map([["etl", replica.versionOf("a")]]) });
  replica.report("b", {
    rejections: new Map([["etl", "too old"]]),
    unhealthyServices: new Set(["mid"]),
  });
  const restored = restore(replica.state, 7);
  assert.equal(fingerprint(restored), fingerprint(replica.state));
  assert.deepEqual(getAssignments(restored, "a"), getAssignments(replica.state, "a"));
  const command = { type: "register_sidecar", sidecar: sidecarSpec("c", ["mid"]) } as const;
  replica.apply(command);
  const { sidecarChanges } = restored.apply({ at: replica.now, command }, replica.index);
  const changes = sidecarChanges?.assignments.map(({ kind, sidecarId }) => [kind, sidecarId]);
  assert.deepEqual(changes?.sort(), [
    ["assigned", "c"],
    ["updated", "a"],
    ["updated", "b"],
  ]);
  assert.equal(fingerprint(restored), fingerprint(replica.state));
});

Deno.test("registering again with another endpoint updates the senders", () => {
  const replica = new SidecarReplica();
  const [registrationId, version] = [replica.registrationOf("b"), replica.versionOf("a")];
  assert.equal(replica.midEndpoint, "b:7000");
  replica.apply({
    type: "register_sidecar",
    sidecar: { ...sidecarSpec("b", ["mid"]), endpoint: "elsewhere:1" },
  });
  assert.equal(replica.midEndpoint, "elsewhere:1");
  assert.ok(replica.versionOf("a") > version);
  for (const type of ["expire_sidecar_lease", "renew_sidecar_lease", "remove_sidecar"] as const) {
    replica.apply({ type, sidecarId: "b", registrationId });
  }
  assert.equal(replica.state.sidecars.get("b")?.leaseExpired, false);
});

Deno.test("a sidecar with an expired lease gets nothing until the lease is renewed", () => {
  const replica = new SidecarReplica();
  replica.changeLease("remove_sidecar", "b");
  assert.equal(replica.midEndpoint, "b:7000");
  replica.changeLease("expire_sidecar_lease", "b");
  assert.equal(replica.midEndpoint, undefined);
  replica.changeLease("renew_sidecar_lease", "b");
  assert.equal(replica.midEndpoint, "b:7000");
  replica.changeLease("expire_sidecar_lease", "b");
  replica.changeLease("remove_sidecar", "b");
  assert.equal(replica.state.sidecars.get("b"), undefined);
  assert.equal(replica.midEndpoint, undefined);
});

Deno.test("a draining sidecar gets nothing, keeps its assignment, and is removed at the end", () => {
  const replica = new SidecarReplica();
  const drain = { type: "deregister_sidecar", sidecarId: "b", drain: true } as const;
  assert.deepEqual(replica.apply(drain).outcome, { ok: true, result: { changed: true } });
  assert.deepEqual(replica.apply(drain).outcome, { ok: true, result: { changed: false } });
  assert.equal(replica.midEndpoint, undefined);
  assert.equal(getAssignments(replica.state, "b")[0]?.targets[1]?.type, "local");
  replica.changeLease("remove_sidecar", "b");
  assert.equal(replica.state.sidecars.get("b"), undefined);
  const { outcome } = replica.apply(drain);
  assert.equal(!outcome.ok && outcome.code, "not_found");
});

Deno.test("an assignment is pending until the sidecar reports its version", () => {
  const replica = new SidecarReplica();
  const none = new Map<string, number>();
  const pending = getPendingAssignments(replica.state, "a", none);
  assert.deepEqual(pending.assign.map(({ pipelineId }) => pipelineId), ["etl"]);
  const applied = new Map([["etl", replica.versionOf("a")]]);
  const nothing = { assign: [], revoke: [] };
  assert.deepEqual(getPendingAssignments(replica.state, "a", applied), nothing);
  replica.report("a", { appliedVersions: applied });
  replica.registerSidecar("c", ["out", "sink"]);
  assert.equal(getPendingAssignments(replica.state, "a", applied).assign.length, 1);
  replica.setEnabled(false);
  const revoked = { assign: [], revoke: ["etl"] };
  assert.deepEqual(getPendingAssignments(replica.state, "a", applied), revoked);
  assert.deepEqual(getPendingAssignments(replica.state, "a", none), nothing);
});

Deno.test("without reported versions, a revocation is pending until it was sent", () => {
  const replica = new SidecarReplica();
  const pendingRevocations = () => getPendingAssignments(replica.state, "a", new Map()).revoke;
  replica.setEnabled(false);
  assert.deepEqual(pendingRevocations(), ["etl"]);
  replica.report("a", { sentRevocations: new Set(["etl"]) });
  assert.deepEqual(pendingRevocations(), []);
  replica.setEnabled(true);
  replica.setEnabled(false);
  assert.deepEqual(pendingRevocations(), ["etl"]);
});

Deno.test("a rejection is listed until the sidecar runs the assigned version", () => {
  const replica = new SidecarReplica();
  const version = replica.versionOf("b");
  replica.report("b", { rejections: new Map([["etl", "no memory"], ["other", "?"]]) });
  const rejection = { sidecarId: "b", version, reason: "no memory", at: replica.now };
  assert.deepEqual(listRejections(replica.state, "etl"), [rejection]);
  assert.deepEqual(
    replica.report("b", { rejections: new Map([["etl", "no memory"]]) }).outcome,
    { ok: true, result: { changed: false } },
  );
  replica.report("b", { appliedVersions: new Map() });
  assert.deepEqual(listRejections(replica.state, "etl"), [rejection]);
  replica.report("b", { appliedVersions: new Map([["etl", version]]) });
  assert.deepEqual(listRejections(replica.state, "etl"), []);
});

Deno.test("changing how a pipeline processes records creates a new version, renaming does not", () => {
  const replica = new SidecarReplica();
  const spec = () => replica.state.pipelines.get("etl")!.spec;
  const assignment = () => getAssignments(replica.state, "b")[0]!;
  const createsVersion = (change: Partial<PipelineSpec>) => {
    const before = assignment();
    const update = { type: "update_pipeline", expectedVersion: 0n } as const;
    replica.apply({ ...update, spec: { ...spec(), ...change } });
    const { version, targets } = assignment();
    assert.deepEqual(targets, before.targets);
    return version > before.version;
  };
  const [first, ...rest] = spec().stages;
  const changedStages = () => [{ ...first!, config: new Map([["keep", "2"]]) }, ...rest];
  const edge = { fromStage: "in", toStage: "mid" };
  assert.ok(createsVersion({ stages: changedStages() }));
  assert.ok(!createsVersion({ stages: changedStages() }));
  assert.ok(createsVersion({ edges: [{ ...edge, condition: { type: "always" } }] }));
  assert.ok(createsVersion({ edges: [{ ...edge, condition: undefined }] }));
  const metadata = new Map([["a", "b"]]);
  assert.ok(!createsVersion({ name: "Another", description: "?", metadata }));
});

Deno.test("a stage is hosted while a reachable sidecar has its service", () => {
  const replica = new SidecarReplica();
  const hosted = () =>
    replica.state.pipelines.get("etl")!.spec.stages
      .filter((stage) => isHostedBySidecar(replica.state, stage)).map(({ id }) => id);
  assert.deepEqual(hosted(), ["in", "mid"]);
  replica.changeLease("expire_sidecar_lease", "a");
  assert.deepEqual(hosted(), ["mid"]);
  replica.apply({ type: "deregister_sidecar", sidecarId: "b", drain: true });
  assert.deepEqual(hosted(), []);
});
