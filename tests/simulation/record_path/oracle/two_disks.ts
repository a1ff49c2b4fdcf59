import { appendTo, nodeId } from "../../../../lib/base/mod.ts";
import { decodeCopyHead } from "../../../../lib/engine/mod.ts";
import { decodeItemHead } from "../../../../lib/engine/store/item_head.ts";
import {
  findHeldPartitions,
  getOwnership,
  hasHadWorkers,
  internalSourceOf,
  isOnTwoDisks,
  type PartitionId,
} from "../../../../lib/cluster/state/mod.ts";
import { findPartitions } from "../../../../lib/cluster/state/sources/source_offset_table.ts";
import {
  type DeadLetterKey,
  originOfCopy,
  type RecordStore,
  type RecordWrite,
  REPLAYED,
} from "../../../../lib/cluster/storage/mod.ts";
import type { Invariant } from "../../invariant.ts";
import type { CommittedEntry } from "../../ledger.ts";
import type { Machine } from "../../machine.ts";
import { recordKey } from "../item.ts";
import { CHECKS } from "./audit.ts";
import type { History, SentRecord } from "./history.ts";

/** A `letter` is a dead letter of the node itself, or its replay. An `unknown` item may be on the disk. */
type Entry = {
  readonly kind: "item" | "unknown" | "letter" | "copied letter";
  readonly keys: readonly string[];
};

/** By the position of an item, the key of a dead letter, or a write whose outcome is unknown. */
type Contents = Map<number | string | RecordWrite, Entry>;

/**
 * While the state says so of a partition, each acknowledged record above its offset is on the disks of two
 * voters. This models the loss of any voter and all workers at this moment.
 */
export class TwoDisks implements Invariant {
  readonly name = CHECKS.twoDisks;
  readonly #disks = new Map<number, Contents>();
  /** The lowest internal number that a record without its own has got, by its key; 0 before copies. */
  readonly #numbers = new Map<string, bigint>();
  /** When each node has written records, copies or dead letters. */
  readonly #writeTimes = new Map<number, number[]>();
  #markCount = 0;
  /** A reset of offsets brings no records back, and a bad disk needs time. */
  isActive = true;

  constructor(readonly history: History) {}

