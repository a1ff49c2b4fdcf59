import { type Cancel, ConveyorError, type Millis, RECORD_LIMITS } from "../../base/mod.ts";
import { sleep, unlessAborted, yieldToIo } from "../../base/wait.ts";
import type { Backpressure, CreditPriority } from "../buffer/mod.ts";
import type { DiskUse } from "../../cluster/storage/mod.ts";
import type { RecordBatch } from "../wire/record_batch.ts";
import { KeyExpiry } from "./key_expiry.ts";
import { PostLines } from "./post_line.ts";
import { type PushClient, PushProgress, type PushResult } from "./push.ts";
import {
  type PendingWrite,
  type Placement,
  PushAdmitter,
  type SourcePipelines,
} from "./push_admitter.ts";
import { findStep, readsQueue } from "../catalog/mod.ts";
import type { StoreParts } from "../store_parts.ts";
import { type Copier, type HandedOver, PushWriter } from "./push_writer.ts";

export type IntakeOptions = StoreParts & {
  readonly placement: Placement;
  readonly copier: Copier;
  /** Whether no node takes copies now. */
  readonly lacksHolder: () => boolean;
};

export type PushOptions = HandedOver & {
  /** If false, the push ends when the next record has to wait. */
  readonly canWait?: boolean;
  /** If false, a post without room does not keep its turn, since its records do not come together again. */
  readonly comesAgain?: boolean;
  /** Set for records that an earlier owner hands over: the pipelines that they enter. */
  readonly pipelineIds?: readonly string[] | undefined;
};

/** Response to a source that requests credits. */
export type CreditGrant = {
  readonly credits: number;
  /** Number of records that the buffer can admit now, from any source. */
  readonly freeCapacity: number;
  readonly backpressure: Backpressure;
};

/** Pushed records since the start of the node, by result. */
export type IntakeCounts = {
  readonly accepted: number;
  readonly duplicate: number;
  readonly rejected: number;
};

const HOLDER_CHECK_MS: Millis = 100;
const LINE_CHECK_MS: Millis = 250;

/**
 * Accepts pushed records. One write stores all admitted records of a push; they are acknowledged once
 * it is on disk, and in a cluster on a second one. While the buffer is full or the disk cannot be written, pushes wait.
 */
export class Intake {
  readonly #admitter: PushAdmitter;
  readonly #writer: PushWriter;
  readonly #keyExpiry: KeyExpiry;
  readonly #lines: PostLines;
  #cancelLineCheck: Cancel | undefined;
  /** Resumes pushes that wait for capacity in these pipelines. */
  readonly #waiting = new Map<() => void, SourcePipelines>();
  /** How often capacity was released. */
  #releaseCount = 0;
  readonly #counts = { accepted: 0, duplicate: 0, rejected: 0 };
  #isStopped = false;

  constructor(private readonly options: IntakeOptions) {
    const { buffer, audiences, placement, copier, pipelines } = options;
    // With `dead_letter`, only a pipeline that is filled makes room.
    const takesWhole = (id: string, sourceId: string) =>
      this.#takesPosts(id, sourceId) && pipelines.get(id)?.spec.whenFull === "pause";
    const lines = this.#lines = new PostLines(options.clock);
    this.#admitter = new PushAdmitter(buffer, audiences, placement, copier, takesWhole, lines);
    this.#writer = new PushWriter(options);
    this.#keyExpiry = new KeyExpiry(buffer, options.timers);
  }

  /** Whether a post waits for more room than the pipeline has. */
  hasWaitingPost(pipelineId: string): boolean {
    return this.#waiting.values().some((pipelines) =>
      pipelines.keys().some((sourceId) => this.#takesPosts(pipelineId, sourceId))
    );
  }

