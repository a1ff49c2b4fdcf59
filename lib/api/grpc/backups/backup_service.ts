import type { BackupServiceDefinition } from "../../../../proto/gen/conveyor_etl/backup/BackupService.ts";
import type { CreateSnapshotResponse } from "../../../../proto/gen/conveyor_etl/backup/CreateSnapshotResponse.ts";
import type { DeleteSnapshotResponse } from "../../../../proto/gen/conveyor_etl/backup/DeleteSnapshotResponse.ts";
import type { ListSnapshotsResponse } from "../../../../proto/gen/conveyor_etl/backup/ListSnapshotsResponse.ts";
import type { RestoreSnapshotResponse } from "../../../../proto/gen/conveyor_etl/backup/RestoreSnapshotResponse.ts";
import type { StateMetadata } from "../../../../proto/gen/conveyor_etl/backup/StateMetadata.ts";
import type { StreamSnapshotRequest__Output } from "../../../../proto/gen/conveyor_etl/backup/StreamSnapshotRequest.ts";
import { type BackupInfo, decodeBackup } from "../../../cluster/backup/mod.ts";
import { BACKUP_LIMITS, ConveyorError } from "../../../base/mod.ts";
import { requireFeatureVersion } from "../../../cluster/state/mod.ts";
import { encodeResponse } from "../rpc/encoding/codec.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { MethodRegistrar } from "../rpc/method_registrar.ts";
import type { ResponseStream } from "../rpc/streams.ts";
import { checkByteLength, checkId, RequestErrors } from "../rpc/validation.ts";
import { encoderOf } from "./compression.ts";
import { type PartitionRelease, restoreSnapshot } from "./restore_snapshot.ts";
import type { Snapshots } from "./snapshots.ts";
import { UploadReceiver } from "./upload_receiver.ts";

export function addBackupService(
  methods: MethodRegistrar,
  service: BackupServiceDefinition,
  context: HandlerContext,
  snapshots: Snapshots,
  partitions: PartitionRelease,
): void {
  methods.unary(service.CreateSnapshot, async (request, call): Promise<CreateSnapshotResponse> => {
    const requested = request.snapshot_id === "" ? "" : parseId(request);
    const { id, info, bytes } = await snapshots.create(requested, call);
    return {
      snapshot_id: id,
      size_bytes: bytes,
      commit_index: info.revision,
      term: info.term,
      timestamp: toSeconds(info.createdAt),
      waiting_records: info.waitingRecords,
      absent_nodes: [...info.absentNodes],
    };
  });

  methods.serverStream(service.StreamSnapshot, (request, stream) => {
    sendSnapshot(request, stream).then(() => stream.end(), (error) => stream.end(error));
  });

  async function sendSnapshot(
    request: StreamSnapshotRequest__Output,
    stream: ResponseStream,
  ): Promise<void> {
    const id = parseId(request);
    const encode = encoderOf(request.compression);
    const send = (data: Uint8Array, offset: number, is_last: boolean) =>
      stream.send(encodeResponse(service.StreamSnapshot, { data, offset, is_last }));
    let offset = 0;
    for await (const data of encode(snapshots.read(id))) {
      send(data, offset, false);
      offset += data.length;
      await new Promise<void>((resolve) => stream.unsent.onRoom(resolve));
      if (stream.hasEnded) return;
    }
    send(new Uint8Array(), offset, true);
  }

  methods.unary(service.DeleteSnapshot, async (request): Promise<DeleteSnapshotResponse> => {
    return { success: await snapshots.remove(parseId(request)) };
  });

  methods.bidi(service.UploadSnapshot, (stream, flow) => {
    const receiver = new UploadReceiver(flow);
    stream.onEnd(() => receiver.fail(new ConveyorError("cancelled", "upload cancelled")));
    snapshots.upload(receiver.chunks).then((snapshot_id) => {
      stream.send(encodeResponse(service.UploadSnapshot, { success: true, snapshot_id }));
      stream.end();
    }, (error) => stream.end(error));
    return receiver;
  });

  methods.unary(
    service.RestoreSnapshot,
    async (request, call): Promise<RestoreSnapshotResponse> => {
      const id = parseId(request);
      const name = `snapshot ${JSON.stringify(id)}`;
      const content: Uint8Array[] = [];
      // Decoded here first, since a log entry that cannot be read stops every node.
      const { info, state } = await decodeBackup(
        snapshots.read(id),
        name,
        (chunk) => content.push(chunk.slice()),
      );
      requireFeatureVersion(state.featureVersion, context.plane.localState.featureVersion);
      if (request.validate_only) {
        return { success: true, state: toStateMetadata(info) };
      }
      const revision = await restoreSnapshot(context, partitions, content, call);
      const message = `restored ${name} at revision ${revision}`;
      return { success: true, message, state: toStateMetadata({ ...info, revision }) };
    },
  );

  methods.unary(service.GetStateMetadata, async (_request, call): Promise<StateMetadata> => {
    return toStateMetadata(await snapshots.describeState(call));
  });

  methods.unary(service.ListSnapshots, async (): Promise<ListSnapshotsResponse> => {
    const stored = await snapshots.list();
    return {
      snapshots: stored.map(({ id, bytes, info }) => ({
        snapshot_id: id,
        size_bytes: bytes,
        commit_index: info.revision,
        term: info.term,
        created_at: toSeconds(info.createdAt),
      })),
    };
  });
}

function parseId({ snapshot_id: id }: { readonly snapshot_id: string }): string {
  const errors = new RequestErrors();
  checkId(errors, "snapshot_id", id);
  checkByteLength(errors, "snapshot_id", id, BACKUP_LIMITS.idBytes);
  errors.throwIfAny();
  return id;
}

type StateInfo = Pick<BackupInfo, "revision" | "term" | "services" | "pipelines" | "version">;

function toStateMetadata(info: StateInfo): StateMetadata {
  return {
    commit_index: info.revision,
    term: info.term,
    service_count: info.services,
    pipeline_count: info.pipelines,
    version: info.version,
  };
}

function toSeconds(ms: number): number {
  return Math.floor(ms / 1_000);
}
