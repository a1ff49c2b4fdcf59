import { Buffer } from "node:buffer";
import assert from "node:assert/strict";
import { Metadata, status as Code } from "@grpc/grpc-js";
import { withGrpcServer } from "../../../../tests/support/grpc_server.ts";
import { CHECKPOINT_LIMITS, nodeId } from "../../../base/mod.ts";
import { registerRequest } from "../../../../tests/support/requests.ts";
import { FULL_PIPELINE } from "../../../cluster/state/fixtures_test.ts";

const LAST = "18446744073709551615";

Deno.test("committed offsets are exact uint64 values", () =>
  withGrpcServer(async (grpc) => {
    const { CommitOffset, GetSourceOffset } = grpc.protos.checkpoint;
    const timestamp = { seconds: "1700000000", nanos: 1 };
    await grpc.call(CommitOffset, { source_id: "s", partition: 0, offset: LAST, timestamp });
    await grpc.call(CommitOffset, { source_id: "s", partition: 4_294_967_295, offset: 7 });
    await grpc.call(CommitOffset, { source_id: "other", partition: 1, offset: 1 });

    assert.deepEqual(await grpc.call(GetSourceOffset, { source_id: "s" }), {
      offsets: { 0: LAST, 4294967295: "7" },
      timestamps: { 0: timestamp },
      owners: {},
    });
    assert.deepEqual(await grpc.call(GetSourceOffset, { source_id: "s", partition: 0 }), {
      offsets: { 0: LAST },
      timestamps: { 0: timestamp },
      owners: {},
    });
    const none = { offsets: {}, timestamps: {}, owners: {} };
    assert.deepEqual(await grpc.call(GetSourceOffset, { source_id: "s", partition: 1 }), none);
    assert.deepEqual(await grpc.call(GetSourceOffset, { source_id: "unknown" }), none);
  }));

Deno.test("sources with committed offsets are listed in pages", () =>
  withGrpcServer(async (grpc) => {
    const { CommitOffset, ListSources } = grpc.protos.checkpoint;
    const none = await grpc.call(ListSources, {});
    assert.deepEqual([none.source_ids, none.next], [[], ""]);
    for (const source_id of ["c", "a", "b"]) {
      await grpc.call(CommitOffset, { source_id, offset: 1 });
    }
    const first = await grpc.call(ListSources, { limit: 2 });
    assert.deepEqual([first.source_ids, first.next], [["a", "b"], "b"]);
    assert.ok(Number(first.revision) >= 3);
    const rest = await grpc.call(ListSources, { limit: 2, after: first.next });
    assert.deepEqual([rest.source_ids, rest.next], [["c"], ""]);
    const { sourcePageSize: sources } = CHECKPOINT_LIMITS;
    assert.equal((await grpc.call(ListSources, { limit: sources })).source_ids.length, 3);
    const refused = await grpc.callError(ListSources, { limit: sources + 1 });
    assert.equal(refused.code, Code.INVALID_ARGUMENT);
    assert.equal(refused.details, "limit: must be at most 1000, got 1001");
  }));

Deno.test("a reset or a deletion fails if the client has seen something else", () =>
  withGrpcServer(async (grpc) => {
    const { CommitOffset, CommitGroupOffset, SaveCheckpoint, DeleteCheckpoint } =
      grpc.protos.checkpoint;
    for (const method of [CommitOffset, CommitGroupOffset] as typeof CommitGroupOffset[]) {
      const reset = { group_id: "g", source_id: "s", offset: 1, reset: true };
      await grpc.call(method, { ...reset, offset: 9, expected_offset: 0 });
      const { code, details } = await grpc.callError(method, { ...reset, expected_offset: 5 });
      assert.deepEqual([code, details], [
        Code.ABORTED,
        "offset 5 was expected, but it is 9 now; if it keeps rising, stop its reader or disable its pipeline first",
      ]);
      await grpc.call(method, { ...reset, expected_offset: 9 });
    }
    const { created_at } = await grpc.call(SaveCheckpoint, { service_id: "a" });
    const stale = { service_id: "a", expected_created_at: { seconds: 1 } };
    assert.equal((await grpc.callError(DeleteCheckpoint, stale)).code, Code.ABORTED);
    const seen = { service_id: "a", expected_created_at: created_at };
    assert.deepEqual(await grpc.call(DeleteCheckpoint, seen), { deleted: true });
  }));

