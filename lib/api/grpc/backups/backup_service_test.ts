import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { gunzipSync, zstdDecompressSync } from "node:zlib";
import { status as Code } from "@grpc/grpc-js";
import type { CompressionType } from "../../../../proto/gen/conveyor_etl/backup/CompressionType.ts";
import type { DataChunk } from "../../../../proto/gen/conveyor_etl/backup/DataChunk.ts";
import type { UploadSnapshotResponse__Output } from "../../../../proto/gen/conveyor_etl/backup/UploadSnapshotResponse.ts";
import { type TestGrpcServer, withGrpcServer } from "../../../../tests/support/grpc_server.ts";
import { registerRequest } from "../../../../tests/support/requests.ts";
import { nodeId } from "../../../base/mod.ts";
import { BackupFiles } from "../../../cluster/storage/mod.ts";
import { NO_PROGRESS } from "../rpc/handler_context.ts";

async function withBackups(body: (grpc: TestGrpcServer) => Promise<void>): Promise<void> {
  const dir = await Deno.makeTempDir({ prefix: "conveyor-backups-" });
  const pending = { records: 12, unreachable: [nodeId(3)] };
  const progress = { ...NO_PROGRESS, pending: () => Promise.resolve(pending) };
  try {
    await withGrpcServer(async (grpc) => {
      await grpc.call(grpc.protos.registry.Register, registerRequest("a"));
      await body(grpc);
    }, { backups: new BackupFiles(dir, () => true), progress });
  } finally {
    await Deno.remove(dir, { recursive: true });
  }
}

async function download(
  grpc: TestGrpcServer,
  snapshot_id: string,
  compression: CompressionType = "COMPRESSION_NONE",
): Promise<Buffer> {
  const { StreamSnapshot } = grpc.protos.backup;
  const { messages, code } = await grpc.watch(StreamSnapshot, {
    snapshot_id,
    compression,
  }).ended;
  assert.equal(code, Code.OK);
  let offset = 0;
  for (const chunk of messages) {
    assert.equal(Number(chunk.offset), offset);
    offset += chunk.data.length;
  }
  assert.deepEqual(messages.map(({ is_last }) => is_last).indexOf(true), messages.length - 1);
  return Buffer.concat(messages.map(({ data }) => data));
}

function upload(
  grpc: TestGrpcServer,
  chunks: readonly DataChunk[],
): Promise<UploadSnapshotResponse__Output> {
  const { path, requestSerialize, responseDeserialize } = grpc.protos.backup.UploadSnapshot;
  return new Promise((resolve, reject) => {
    const stream = grpc.channel.makeClientStreamRequest(
      path,
      requestSerialize,
      responseDeserialize,
      (error, response) => error === null && response ? resolve(response) : reject(error),
    );
    for (const chunk of chunks) stream.write(chunk);
    stream.end();
  });
}

const inHalves = (data: Buffer): DataChunk[] => {
  const half = data.length >> 1;
  return [{ data: data.subarray(0, half) }, {
    data: data.subarray(half),
    offset: half,
    is_last: true,
  }];
};

Deno.test("a snapshot is created, listed, downloaded and deleted", () =>
  withBackups(async (grpc) => {
    const { CreateSnapshot, ListSnapshots, DeleteSnapshot, GetStateMetadata } = grpc.protos.backup;
    const snapshot_id = "nightly/1";
    const created = await grpc.call(CreateSnapshot, { snapshot_id });
    assert.deepEqual([created.snapshot_id, created.commit_index], [snapshot_id, "1"]);
    const bytes = await download(grpc, snapshot_id);
    assert.equal(bytes.length, Number(created.size_bytes));
    assert.deepEqual(gunzipSync(await download(grpc, snapshot_id, "COMPRESSION_GZIP")), bytes);
    const compressed = await download(grpc, snapshot_id, "COMPRESSION_ZSTD");
    assert.deepEqual(zstdDecompressSync(compressed), bytes);
    const { snapshots } = await grpc.call(ListSnapshots, {});
    assert.deepEqual(snapshots.map(({ snapshot_id: id, size_bytes }) => [id, size_bytes]), [
      [snapshot_id, created.size_bytes],
    ]);
    const state = await grpc.call(GetStateMetadata, {});
    assert.deepEqual([state.service_count, state.commit_index, state.version], [1, "1", "1.2.3"]);
    assert.deepEqual(await grpc.call(DeleteSnapshot, { snapshot_id }), { success: true });
    assert.deepEqual(await grpc.call(DeleteSnapshot, { snapshot_id }), { success: false });
  }));