  get counts(): IntakeCounts {
    return { ...this.#counts };
  }

  /**
   * Accepts batches in order. Resolves when every record has a result and the accepted ones are on disk,
   * or already when this node doesn't own the partition of the next record, or, without `canWait`, when
   * there is no room for it. Fails with ConveyorError: `cancelled` (the client disconnected),
   * `unavailable` (the node is stopping).
   */
  async push(
    batches: readonly RecordBatch[],
    client: PushClient,
    { comesAgain = true, ...options }: PushOptions = {},
  ): Promise<PushResult> {
    const push = new PushProgress(batches);
    try {
      return await this.#push(push, client, options);
    } finally {
      if (push.isComplete || !comesAgain) this.#lines.leave(push);
      else this.#lines.keepForRepeat(push);
    }
  }

  async #push(
    push: PushProgress,
    client: PushClient,
    { canWait = true, pipelineIds, ...origin }: PushOptions,
  ): Promise<PushResult> {
    const { batches } = push;
    // A built-in source has just encoded the records, which takes as long as admitting them.
    const isLong = client.isBuiltIn &&
      batches.some(({ records }) => records.length > RECORD_LIMITS.unpausedRecords);
    for (;;) {
      if (isLong) await yieldToIo(this.options.timers);
      const releaseCount = this.#releaseCount;
      const pipelines = pipelineIds === undefined
        ? await this.findPipelines(push.sourceIds, client.isDraining)
        : new Map(push.sourceIds.map((id) => [id, pipelineIds]));
      this.#throwIfEnded(client);
      if (pipelineIds === undefined && this.#mustNotStore(pipelines, canWait)) {
        if (!canWait) return push;
        this.#pause(push, pipelines, client);
        await sleep(this.options.timers, HOLDER_CHECK_MS);
        continue;
      }
      if (pipelineIds !== undefined && this.#defersHandOver(origin)) return push;
      const write = await this.#store(push, pipelines, client, pipelineIds && origin);
      if (write === undefined) continue;
      const isFull = !push.isComplete && !write.isFenced;
      this.#watchLines();
      if (isFull) this.options.events.onFull(new Set([...pipelines.values()].flat()));
      if (!isFull || !canWait) {
        for (const { result, count } of push.results.flat()) this.#counts[result.status] += count;
        return push;
      }
      await this.#waitForCapacity(push, pipelines, client, releaseCount);
    }
  }

  /**
   * Grants credits for records that `sourceId` may send. `pipelineId` is a pipeline that must take them,
   * or "". Fails with ConveyorError `not_found` if no pipeline does.
   */
  async grant(
    sourceId: string,
    requested: number,
    priority: CreditPriority,
    pipelineId = "",
  ): Promise<CreditGrant> {
    const pipelineIds = (await this.findPipelines([sourceId])).get(sourceId) ?? [];
    const takesRecords = pipelineIds.some((id) => pipelineId === "" || id === pipelineId);
    if (!takesRecords) {
      const pipeline = pipelineId === ""
        ? "no enabled pipeline takes"
        : `pipeline ${JSON.stringify(pipelineId)} does not take`;
      const message = `${pipeline} records of source ${JSON.stringify(sourceId)}`;
      throw new ConveyorError("not_found", message);
    }
    const { buffer, clock, repair, pipelines } = this.options;
    // The others make space when a push waits for them.
    const limiting = pipelineIds.filter((id) => pipelines.get(id)?.spec.whenFull !== "dead_letter");
    const backlogs = limiting.map((id) => buffer.backlog(id));
    const backpressure = this.#backpressureOf(limiting);
    const limit = repair.isActive ? 0 : requested;
    const now = clock.monotonic();
    const credits = buffer.flow.grantCredits(sourceId, backlogs, limit, priority, now);
    const freeCapacity = repair.isActive ? 0 : buffer.flow.freeCapacity(backlogs);
    return { credits, freeCapacity, backpressure };
  }

  /** For records that a built-in source has read. */
  addCount(result: keyof IntakeCounts, count: number): void {
    this.#counts[result] += count;
  }

  /** The number of records that these pipelines can take now. If that is 0, it asks them for room. */
  findRoom(pipelineIds: readonly string[]): number {
    const room = this.options.buffer.freeCapacity(pipelineIds);
    if (room === 0) this.options.events.onFull(pipelineIds);
    return room;
  }

  /** Resolves when records have left the buffer, or `signal` is aborted. */
  async whenReleased(signal: AbortSignal): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#waiting.set(resolve, new Map());
    await unlessAborted(promise, signal);
    this.#waiting.delete(resolve);
  }

