import {
  type BackupInfo,
  decodeBackupInfo,
  encodeBackup,
  verifyBackup,
} from "../../../cluster/backup/mod.ts";
import { BACKUP_LIMITS, ConveyorError, type NodeId, RAFT_LIMITS } from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import type { FrozenState, ReplicatedState } from "../../../cluster/state/mod.ts";
import type { BackupFiles } from "../../../cluster/storage/mod.ts";
import type { Call } from "../rpc/call.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import { decompress } from "./compression.ts";

export type Snapshot = {
  readonly id: string;
  readonly bytes: number;
  readonly info: BackupInfo;
};

/** What a snapshot of the current state would contain. */
type SourceInfo = Omit<BackupInfo, "createdAt" | "waitingRecords" | "absentNodes" | "recordsOf">;

/** Of snapshots whose id this node has chosen. */
const TEMPORARY_PREFIX = "temporary-";

/** Pipelines that are asked for their waiting records at the same time. */
const CONCURRENT_PIPELINES = 8;

/** Snapshots of the replicated state, stored on this node. */
export class Snapshots {
  #isCreating = false;
  #temporaryCount = 0;

  constructor(
    private readonly files: BackupFiles,
    private readonly context: HandlerContext,
    private readonly version: string,
  ) {}

  /** With an empty id, a temporary one is chosen. One at a time, since it keeps old state in memory. */
  async create(requestedId: string, call: Call): Promise<Snapshot> {
    if (this.#isCreating) {
      throw new ConveyorError("unavailable", "this node is creating another snapshot; try again");
    }
    this.#isCreating = true;
    try {
      await this.#removeOldTemporaries();
      const waiting = await this.#countWaitingRecords();
      const [source, state] = await this.#readState(call, (state) => state.freeze());
      const info = { ...source, ...waiting, createdAt: this.context.clock.wall() };
      const id = requestedId || this.#temporaryId();
      return { id, info, bytes: await this.files.write(id, this.#encode(info, state, call)) };
    } finally {
      this.#isCreating = false;
    }
  }

  async describeState(call: Call): Promise<SourceInfo> {
    const [source] = await this.#readState(call, () => undefined);
    return source;
  }

  /** Stores an uploaded backup after verifying it, and returns its id. */
  async upload(chunks: AsyncIterable<Uint8Array>): Promise<string> {
    await this.#removeOldTemporaries();
    const id = this.#temporaryId();
    const verify = (written: AsyncIterable<Uint8Array>) =>
      verifyBackup(written, "the uploaded file");
    await this.files.write(id, decompress(chunks), verify);
    return id;
  }

  read(id: string): AsyncIterable<Uint8Array> {
    return this.files.read(id);
  }

  remove(id: string): Promise<boolean> {
    return this.files.remove(id);
  }

  async list(): Promise<Snapshot[]> {
    const snapshots: Snapshot[] = [];
    for (const { id, bytes } of await this.files.list()) {
      for await (const beginning of this.files.read(id)) {
        snapshots.push({ id, bytes, info: decodeBackupInfo(beginning, `snapshot ${id}`) });
        break;
      }
    }
    return snapshots;
  }

  async #readState<T>(
    call: Call,
    select: (state: ReplicatedState) => T,
  ): Promise<[SourceInfo, T]> {
    const { plane } = this.context;
    const { clusterId = "", term } = await plane.status();
    return await plane.read((state, revision) => [{
      version: this.version,
      featureVersion: state.featureVersion,
      clusterId,
      revision,
      term,
      services: state.services.size,
      pipelines: state.pipelines.size,
      ...state.jobs.size > 0 && { jobs: state.jobs.size },
    }, select(state)], call.readOptions());
  }

  /** Encodes in slices, so that the node stays responsive. */
  async *#encode(info: BackupInfo, state: FrozenState, call: Call): AsyncGenerator<Uint8Array> {
    for (const chunk of encodeBackup(info, state)) {
      if (call.hasEnded) throw new ConveyorError("cancelled", "call cancelled by the client");
      yield chunk;
      await sleep(this.context.timers, RAFT_LIMITS.snapshotPauseMs);
    }
  }

  async #countWaitingRecords(): Promise<Pick<BackupInfo, "waitingRecords" | "absentNodes">> {
    const { plane, progress } = this.context;
    const ids = Array.from(plane.localState.pipelines.values(), ({ spec }) => spec.id);
    const absent = new Set<NodeId>();
    let waitingRecords = 0;
    for (let at = 0; at < ids.length; at += CONCURRENT_PIPELINES) {
      const some = ids.slice(at, at + CONCURRENT_PIPELINES);
      for (const pending of await Promise.all(some.map((id) => progress.pending(id)))) {
        waitingRecords += pending.records;
        for (const nodeId of pending.unreachable) absent.add(nodeId);
      }
    }
    return { waitingRecords, absentNodes: [...absent].sort((a, b) => a - b) };
  }

  #temporaryId(): string {
    return `${TEMPORARY_PREFIX}${this.context.clock.wall()}-${++this.#temporaryCount}`;
  }

  async #removeOldTemporaries(): Promise<void> {
    const oldest = this.context.clock.wall() - BACKUP_LIMITS.temporaryMs;
    for (const { id, createdAt } of await this.files.list()) {
      if (id.startsWith(TEMPORARY_PREFIX) && createdAt < oldest) await this.files.remove(id);
    }
  }
}
