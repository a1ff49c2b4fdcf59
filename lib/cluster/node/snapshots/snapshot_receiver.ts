import {
  type Cancel,
  ConveyorError,
  messageOf,
  type Millis,
  type NodeId,
  STORAGE_LIMITS,
  type Timers,
} from "../../../base/mod.ts";
import type { MessageOf, SnapshotMeta } from "../../raft/mod.ts";
import { type EventHistory, type ReplicatedState, SnapshotDecoder } from "../../state/mod.ts";
import type { SnapshotStore, SnapshotWriter } from "../../storage/mod.ts";
import type { Transport } from "../../transport/mod.ts";

type Chunk = MessageOf<"snapshot_chunk">;

type Transfer = {
  readonly firstChunk: Chunk;
  readonly writer: SnapshotWriter;
  readonly decoder: SnapshotDecoder;
};

const MAX_QUEUED_CHUNKS = 64;

/** A transfer without a new chunk for this long is dropped: it takes as much memory as the state. */
const IDLE_MS: Millis = 30_000;

/** Time in which chunks are ignored after the disk was full. */
const FULL_DISK_MS: Millis = 10_000;

export type SnapshotReceiverOptions = {
  readonly store: SnapshotStore;
  readonly transport: Pick<Transport, "send">;
  readonly timers: Timers;
  /** Called after the snapshot is published in the store. */
  readonly onReceived: (
    meta: SnapshotMeta,
    state: ReplicatedState,
    history: EventHistory,
  ) => void;
  /**
   * The snapshot is damaged or from a newer version, or there is not enough disk space. The leader sends
   * it again.
   */
  readonly onRejected: (error: ConveyorError) => void;
  /** The store has failed, so the node has to stop. */
  readonly onFailure: (error: unknown) => void;
};

/**
 * Receives a snapshot from the leader and writes its chunks to the store. An interrupted transfer of
 * the same snapshot continues where it stopped. The snapshot is published only if it is complete, can
 * be decoded and matches its checksum.
 */
export class SnapshotReceiver {
  #transfer: Transfer | undefined;
  #work: Promise<void> = Promise.resolve();
  #queuedCount = 0;
  #isDiskFull = false;
  #cancelIdleCheck: Cancel = () => {};

  constructor(private readonly options: SnapshotReceiverOptions) {}

  /** Drops chunks when the queue is full; the leader sends them again. */
  receive(from: NodeId, chunk: Chunk): void {
    if (this.#queuedCount >= MAX_QUEUED_CHUNKS || this.#isDiskFull) return;
    this.#queuedCount++;
    this.#work = this.#work.then(() => this.#process(from, chunk))
      .catch((error) => this.#onError(error))
      .finally(() => this.#queuedCount--);
  }

  /** Accepts no further chunk and waits for the queued ones. */
  async stop(): Promise<void> {
    this.#queuedCount = Infinity;
    this.#cancelIdleCheck();
    await this.#work;
  }

  async #process(from: NodeId, chunk: Chunk): Promise<void> {
    const transfer = await this.#transferOf(chunk);
    if (transfer === undefined) return this.#ack(from, chunk, 0);
    const { writer, decoder } = transfer;
    if (chunk.sequence === writer.chunkCount) await this.#add(transfer, chunk.data);
    if (writer.chunkCount < chunk.count) return this.#ack(from, chunk, writer.chunkCount);
    const state = decoder.finish();
    const { history } = decoder;
    const stored = await writer.publish({ chunks: chunk.count, checksum: chunk.checksum });
    this.#transfer = undefined;
    this.#cancelIdleCheck();
    this.#ack(from, chunk, chunk.count);
    // The store keeps a newer snapshot if this node has taken one meanwhile.
    const { position } = chunk.snapshot;
    if (stored.position.index !== position.index) return;
    this.options.onReceived(chunk.snapshot, state, history);
  }

  async #add({ writer, decoder }: Transfer, data: Uint8Array): Promise<void> {
    const { valueBytes } = STORAGE_LIMITS;
    if (data.length > valueBytes) {
      const message = `snapshot chunk is ${data.length} bytes; the limit is ${valueBytes}`;
      throw new ConveyorError("data_loss", message);
    }
    rethrowAsDataLoss(() => decoder.push(data));
    await writer.write(data);
  }

  /** Returns undefined if the chunk is not the first of a new transfer. */
  async #transferOf(chunk: Chunk): Promise<Transfer | undefined> {
    const { position } = chunk.snapshot;
    const first = this.#transfer?.firstChunk;
    const isSame = first !== undefined && first.checksum === chunk.checksum &&
      first.count === chunk.count &&
      first.snapshot.position.index === position.index &&
      first.snapshot.position.term === position.term;
    if (isSame) return this.#transfer;
    if (chunk.sequence !== 0) return undefined;
    await this.#discardTransfer();
    const writer = await this.options.store.create(chunk.snapshot);
    const transfer = { firstChunk: chunk, writer, decoder: new SnapshotDecoder() };
    this.#dropWhenIdle(transfer);
    return this.#transfer = transfer;
  }

  #dropWhenIdle(transfer: Transfer): void {
    const { chunkCount } = transfer.writer;
    this.#cancelIdleCheck = this.options.timers.after(IDLE_MS, () => {
      if (transfer.writer.chunkCount > chunkCount) return this.#dropWhenIdle(transfer);
      this.#work = this.#work.then(() => this.#discardTransfer())
        .catch((error) => this.options.onFailure(error));
    });
  }

  async #discardTransfer(): Promise<void> {
    const { writer } = this.#transfer ?? {};
    this.#transfer = undefined;
    this.#cancelIdleCheck();
    await writer?.discard();
  }

  /** `next` is the chunk that this node needs next. */
  #ack(to: NodeId, { term, snapshot }: Chunk, next: number): void {
    const { position } = snapshot;
    this.options.transport.send(to, { type: "snapshot_ack", term, position, next });
  }

  async #onError(error: unknown): Promise<void> {
    const { onRejected, onFailure, timers } = this.options;
    if (!(error instanceof ConveyorError)) return onFailure(error);
    if (error.code === "resource_exhausted") {
      this.#isDiskFull = true;
      timers.after(FULL_DISK_MS, () => this.#isDiskFull = false);
    } else if (error.code !== "data_loss") return onFailure(error);
    onRejected(error);
    // The ack of the next chunk then asks for the first one again.
    await this.#discardTransfer().catch(onFailure);
  }
}

/** The decoder throws a FatalError for a newer version, which must not stop this node here. */
function rethrowAsDataLoss<T>(decode: () => T): T {
  try {
    return decode();
  } catch (error) {
    const reason = messageOf(error);
    throw new ConveyorError("data_loss", reason);
  }
}