  /** See `Partition.vouch`. */
  vouch(sourceId: string, number: number, offset: bigint, sequence: bigint): void {
    const partition = this.options.buffer.findPartition(sourceId, number);
    if (partition === undefined || !partition.hasEarlierOwners) return;
    partition.vouch(offset, sequence);
    this.options.events.onDeliverable(partition);
  }

  /** Records have left the buffer: resumes pushes that wait for capacity. */
  onCapacityReleased(): void {
    this.#releaseCount++;
    const waiting = [...this.#waiting.keys()];
    this.#waiting.clear();
    for (const resume of waiting) resume();
  }

  /** Pushes that wait fail with `unavailable`. */
  stop(): void {
    this.#isStopped = true;
    this.#keyExpiry.stop();
    this.#cancelLineCheck?.();
    this.onCapacityReleased();
  }

  /** Time alone can end a turn, and so give room to the posts behind it. */
  #watchLines(): void {
    if (this.#lines.isEmpty || this.#isStopped) return;
    this.#cancelLineCheck ??= this.options.timers.after(LINE_CHECK_MS, () => {
      this.#cancelLineCheck = undefined;
      if (this.#lines.expire()) this.onCapacityReleased();
      this.#watchLines();
    });
  }

  /**
   * A post that gets status 503 must not be on the disk, or get there later. One that another node has
   * forwarded does not notice that its client is gone, so it cannot wait here.
   */
  #mustNotStore(pipelines: SourcePipelines, canWait: boolean): boolean {
    const { repair, lacksHolder } = this.options;
    const lacksDisk = !canWait && this.#lacksDisk();
    if (!(lacksDisk || lacksHolder()) || !this.#isPost(pipelines)) return false;
    if (lacksDisk) void repair.waitForDiskSpace("records");
    return true;
  }

  /** The earlier owner tries again. While it waits for a response, it hands over to no other node. */
  #defersHandOver({ keptBy, isOwnCopy }: HandedOver): boolean {
    if (keptBy !== undefined || isOwnCopy || !this.#lacksDisk("outputs")) return false;
    void this.options.repair.waitForDiskSpace("outputs");
    return true;
  }