  /** Watches what is written to the store, in whatever form. */
  watch({ nodeId }: Machine, store: RecordStore): RecordStore {
    const contents: Contents = this.#disks.get(nodeId) ?? new Map();
    this.#disks.set(nodeId, contents);
    const write = store.write.bind(store);
    store.write = async (change) => {
      const keys = payloadsOf(change).map(findKeys);
      contents.set(change, { kind: "unknown", keys: keys.flat() });
      // While the outcome is unknown, a dead letter needs no copy, and a copy counts.
      for (const [name, { kind, keys }] of removalsOf(change, contents)) {
        if (kind === "letter") contents.delete(name);
        else if (kind === "item") contents.set(name, { kind: "unknown", keys });
      }
      const letters = lettersOf(change);
      for (const [name, it] of letters) if (it.kind !== "letter") contents.set(name, it);
      for (const [i, head] of headsOf(change).entries()) {
        const [key = ""] = keys[i] ?? [];
        if (decodeCopyHead(head) !== undefined) continue;
        const { sequence } = decodeItemHead(head).id;
        if (sequence <= (this.#numbers.get(key) ?? sequence)) this.#numbers.set(key, sequence);
      }
      const positions = await write(change);
      contents.delete(change);
      if (keys.length > 0) appendTo(this.#writeTimes, nodeId, this.history.world.now);
      const kind = change.removedDeadLetters?.length ? "letter" : "item";
      for (const [i, at] of positions.entries()) contents.set(at, { kind, keys: keys[i] ?? [] });
      for (const [name] of removalsOf(change, contents)) contents.delete(name);
      for (const [name, letter] of letters) contents.set(name, letter);
      return positions;
    };
    return store;
  }

  /** Returns a function that sets the contents of the disk back to the present ones. */
  copy({ nodeId }: Machine): () => void {
    const contents = new Map(this.#disks.get(nodeId));
    return () => void this.#disks.set(nodeId, new Map(contents));
  }

  /** When the node first wrote records, copies or dead letters from this time on. */
  firstWriteFrom({ nodeId }: Machine, time: number): number | undefined {
    return this.#writeTimes.get(nodeId)?.find((at) => at >= time);
  }

  empty({ nodeId }: Machine): void {
    this.#disks.delete(nodeId);
  }

  onCommit({ command }: CommittedEntry): void {
    const { world } = this.history;
    const { reference: state } = world.ledger;
    const { length } = findPartitions(state.offsets, (it) => isOnTwoDisks(state, it));
    const removesWorker = command?.type === "forget_node" &&
      world.machineOf(command.nodeId)?.isWorker;
    if (removesWorker && length < this.#markCount) {
      world.fail(CHECKS.progress, "the removal of a worker has cleared a mark");
    }
    this.#markCount = length;
    this.check();
  }

  check(): void {
    if (!this.isActive) return;
    this.#checkWorkers();
    const { world } = this.history;
    const { reference: state, members } = world.ledger;
    let disks: ReadonlySet<string>[] | undefined;
    for (const [id, records] of this.unfinished()) {
      if (members.length < 2 || !isOnTwoDisks(state, getOwnership(state, id))) continue;
      disks ??= this.#voterIds().map((nodeId) => this.keysOn(nodeId, ["item", "unknown"]));
      for (const key of records.map(recordKey)) {
        const count = disks.filter((keys) => keys.has(key)).length;
        if (count < 2) return world.fail(this.name, `${key} is on ${count}`);
      }
    }
  }

  /** Models the loss of all workers at this moment, also for partitions without a mark. */
  #checkWorkers(): void {
    const { world } = this.history;
    if (!hasHadWorkers(world.ledger.reference.removedNodes.workers)) return;
    const awaited = findHeldPartitions(world.ledger.reference)
      .find(({ nodeId }) => world.machineOf(nodeId)?.isWorker);
    if (awaited) return world.fail(CHECKS.progress, `a gap waits for worker ${awaited.nodeId}`);
    const disks = this.#voterIds().map((id) => this.keysOn(id, ["item", "unknown"]));
    for (const [, records] of this.unfinished()) {
      const key = records.map(recordKey).find((it) => !disks.some((keys) => keys.has(it)));
      if (key !== undefined) return world.fail(this.name, `${key} is on no voter`);
    }
  }

  /**
   * Call when the cluster reports that all is copied. A dead letter that is being copied counts by its record,
   * which the offset has not passed.
   */
  checkLetters(): void {
    const { world, streams } = this.history;
    const { members, reference: { removedNodes } } = world.ledger;
    const voters = members.filter(({ id, voter }) => voter && !removedNodes.has(id));
    if (!this.isActive || voters.length < 2) return;
    const acked = [...streams.values()].flat().filter(({ ackedAt }) => ackedAt !== undefined);
    const disks = this.#voterIds().map((id) =>
      this.keysOn(id, ["item", "unknown", "letter", "copied letter"])
    );
    for (const id of this.#memberIds()) {
      for (const key of this.keysOn(id, ["letter"]).intersection(new Set(acked.map(recordKey)))) {
        world.coverage.count("dead letters and replays found on two disks");
        if (disks.filter((keys) => keys.has(key)).length >= 2) continue;
        return world.fail(
          this.name,
          `the dead letter or replay ${key} of n${id} is not on two voters`,
        );
      }
    }
  }

  /** The acknowledged records above the offset, of each partition that has some. */
  *unfinished(): Generator<readonly [PartitionId, readonly SentRecord[]]> {
    const { world: { ledger: { reference: state } }, streams } = this.history;
    for (const [stream, all] of streams) {
      const [publicId = "", number] = stream.split("/");
      const sourceId = all[0]?.isNumbered ? publicId : internalSourceOf(publicId);
      const partition = Number(number);
      const offset = state.offsets.get(sourceId)?.get(partition)?.offset ?? 0n;
      const records = all.filter((it) =>
        it.ackedAt !== undefined && (it.sequence ?? this.#numbers.get(recordKey(it)) ?? 0n) > offset
      );
      if (records.length > 0) yield [{ sourceId, partition }, records];
    }
  }

  /** A record without an ack need not have a copy. If it is damaged, it becomes a dead letter without a payload. */
  hasUnacked(payload: Uint8Array): boolean {
    const keys = new Set(findKeys(payload));
    return [...this.history.streams.values()].flat().some((it) =>
      it.ackedAt === undefined && keys.has(recordKey(it))
    );
  }

  keysOn(nodeId: number, kinds: readonly Entry["kind"][]): Set<string> {
    const entries = [...this.#disks.get(nodeId)?.values() ?? []];
    return new Set(entries.flatMap(({ kind, keys }) => kinds.includes(kind) ? keys : []));
  }

  #voterIds(): number[] {
    return this.#memberIds().filter((id) => !this.history.world.machineOf(id)?.isWorker);
  }

  /** The mark counts a removed node until the state has forgotten it. */
  #memberIds(): number[] {
    const { removedNodes } = this.history.world.ledger.reference;
    return [...this.#disks.keys()].filter((id) => !removedNodes.has(nodeId(id)));
  }
}

function nameOf({ pipelineId, stageId, position }: DeadLetterKey): string {
  return JSON.stringify([pipelineId, stageId, position]);
}

/** What a node keeps of a replayed dead letter is no second disk, and can outlive the replay. */
function lettersOf({ deadLetters = [] }: RecordWrite): (readonly [string, Entry])[] {
  return deadLetters.filter(({ pipelineId }) => originOfCopy(pipelineId)?.nodeId !== REPLAYED)
    .map((letter) => {
      const kind = originOfCopy(letter.pipelineId) === undefined ? "letter" : "copied letter";
      return [nameOf(letter), { kind, keys: findKeys(letter.payload) }];
    });
}

function removalsOf(
  change: RecordWrite,
  contents: Contents,
): (readonly [number | string, Entry])[] {
  const positions = (change.stateChanges ?? []).filter(({ state }) => state === 0)
    .flatMap(({ position, count = 1 }) => Array.from({ length: count }, (_, i) => position + i));
  return [...positions, ...(change.removedDeadLetters ?? []).map(nameOf)]
    .flatMap((name) => contents.has(name) ? [[name, contents.get(name)!] as const] : []);
}

function payloadsOf({ items = [], packed = [] }: RecordWrite): Uint8Array[] {
  const unpacked = packed.flatMap((some) =>
    Array.from({ length: some.length }, (_, i) => {
      const payload = new Uint8Array(some.payloadBytes(i));
      some.copyPayload(i, payload, 0);
      return payload;
    })
  );
  return [...items.map(({ payload }) => payload), ...unpacked];
}

function headsOf({ items = [], packed = [] }: RecordWrite): Uint8Array[] {
  const unpacked = packed.flatMap((some) =>
    Array.from({ length: some.length }, (_, i) => {
      const head = new Uint8Array(some.headBytes(i));
      some.copyHead(i, head, 0);
      return head;
    })
  );
  return [...items.map(({ head }) => head), ...unpacked];
}

function findKeys(bytes: Uint8Array): string[] {
  const matches = new TextDecoder().decode(bytes).matchAll(/"stream":"([^"]+)","n":(\d+)/g);
  return Array.from(matches, ([, stream = "", n]) => recordKey({ stream, n: Number(n) }));
}
