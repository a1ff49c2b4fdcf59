import { type Cancel, type Millis, RECORD_LIMITS } from "../../base/mod.ts";
import type { MemoryBudget } from "../../base/memory/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { PackedItems } from "../../cluster/storage/mod.ts";
import type { Partition, Provisional, RecordRun, StateChange } from "../buffer/mod.ts";
import type { Copier } from "../intake/push_writer.ts";
import type { NodeParts } from "../node_parts.ts";
import type { Audiences } from "../store/audiences.ts";
import type { RecordWriter } from "../store/record_writer.ts";
import type { StoreRepair } from "../store/store_repair.ts";
import type { Unconfirmed } from "../store/unconfirmed.ts";
import { toItems } from "./encode_read.ts";
import { WAITING } from "../intake/pushed_items.ts";

export type LateWritesOptions = NodeParts & {
  readonly writer: RecordWriter;
  readonly repair: StoreRepair;
  readonly audiences: Audiences;
  readonly unconfirmed: Unconfirmed;
  readonly copier: Copier;
  readonly memory: Pick<MemoryBudget, "isFullOfReads">;
  readonly onAccepted: (count: number) => void;
  /** More of its records can be delivered or committed. */
  readonly onChange: (partition: Partition, pipelineIds: readonly string[]) => void;
};

type Entry = { readonly partition: Partition; readonly run: RecordRun };

const CHECK_INTERVAL_MS: Millis = 100;
/** Bytes per write, unless a run is larger. Encoding them blocks the event loop. */
const WRITE_BYTES = 2 ** 20;

/** Stores and copies provisional runs that do not finish at once, which makes them accepted. */
export class LateWrites {
  /** Runs that cannot wait for their time. */
  readonly #awaited = new Map<RecordRun, PromiseWithResolvers<boolean>>();
  #cancelTimer: Cancel | undefined;
  #writing: Promise<void> | undefined;
  #isStopped = false;

  constructor(private readonly options: LateWritesOptions) {
    options.buffer.provisional.onEnded = (run, isAccepted) => {
      if (isAccepted) options.onAccepted(run.count);
      this.#awaited.get(run)?.resolve(true);
      this.#awaited.delete(run);
    };
  }

  /**
   * Stores the run now, and those before it. Resolves when it is accepted or dropped; with false if the
   * node stops first.
   */
  secure(run: RecordRun): Promise<boolean> {
    if (run.provisional === undefined || this.#isStopped) return Promise.resolve(!run.provisional);
    const awaited = this.#awaited.get(run) ?? Promise.withResolvers<boolean>();
    this.#awaited.set(run, awaited);
    this.check();
    return awaited.promise;
  }

  /** Calls `secure` for each selected run. */
  async secureAll(isSelected: (entry: Entry) => boolean): Promise<void> {
    const entries = this.#storable().filter(isSelected);
    await Promise.all(entries.toArray().map(({ run }) => this.secure(run)));
  }

  /** Before a stop or a hand-over. Without a disk or a holder it gives up, and the source reads them again. */
  async flush(): Promise<void> {
    const late = Promise.withResolvers<void>();
    const cancel = this.options.timers.after(RECORD_LIMITS.lateWriteMs, late.resolve);
    await Promise.race([this.secureAll(() => true), late.promise]).finally(cancel);
  }

  /** Call when a run was added. An idle node has no timer. */
  watch(): void {
    const { buffer, timers } = this.options;
    if (this.#isStopped || buffer.provisional.bytes === 0) return;
    this.#cancelTimer ??= timers.after(CHECK_INTERVAL_MS, () => {
      this.#cancelTimer = undefined;
      this.check();
      this.watch();
    });
  }

  /** Call when a commit has ended. */
  check(): void {
    if (this.#writing !== undefined || this.options.buffer.provisional.bytes === 0) return;
    this.#writing = Promise.resolve().then(() => this.#writeDue());
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer?.();
    for (const { resolve } of this.#awaited.values()) resolve(false);
  }

  /**
   * Stores the runs that are still in memory with their outcomes, after the last commit of a stop. Without a
   * majority, finished runs are among them. Throws ConveyorError if the disk cannot be written.
   */
  async storeRest(): Promise<void> {
    const { buffer, writer, audiences, unconfirmed } = this.options;
    await this.#writing;
    const rest = this.#storable().filter(({ partition, run }) =>
      !run.isStored && run.provisional?.epoch === partition.epoch
    ).toArray();
    if (rest.length === 0) return;
    const packed = rest.map(({ run }) => {
      buffer.keep(run, run.count);
      return toItems(run, run.freezePosition());
    });
    // A stored record counts when the offset passes it, also by a commit whose outcome is unknown.
    const uncounted = [...new Set(rest.map(({ partition }) => partition))]
      .flatMap((partition) => unconfirmed.onRemoved(partition));
    const notes = [...audiences.unstoredDefinitions().notes, ...uncounted];
    const positions = await writer.writeOnce({ packed, notes });
    let at = 0;
    for (const { run } of rest) run.markStored(positions.slice(at, at += run.count), run.storedAt);
    const stateChanges = rest.flatMap(({ run }) => outcomesOf(run));
    if (stateChanges.length > 0) await writer.writeOnce({ stateChanges });
  }

  #storable(): IteratorObject<Entry> {
    return this.options.buffer.provisional.entries().filter(({ partition }) =>
      !partition.isUnstored
    );
  }