Deno.test("an offset moves back only with reset", () =>
  withGrpcServer(async (grpc) => {
    const { CommitOffset, GetSourceOffset } = grpc.protos.checkpoint;
    const at = (offset: number) => ({ source_id: "s", partition: 1, offset });
    await grpc.call(CommitOffset, at(10));
    assert.equal((await grpc.callError(CommitOffset, at(9))).code, Code.FAILED_PRECONDITION);
    await grpc.call(CommitOffset, { ...at(9), reset: true });
    assert.deepEqual((await grpc.call(GetSourceOffset, { source_id: "s" })).offsets, { 1: "9" });
  }));

Deno.test("offsets are deleted with their watermarks, for a source or one partition", () =>
  withGrpcServer(async (grpc) => {
    const { CommitOffset, DeleteOffsets, GetSourceOffset, GetWatermark, ReportWatermark } =
      grpc.protos.checkpoint;
    for (const partition of [0, 1, 2]) {
      await grpc.call(CommitOffset, { source_id: "s", partition, offset: 7 });
      const watermark = { source_id: "s", partition, position: String(10 + partition) };
      await grpc.call(ReportWatermark, { watermark });
    }
    const left = async () => {
      const { offsets } = await grpc.call(GetSourceOffset, { source_id: "s" });
      const { global_watermark } = await grpc.call(GetWatermark, { source_id: "s" });
      return [Object.keys(offsets), global_watermark?.position];
    };
    assert.deepEqual(await left(), [["0", "1", "2"], "10"]);
    // Partition 0 is not the same as no partition.
    const remove = async (partition?: number) =>
      (await grpc.call(DeleteOffsets, {
        source_id: "s",
        ...(partition === undefined ? {} : { partition }),
      })).deleted;
    assert.equal(await remove(0), 1);
    assert.deepEqual(await left(), [["1", "2"], "11"]);
    assert.deepEqual([await remove(0), await remove(), await remove()], [0, 2, 0]);
    assert.deepEqual(await left(), [[], undefined]);
    const { code, details } = await grpc.callError(DeleteOffsets, {});
    assert.deepEqual([code, details], [Code.INVALID_ARGUMENT, "source_id: is missing"]);
  }));

Deno.test("offsets of a partition with an owner are neither committed nor deleted by clients", () =>
  withGrpcServer(async (grpc) => {
    const { CommitOffset, DeleteOffsets, GetSourceOffset } = grpc.protos.checkpoint;
    const claim = async (id: number, epoch: number) =>
      (await grpc.plane.propose({
        type: "claim_partitions",
        nodeId: nodeId(id),
        partitions: [{ sourceId: "s", partition: 3, epoch }],
      })).revision;
    const epoch = await claim(2, 0);
    const owned = 'partition 3 of source "s" is owned by node 2';
    for (const reset of [false, true]) {
      const commit = { source_id: "s", partition: 3, offset: 9, reset };
      const { code, details } = await grpc.callError(CommitOffset, commit);
      assert.deepEqual([code, details], [Code.FAILED_PRECONDITION, owned]);
    }
    const { code, details } = await grpc.callError(DeleteOffsets, { source_id: "s" });
    assert.deepEqual([code, details], [Code.FAILED_PRECONDITION, owned]);
    await claim(1, epoch);
    const { offsets, owners } = await grpc.call(GetSourceOffset, { source_id: "s" });
    assert.deepEqual(offsets, { 3: "0" });
    assert.deepEqual(owners, { 3: { node_id: "1", earlier: ["2"] } });
  }));

Deno.test("a deleted checkpoint is gone, and makes room for others", () =>
  withGrpcServer(async (grpc) => {
    const { DeleteCheckpoint, GetCheckpoint, SaveCheckpoint } = grpc.protos.checkpoint;
    const service = { service_id: "a" };
    await grpc.call(SaveCheckpoint, { ...service, data: Buffer.alloc(1_000) });
    assert.ok(grpc.plane.state.checkpoints.memoryBytes > 1_000);
    assert.equal((await grpc.call(DeleteCheckpoint, service)).deleted, true);
    assert.equal((await grpc.call(GetCheckpoint, service)).found, false);
    assert.equal(grpc.plane.state.checkpoints.memoryBytes, 0);
    assert.equal((await grpc.call(DeleteCheckpoint, service)).deleted, false);
    const { details } = await grpc.callError(DeleteCheckpoint, {});
    assert.equal(details, "service_id: is missing");
  }));

