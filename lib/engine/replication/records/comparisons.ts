import { ConveyorError, COPY_LIMITS, type Millis, type NodeId } from "../../../base/mod.ts";
import type { Partition, RunPart } from "../../buffer/mod.ts";
import { isCopied, type Range } from "../core/mod.ts";
import { getOwnership, type PartitionEpoch, type PartitionId } from "../../../cluster/state/mod.ts";
import type { StoredCopy } from "../../store/recovery.ts";
import { ignoreConveyorError } from "../nodes/holders.ts";
import type { Holding, PartitionSpans, Room, RoomRequest } from "../nodes/messages.ts";
import { type CountedSpan, hasAll, packSpan, unpackSpan } from "../nodes/spans.ts";
import type { CopyParts } from "../../copy_parts.ts";

export type ComparisonsOptions = CopyParts & {
  readonly driver: { rangesOf(partition: Partition): readonly Range[] | undefined };
};

/** Questions between nodes about what they have, and the answers. */
export class Comparisons {
  /** Many partitions are claimed in parts, which share one answer. */
  #room: { readonly key: string; readonly at: Millis; readonly id: NodeId | undefined } | undefined;

  constructor(private readonly options: ComparisonsOptions) {}

  /** What the owner has of each span. */
  async offer(
    owner: NodeId,
    { sourceId, partition, epoch }: PartitionEpoch,
    spans: readonly CountedSpan[],
    allOf?: NodeId,
  ): Promise<readonly Holding[]> {
    const { nodeId, holders } = this.options;
    const offer = { sourceId, partition, epoch, spans: spans.map(packSpan) };
    if (owner === nodeId) return this.holdingsOf(offer);
    return await holders.call(owner, "offer", { allOf, ...offer });
  }

  /** Whether the owner has these records of an earlier owner, and a copy of them. */
  async isCopiedBy(
    owner: NodeId,
    { sourceId, number: partition }: Partition,
    parts: readonly RunPart[],
  ): Promise<boolean> {
    const [start, end] = [parts[0], parts.at(-1)];
    const { epoch, copies } = getOwnership(this.options.plane.localState, { sourceId, partition });
    const sizes = parts.flatMap(({ run, from, to }) => [...run.sizes.subarray(from, to)]);
    const bytes = sizes.reduce((sum, size) => sum + size, 0);
    if (!start || !end || copies === undefined || bytes < COPY_LIMITS.offerBytes) return false;
    const [first, last] = [start.run.numberAt(start.from), end.run.numberAt(end.to - 1)];
    const span = { first, last, count: sizes.length };
    const [holding] = await this.offer(owner, { sourceId, partition, epoch }, [span]);
    return holding === "copied";
  }

  /**
   * The node that should take these partitions over, unless this one has room for the copies of the others.
   * If none has, it is the one with the most copies: its own need no room.
   */
  async findRoom(partitions: readonly PartitionId[]): Promise<NodeId | undefined> {
    const { plane, clock } = this.options;
    const owners = new Set(partitions.map((id) => getOwnership(plane.localState, id).owner ?? 0));
    const sourceIds = [...new Set(partitions.map(({ sourceId }) => sourceId))];
    const key = JSON.stringify([sourceIds, [...owners]]);
    const isKnown = this.#room?.key === key &&
      clock.monotonic() - this.#room.at < COPY_LIMITS.catchUpMs;
    const id = isKnown ? this.#room?.id : await this.#askForRoom(sourceIds, owners);
    if (!isKnown) this.#room = { key, at: clock.monotonic(), id };
    return id;
  }

  async #askForRoom(
    sourceIds: readonly string[],
    owners: ReadonlySet<number>,
  ): Promise<NodeId | undefined> {
    const { nodeId, holders } = this.options;
    const askAll = async (totalBytes: number) => {
      const request = { sourceIds, owners: [...owners], totalBytes };
      const others = holders.present.filter((id) => !owners.has(id)).map(async (id) => {
        const room = await holders.call(id, "room", request, COPY_LIMITS.answerMs)
          .catch(ignoreConveyorError);
        return room === undefined ? [] : [{ id, ...room }];
      });
      return [
        { id: nodeId, ...await this.roomFor(request) },
        ...(await Promise.all(others)).flat(),
      ];
    };
    const first = await askAll(0);
    const totalBytes = first.reduce((sum, { bytes }) => sum + bytes, 0);
    if (this.#hasRoom(totalBytes - (first[0]?.bytes ?? 0))) return undefined;
    const rooms = (await askAll(totalBytes)).sort((a, b) => b.bytes - a.bytes);
    return (rooms.find(({ hasRoom }) => hasRoom) ?? rooms[0])?.id;
  }

  holdingsOf({ sourceId, partition: number, epoch, spans }: PartitionSpans): Holding[] {
    const { buffer, driver } = this.options;
    const partition = buffer.findPartition(sourceId, number);
    if (partition?.epoch !== epoch) {
      throw new ConveyorError("unavailable", "this node doesn't own the partition");
    }
    const uncopied = driver.rangesOf(partition)?.filter((range) => !isCopied(range));
    return spans.map(unpackSpan).map((span) => {
      if (!hasAll(partition, span)) return "missing";
      return uncopied?.every(({ first }) => first > span.last) ? "copied" : "stored";
    });
  }

  async roomFor({ sourceIds, owners, totalBytes }: RoomRequest): Promise<Room> {
    const { plane, copyStore } = this.options;
    const sources = new Set(sourceIds);
    const sum = (copies: readonly StoredCopy[]) => copies.reduce((all, it) => all + it.bytes, 0);
    let bytes = 0;
    await copyStore.sweep((copies) => {
      const { owner = 0 } = getOwnership(plane.localState, copies[0]);
      if (!sources.has(copies[0].sourceId) || !owners.includes(owner)) return;
      bytes += sum(copies) - sum(copyStore.finishedOf(copies));
    });
    return { bytes, hasRoom: this.#hasRoom(totalBytes - bytes) };
  }

  /** The store doubles the bytes of one write for its log, which many small writes share. */
  #hasRoom(bytes: number): boolean {
    const { store } = this.options;
    return !store.failed && store.hasDiskSpace("records", Math.max(0, bytes) * 0.6);
  }
}