Deno.test("a snapshot says how many records are not in it", () =>
  withBackups(async (grpc) => {
    const { CreateSnapshot } = grpc.protos.backup;
    assert.equal((await grpc.call(CreateSnapshot, {})).waiting_records, "0", "no pipeline");
    const config = {
      id: "p",
      stages: [
        { id: "a", stage_type: "STAGE_TYPE_SOURCE", service_selector: { service_name: "a" } },
        { id: "b", stage_type: "STAGE_TYPE_SINK", service_selector: { service_name: "b" } },
      ],
      edges: [{ from_stage: "a", to_stage: "b" }],
    } as const;
    await grpc.call(grpc.protos.admin.CreatePipeline, {
      config: { ...config, stages: [...config.stages], edges: [...config.edges] },
    });
    const { waiting_records, absent_nodes } = await grpc.call(CreateSnapshot, {});
    assert.deepEqual([waiting_records, absent_nodes], ["12", ["3"]]);
  }));

Deno.test("an uploaded snapshot is verified, compressed or not", () =>
  withBackups(async (grpc) => {
    const { CreateSnapshot, RestoreSnapshot, ListSnapshots } = grpc.protos.backup;
    const { snapshot_id: original } = await grpc.call(CreateSnapshot, {});
    const bytes = await download(grpc, original);
    for (
      const compression of ["COMPRESSION_NONE", "COMPRESSION_GZIP", "COMPRESSION_ZSTD"] as const
    ) {
      const data = await download(grpc, original, compression);
      const { success, snapshot_id } = await upload(grpc, inHalves(data));
      assert.equal(success, true);
      assert.deepEqual(await download(grpc, snapshot_id), bytes);
      const validated = await grpc.call(RestoreSnapshot, { snapshot_id, validate_only: true });
      assert.deepEqual([validated.success, validated.state?.service_count], [true, 1]);
    }
    const { snapshots } = await grpc.call(ListSnapshots, {});
    const altered = Buffer.from(bytes);
    altered[bytes.length - 40]! ^= 1;
    await assert.rejects(upload(grpc, inHalves(altered)), {
      code: Code.DATA_LOSS,
      details: /truncated or altered/,
    });
    const [first = {}, second = {}] = inHalves(bytes);
    await assert.rejects(upload(grpc, [second, first]), { code: Code.INVALID_ARGUMENT });
    assert.equal((await grpc.call(ListSnapshots, {})).snapshots.length, snapshots.length);
  }));

Deno.test("the id of a snapshot has at most 80 bytes", () =>
  withBackups(async (grpc) => {
    const { CreateSnapshot, DeleteSnapshot } = grpc.protos.backup;
    const longest = "/".repeat(80);
    assert.equal((await grpc.call(CreateSnapshot, { snapshot_id: longest })).snapshot_id, longest);
    for (const method of [CreateSnapshot, DeleteSnapshot]) {
      const { code, details } = await grpc.callError(method, { snapshot_id: `${longest}/` });
      assert.equal(code, Code.INVALID_ARGUMENT);
      assert.equal(details, "snapshot_id: is 81 bytes, the limit is 80");
    }
  }));

Deno.test("an unknown snapshot is NOT_FOUND", () =>
  withBackups(async (grpc) => {
    const { StreamSnapshot, RestoreSnapshot } = grpc.protos.backup;
    const request = { snapshot_id: "none" };
    assert.equal((await grpc.watch(StreamSnapshot, request).ended).code, Code.NOT_FOUND);
    assert.equal((await grpc.callError(RestoreSnapshot, request)).code, Code.NOT_FOUND);
  }));