Deno.test("a group has its own offsets per source", () =>
  withGrpcServer(async (grpc) => {
    const { CommitGroupOffset, GetGroupOffsets, GetSourceOffset } = grpc.protos.checkpoint;
    const commit = (place: { source_id: string; partition: number; offset: number | string }) =>
      grpc.call(CommitGroupOffset, { group_id: "g", ...place });
    await commit({ source_id: "s", partition: 0, offset: LAST });
    await commit({ source_id: "s", partition: 4_294_967_295, offset: 7 });
    await commit({ source_id: "__proto__", partition: 1, offset: 1 });

    const { source_offsets } = await grpc.call(GetGroupOffsets, { group_id: "g" });
    assert.deepEqual(Object.keys(source_offsets).sort(), ["__proto__", "s"]);
    assert.deepEqual(source_offsets["s"], { offsets: { 0: LAST, 4294967295: "7" } });
    const one = await grpc.call(GetGroupOffsets, { group_id: "g", source_id: "s" });
    assert.deepEqual(Object.keys(one.source_offsets), ["s"]);
    assert.deepEqual(await grpc.call(GetGroupOffsets, { group_id: "h" }), { source_offsets: {} });
    assert.deepEqual((await grpc.call(GetSourceOffset, { source_id: "s" })).offsets, {});
  }));

Deno.test("a group offset moves back only with reset, and is fenced by generation", () =>
  withGrpcServer(async (grpc) => {
    const { CommitGroupOffset } = grpc.protos.checkpoint;
    const at = (offset: number) => ({ group_id: "g", source_id: "s", partition: 1, offset });
    await grpc.call(CommitGroupOffset, at(10));
    assert.equal((await grpc.callError(CommitGroupOffset, at(9))).code, Code.FAILED_PRECONDITION);
    await grpc.call(CommitGroupOffset, { ...at(9), reset: true });
    const fenced = { ...at(11), service_id: "a", generation: 3 };
    assert.equal((await grpc.callError(CommitGroupOffset, fenced)).code, Code.ABORTED);
  }));

Deno.test("a reported watermark returns the global watermark and never moves back", () =>
  withGrpcServer(async (grpc) => {
    const { ReportWatermark, GetWatermark } = grpc.protos.checkpoint;
    const mark = (partition: number, position: number | string, seconds?: string) => ({
      source_id: "s",
      partition,
      position: String(position),
      timestamp: seconds === undefined ? null : { seconds, nanos: 0 },
    });
    const report = (watermark: ReturnType<typeof mark>) =>
      grpc.call(ReportWatermark, { watermark });
    const none = { watermarks: [], global_watermark: null };
    assert.deepEqual(await grpc.call(GetWatermark, { source_id: "s" }), none);

    const first = mark(1, LAST, "5");
    assert.deepEqual(await report(first), { accepted: true, current_global_watermark: first });
    const second = mark(0, 3, "-9");
    assert.deepEqual(await report(second), { accepted: true, current_global_watermark: second });
    for (const back of [mark(1, 0, "9"), mark(1, LAST, "4")]) {
      assert.deepEqual(await report(back), { accepted: false, current_global_watermark: second });
    }
    assert.deepEqual(await grpc.call(GetWatermark, { source_id: "s" }), {
      watermarks: [second, first],
      global_watermark: second,
    });
    assert.deepEqual(await grpc.call(GetWatermark, { source_id: "s", partition: 1 }), {
      watermarks: [first],
      global_watermark: second,
    });
  }));

Deno.test("offset and watermark reads are linearizable unless stale reads are requested", () =>
  withGrpcServer(async (grpc) => {
    const { GetGroupOffsets, GetSourceOffset, GetWatermark } = grpc.protos.checkpoint;
    await grpc.call(GetGroupOffsets, { group_id: "g" });
    await grpc.call(GetWatermark, { source_id: "s" });
    const stale = new Metadata();
    stale.set("x-conveyor-read", "stale");
    await grpc.call(GetGroupOffsets, { group_id: "g" }, stale);
    await grpc.call(GetWatermark, { source_id: "s" }, stale);
    await grpc.call(GetSourceOffset, { source_id: "s" }, stale);
    const consistencies = grpc.plane.reads.map(({ consistency }) => consistency);
    assert.deepEqual(consistencies, ["linearizable", "linearizable", "stale", "stale", "stale"]);
  }));

const MIB = 1 << 20;

/** Data without repetitions. */
function data(length: number): Buffer {
  const words = new Uint32Array(Math.ceil(length / 4)).map((_, i) => Math.imul(i + 1, 2654435761));
  return Buffer.from(words.buffer, 0, length);
}