  async #writeDue(): Promise<void> {
    const { store, repair } = this.options;
    for (let due; !this.#isStopped && (due = this.#findDue()).length > 0;) {
      // Sources pause earlier, so the reserve has room for what they have read.
      if (store.hasDiskSpace("outputs", 0)) await this.#write(due);
      else if (!await repair.waitForDiskSpace("outputs")) break;
    }
    this.#writing = undefined;
  }

  /** Those of the next write. */
  #findDue(): Entry[] {
    const { buffer, clock } = this.options;
    const now = clock.monotonic();
    const unstored = this.#storable().filter(({ run }) => !run.isStored);
    const found: Entry[] = [];
    const { isFullOfReads } = this.options.memory;
    let bytes = 0;
    for (const [partition, entries] of Map.groupBy(unstored, (it) => it.partition)) {
      const isFinishing = entries[0]?.run.provisional?.isFinishing?.();
      const readBefore = now - (isFinishing ? RECORD_LIMITS.finishingMs : RECORD_LIMITS.unstoredMs);
      // The source would run out of memory, and wait for a write that is certain to come.
      const isUrgent = !isFinishing &&
        buffer.provisional.totalBytesOf(partition.sourceId) > RECORD_LIMITS.unstoredSourceBytes;
      const isLate = (run: RecordRun): boolean =>
        isFullOfReads || run.storedAt <= readBefore ||
        (isUrgent && run.provisional?.isLasting?.() === true);
      const isDue = ({ run }: Entry): boolean => this.#awaited.has(run) || isLate(run);
      const due = entries.slice(0, entries.findLastIndex(isDue) + 1);
      for (const entry of canStore(partition, due) ? due : []) {
        found.push(entry);
        bytes = entry.run.sizes.reduce((sum, size) => sum + size, bytes);
        if (bytes >= WRITE_BYTES) return found;
      }
    }
    return found;
  }

  async #write(due: readonly Entry[]): Promise<void> {
    const { buffer, writer, audiences, repair, onChange } = this.options;
    const definitions = audiences.unstoredDefinitions();
    const packed = due.map(({ run }) => {
      const bytes = run.freezePosition();
      setPhase(run, "writing");
      buffer.keep(run, run.count);
      return toItems(run, bytes);
    });
    let stored: readonly number[];
    try {
      stored = await writer.writeOnce({ packed, notes: definitions.notes });
    } catch (error) {
      for (const { partition, run } of due) {
        setPhase(run, "memory");
        onChange(partition, []);
      }
      return void await repair.waitForRepair(error);
    }
    definitions.markStored();
    let at = 0;
    due.forEach(({ run }, i) => {
      run.markStored(stored.slice(at, at += run.count), run.storedAt);
      adoptSizes(run, packed[i] as PackedItems);
      run.memory = undefined;
    });
    const stateChanges = due.flatMap((entry) => this.#onStored(entry));
    // No commit passes a run before its outcomes are on disk: after a crash, no ledger would count them.
    if (stateChanges.length > 0) await writer.write({ stateChanges });
    for (const entry of due) void this.#acceptWhenCopied(entry);
  }

  /** Returns what has to change in the store. */
  #onStored({ partition, run }: Entry): StateChange[] {
    const { buffer, copier } = this.options;
    if (run.provisional === undefined) {
      // It was dropped during its write.
      buffer.keep(run, -run.count);
      return run.stateChanges(0, run.count, 0);
    }
    copier.add(partition, run, { needsAck: false });
    return outcomesOf(run);
  }

  async #acceptWhenCopied({ partition, run }: Entry): Promise<void> {
    const { copier, timers, onChange } = this.options;
    setPhase(run, "copying");
    onChange(partition, []);
    while (run.provisional !== undefined && !this.#isStopped) {
      if (await copier.whenCopied([partition], () => {})) this.#acceptUpTo(partition, run);
      else await sleep(timers, CHECK_INTERVAL_MS);
    }
  }

  /** With the runs before it, so that no accepted record follows one that can be dropped. */
  #acceptUpTo(partition: Partition, last: RecordRun): void {
    const { buffer, onChange } = this.options;
    if (last.provisional === undefined) return;
    for (const { run } of partition.numbered.partsIn(1n, last.last)) {
      if (run.provisional !== undefined) buffer.provisional.end(run, true);
    }
    onChange(partition, last.audience.pipelineIds);
  }
}

/** A run is not written and committed at the same time: each would count it. */
function canStore(partition: Partition, due: readonly Entry[]): boolean {
  const first = due[0]?.run;
  if (first?.provisional?.epoch !== partition.epoch) return false;
  return first.first > partition.proposedOffset &&
    (due.at(-1) as Entry).run.last > partition.finishedOffset();
}

function outcomesOf(run: RecordRun): StateChange[] {
  return run.stateChanges(0, run.count).filter(({ state }) => state !== WAITING);
}

function setPhase({ provisional }: RecordRun, phase: Provisional["phase"]): void {
  if (provisional !== undefined) provisional.phase = phase;
}

/** Until now they were estimates, but they limit the requests between nodes. */
function adoptSizes({ sizes }: RecordRun, items: PackedItems): void {
  for (let i = 0; i < sizes.length; i++) sizes[i] = items.payloadBytes(i);
}