  #lacksDisk(use: DiskUse = "records"): boolean {
    const { store } = this.options;
    return store.failed || !store.hasDiskSpace(use, 0);
  }

  #isPost(pipelines: SourcePipelines): boolean {
    return pipelines.entries().some(([source, ids]) =>
      ids.some((id) => this.#takesPosts(id, source))
    );
  }

  #takesPosts(pipelineId: string, sourceId: string): boolean {
    const stages = this.options.pipelines.get(pipelineId)?.spec.stages ?? [];
    return stages.some((stage) =>
      stage.stageType === "source" && stage.selector.serviceName === sourceId &&
      (findStep("source", stage.builtin)?.push !== undefined || readsQueue(stage))
    );
  }

  /** Admits and stores records. Returns undefined if nothing could be stored. */
  async #store(
    push: PushProgress,
    pipelines: SourcePipelines,
    client: PushClient,
    handedOver: HandedOver | undefined,
  ): Promise<PendingWrite | undefined> {
    const { repair, clock, copier } = this.options;
    // The disk can be full of records that wait for those of an earlier owner.
    const use = handedOver?.isOwnCopy ? "moves" : handedOver ? "outputs" : "records";
    if (this.#lacksDisk(use)) {
      await this.#waitForDisk(push, pipelines, client, repair.waitForDiskSpace(use));
      return undefined;
    }
    const start = push.position();
    const pending = this.#admitter.admit(
      push,
      pipelines,
      clock.wall(),
      handedOver !== undefined,
      client.isDraining,
    );
    try {
      await this.#writer.write(pending, handedOver);
    } catch (error) {
      this.#writer.withdraw(pending);
      push.rewind(start);
      await this.#waitForDisk(push, pipelines, client, repair.waitForRepair(error));
      return undefined;
    }
    if (pending.runs.length > 0) client.onStored?.();
    if (handedOver?.keptBy !== undefined || handedOver?.isOwnCopy) return pending;
    const copied = copier.whenCopied(
      pending.partitions,
      () => this.#pause(push, pipelines, client),
    );
    if (copied !== true) void copied.then(() => this.#writer.onCopied(pending));
    if (copied === true || await unlessAborted(copied, client.signal)) return pending;
    this.#throwIfEnded(client);
    // The next owner answers for the records.
    push.rewind(start);
    pending.isFenced = true;
    return pending;
  }

  /** Resolves when capacity was released after `releaseCount`. */
  async #waitForCapacity(
    push: PushProgress,
    pipelines: SourcePipelines,
    client: PushClient,
    releaseCount: number,
  ): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#waiting.set(resolve, pipelines);
    for (const backpressure of this.#backpressureOfAll(push, pipelines)) {
      if (backpressure.pause || this.#isPost(pipelines)) client.onBackpressure(backpressure);
    }
    // Records may have left while the push was being stored.
    if (releaseCount !== this.#releaseCount) resolve();
    await unlessAborted(promise, client.signal);
    this.#waiting.delete(resolve);
    this.#throwIfEnded(client);
  }

  async #waitForDisk(
    push: PushProgress,
    pipelines: SourcePipelines,
    client: PushClient,
    repaired: Promise<boolean>,
  ): Promise<void> {
    this.#pause(push, pipelines, client);
    const canContinue = await unlessAborted(repaired, client.signal);
    this.#throwIfEnded(client);
    if (!canContinue) throw new ConveyorError("unavailable", "the node is stopping");
  }

  #pause(push: PushProgress, pipelines: SourcePipelines, client: PushClient): void {
    const [backpressure] = this.#backpressureOfAll(push, pipelines);
    if (backpressure === undefined) return;
    client.onBackpressure({ ...backpressure, level: "critical", pause: true });
  }

  /** One entry per source that has a pipeline. */
  #backpressureOfAll({ sourceIds }: PushProgress, pipelines: SourcePipelines): Backpressure[] {
    return sourceIds.map((id) => pipelines.get(id) ?? []).filter(({ length }) => length > 0)
      .map((pipelineIds) => this.#backpressureOf(pipelineIds));
  }

  #backpressureOf(pipelineIds: readonly string[]): Backpressure {
    const { buffer, clock, repair } = this.options;
    const backlogs = pipelineIds.map((id) => buffer.backlog(id));
    const backpressure = buffer.flow.backpressure(backlogs, clock.monotonic());
    if (!repair.isActive) return backpressure;
    return { ...backpressure, level: "critical", pause: true, batchSize: 1, resumeAfter: 1_000 };
  }

  /** By the state of this node. `PushRouter` has brought that up to date. */
  async findPipelines(sourceIds: readonly string[], isDraining = false): Promise<SourcePipelines> {
    const { plane, pipelines } = this.options;
    return await plane.read((state) => {
      pipelines.update(state);
      return new Map(sourceIds.map((sourceId) => {
        const enabled = pipelines.pipelinesOf(state, sourceId);
        if (!isDraining) return [sourceId, enabled];
        const takes = (id: string) => enabled.includes(id) || this.#takesPosts(id, sourceId);
        return [sourceId, pipelines.allPipelinesOf(state, sourceId).filter(takes)];
      }));
    }, { consistency: "stale" });
  }

  #throwIfEnded({ signal }: PushClient): void {
    if (signal.aborted) throw new ConveyorError("cancelled", "the source disconnected");
    if (this.#isStopped) throw new ConveyorError("unavailable", "the node is stopping");
  }
}