Deno.test("checkpoints of any size up to the message limit are returned unchanged", () =>
  withGrpcServer(async (grpc) => {
    const { GetCheckpoint, SaveCheckpoint } = grpc.protos.checkpoint;
    const source_offsets = { s: { offsets: { 0: LAST, 4294967295: "7" } }, none: { offsets: {} } };
    const save = { service_id: "a", checkpoint_id: "c", source_offsets };
    const overhead = SaveCheckpoint.requestSerialize({ ...save, data: data(10 * MIB) })
      .length - 10 * MIB;
    const longest = 16 * MIB - overhead;
    for (const length of [0, 1, 65_535, 65_536, 65_537, 10 * MIB, longest]) {
      const saved = await grpc.call(SaveCheckpoint, { ...save, data: data(length) });
      assert.deepEqual([saved.success, saved.checkpoint_id], [true, "c"]);
      const found = await grpc.call(GetCheckpoint, { service_id: "a" });
      assert.ok(data(length).equals(found.data), `${length} bytes`);
      assert.deepEqual({ ...found, data: undefined }, {
        found: true,
        checkpoint_id: "c",
        data: undefined,
        source_offsets,
        created_at: saved.created_at,
      });
    }
    const { code } = await grpc.callError(SaveCheckpoint, { ...save, data: data(longest + 1) });
    assert.equal(code, Code.RESOURCE_EXHAUSTED);
    const found = await grpc.call(GetCheckpoint, { service_id: "a" });
    assert.equal(found.data.length, longest);
  }, { maxMessageSize: 16 * MIB }));

Deno.test("a checkpoint without an id gets one; an unknown service has no checkpoint", () =>
  withGrpcServer(async (grpc) => {
    const { GetCheckpoint, SaveCheckpoint } = grpc.protos.checkpoint;
    const { checkpoint_id } = await grpc.call(SaveCheckpoint, { service_id: "a" });
    assert.notEqual(checkpoint_id, "");
    const found = await grpc.call(GetCheckpoint, { service_id: "a" });
    assert.deepEqual([found.found, found.checkpoint_id, found.data.length], [
      true,
      checkpoint_id,
      0,
    ]);
    const none = await grpc.call(GetCheckpoint, { service_id: "b" });
    assert.deepEqual([none.found, none.created_at], [false, null]);
  }));

Deno.test("GetPipelineCheckpoints returns all checkpoints of a pipeline unless they exceed the message limit", () =>
  withGrpcServer(async (grpc) => {
    const { CommitOffset, GetPipelineCheckpoints, ReportWatermark, SaveCheckpoint } =
      grpc.protos.checkpoint;
    const stages = FULL_PIPELINE.stages.map((stage) =>
      stage.stageType === "source" ? { ...stage, routingRules: [] } : stage
    );
    await grpc.plane.propose({ type: "create_pipeline", spec: { ...FULL_PIPELINE, stages } });
    const getCheckpoints = () => grpc.call(GetPipelineCheckpoints, { pipeline_id: "orders" });
    const nothing = { service_checkpoints: [], source_offsets: {}, watermarks: [] };
    assert.deepEqual(await getCheckpoints(), nothing);

    const request = registerRequest("shop-1");
    const identity = { ...request.identity, name: "shop" };
    await grpc.call(grpc.protos.registry.Register, { ...request, identity });
    await grpc.call(CommitOffset, { source_id: "shop-1", partition: 3, offset: LAST });
    const watermark = { source_id: "shop", partition: 2, position: LAST, timestamp: null };
    await grpc.call(ReportWatermark, { watermark });
    const save = (length: number) =>
      grpc.call(SaveCheckpoint, {
        service_id: "shop-1",
        checkpoint_id: "c",
        data: data(length),
      });
    const { created_at } = await save(MIB);
    assert.deepEqual(await getCheckpoints(), {
      service_checkpoints: [
        { service_id: "shop-1", checkpoint_id: "c", data: data(MIB), created_at },
      ],
      source_offsets: { "shop-1": { offsets: { 3: LAST } } },
      watermarks: [watermark],
    });
    const second = { ...request, identity: { ...identity, service_id: "shop-2" } };
    await grpc.call(grpc.protos.registry.Register, second);
    await grpc.call(SaveCheckpoint, { service_id: "shop-2", data: data(MIB + 1) });
    const tooMuch = await grpc.callError(GetPipelineCheckpoints, { pipeline_id: "orders" });
    assert.equal(tooMuch.code, Code.RESOURCE_EXHAUSTED);
    assert.match(
      tooMuch.details,
      /are 2097153 bytes, the limit is 2097152 \(grpc\.max_message_size\)/,
    );
    const unknown = await grpc.callError(GetPipelineCheckpoints, { pipeline_id: "none" });
    assert.equal(unknown.code, Code.NOT_FOUND);
    const bad = await grpc.callError(GetPipelineCheckpoints, {});
    assert.equal(bad.details, "pipeline_id: is missing");
  }, { maxMessageSize: 2 * MIB }));
