import {
  type Backoff,
  backoffPause,
  type FailureKind,
  messageOf,
  type Millis,
} from "../../base/mod.ts";
import { sleep, unlessAborted } from "../../base/wait.ts";
import type { Partition } from "../buffer/mod.ts";
import {
  findFailureKind,
  type Progress,
  type Push,
  type SourceStep,
  type StepStatus,
  type Storage,
} from "../../steps/mod.ts";
import type { Logger } from "../../base/telemetry/mod.ts";
import { Posts, type PostsOptions } from "./posts.ts";
import { openQueueIntake } from "./queue_intake.ts";
import type { Reading } from "./read_intake.ts";
import { SourceMemory } from "./source_memory.ts";
import { UnfinishedPushes } from "./unfinished_pushes.ts";
import { openPosition } from "../catalog/mod.ts";

export type PartitionRunOptions = PostsOptions & {
  readonly source: SourceStep;
  readonly pipelineId: string;
  /** The source whose partitions it runs on: `sourceId`, or its internal one for a queue on a node. */
  readonly storedSourceId: string;
  readonly status: StepStatus;
  readonly logger: Logger;
  /** `isRebased`: see `Progress.rebase`. */
  readonly storage: (isRebased: boolean) => Storage;
  /** See `sealPosition` and `stateFor`. */
  readonly seal: (state: Uint8Array) => Uint8Array;
  readonly unseal: (bytes: Uint8Array) => Uint8Array;
  /** See `Progress.flush`. */
  readonly flush: () => void;
  /** See `Progress.secureFinished`. */
  readonly secureFinished: () => Promise<boolean>;
  /** Whether this failure of the source ends the run. */
  readonly failsForGood: (error: unknown) => boolean;
  readonly onStopped: () => void;
  readonly onEnded: () => void;
};

const RETRY: Backoff = { initial: 200, max: 2_000 };
/** A source that has no new records, but has not failed for so long, has no problem any more. */
const RECOVERY_MS = 5_000;

/** Reads one partition of a built-in source, until it ends or is stopped. */
export class PartitionRun {
  readonly ended: Promise<void>;
  hasEnded = false;
  /** Whether the source has read any record in this run. */
  hasRead = false;
  /** Why it has ended early. */
  failure: string | undefined;
  readonly #abort = new AbortController();
  #posts: Posts | undefined;
  #unfinished: UnfinishedPushes | undefined;
  #mustStay: (() => boolean) | undefined;

  /** `partition` is undefined for a source that runs on all nodes and has no position. */
  constructor(
    private readonly options: PartitionRunOptions,
    private readonly number: number,
    private readonly partition: Partition | undefined,
  ) {
    if (partition !== undefined) {
      partition.stopSource = () => this.stop();
      if (this.#isQueue) partition.isFetching = true;
      else partition.readEpoch = partition.epoch;
    }
    this.ended = this.#run().finally(() => {
      if (partition !== undefined) partition.isFetching = false;
      this.hasEnded = true;
      options.onEnded();
    });
  }

  get #isQueue(): boolean {
    return this.options.storedSourceId !== this.options.sourceId;
  }

  /** See `Progress.stayWhile`. */
  get mustStay(): boolean {
    return !this.hasEnded && this.#mustStay?.() === true;
  }

  /** Since when the oldest unfinished record has been in the source, if that is known. */
  get oldestUnfinishedAt(): Millis | undefined {
    return this.isOutdated ? undefined : this.#unfinished?.oldestAt;
  }

  /** Whether it was stopped, as by the end of its epoch. */
  get isOutdated(): boolean {
    return this.#abort.signal.aborted;
  }

  stop(): void {
    // The partition may go on at another node.
    this.#report(undefined);
    this.options.status.report({ kind: "wait", key: this.number, text: undefined });
    this.options.status.setLag(this.number, undefined);
    this.options.status.setRetainedBytes(undefined);
    if (this.isOutdated) return;
    this.#abort.abort();
    this.options.onStopped();
  }

  async #run(): Promise<void> {
    const { sourceId, timers, logger } = this.options;
    const { signal } = this.#abort;
    for (let failures = 0; !signal.aborted;) {
      const onWorking = () => this.#report(undefined);
      const cancelTimer = timers.after(RECOVERY_MS, onWorking);
      try {
        await this.#read(() => {
          failures = 0;
          onWorking();
        });
        cancelTimer();
        return onWorking();
      } catch (error) {
        cancelTimer();
        if (signal.aborted) return;
        const message = messageOf(error);
        this.#report(message, findFailureKind(error));
        if (this.options.failsForGood(error)) {
          return void (this.failure = message);
        }
        const fields = { source: sourceId, partition: this.number, error: message };
        logger.warn("cannot read from the source; retrying", fields);
        await sleep(timers, backoffPause(RETRY, ++failures), signal).catch(() => {});
      }
    }
  }

  #report(text: string | undefined, failureKind?: FailureKind): void {
    if (this.#abort.signal.aborted) return;
    this.options.status.report({ kind: "wait", key: `run ${this.number}`, text, failureKind });
  }

  async #read(onProgress: () => void): Promise<void> {
    const { partition, options: { records, pipelineId } } = this;
    const { signal } = this.#abort;
    if (partition === undefined) return await this.#receive(onProgress);
    const admitted = records.startGate?.whenAdmitted(pipelineId);
    if (admitted !== undefined) await unlessAborted(admitted, signal);
    signal.throwIfAborted();
    if (this.#isQueue) return await this.#fetch(partition, onProgress);
    const waitForRoom = (): Promise<void> => records.reads.whenRoom(partition, signal);
    const memory = new SourceMemory(records.memory, signal, waitForRoom);
    await this.#readOwned(partition, memory, onProgress).finally(() => memory.close());
  }

  async #fetch(partition: Partition, onProgress: () => void): Promise<void> {
    const { signal } = this.#abort;
    const { intake, post } = openQueueIntake(this.options, partition, signal);
    const push: Push = async (records) => {
      const outcome = await post(records);
      onProgress();
      return outcome;
    };
    const { source, records: { memory } } = this.options;
    const read = { partition: this.number, from: undefined, push, signal };
    await memory.withShare((getFetchBytes) =>
      source.run({ ...read, intake: { ...intake, getFetchBytes } })
    );
  }

  async #receive(onProgress: () => void): Promise<void> {
    const { signal } = this.#abort;
    const posts = this.#posts ??= new Posts(this.options, this.number, signal);
    const push: Push = async (records, sender) => {
      const duplicateCount = records.length === 0 ? 0 : await posts.post(records, sender);
      onProgress();
      return { duplicateCount };
    };
    await this.options.source.run({ partition: this.number, from: undefined, push, signal });
  }

  async #readOwned(
    partition: Partition,
    memory: SourceMemory,
    onProgress: () => void,
  ): Promise<void> {
    const { source, sourceId, plane, records: router, storage, seal, unseal } = this.options;
    const { signal } = this.#abort;
    await router.positions.load(partition);
    const latest = router.positions.latest(partition);
    let sequence = latest?.sequence ?? 0n;
    let isRebased = false;
    let waitingSince: Millis | undefined;
    let onPause: Reading["onPause"];
    const unfinished = this.#unfinished = new UnfinishedPushes(() => partition.committedOffset);
    const push: Push = async (records) => {
      signal.throwIfAborted();
      if (records.length === 0) return { duplicateCount: 0 };
      this.hasRead = true;
      const last = records.at(-1)?.sequence ?? sequence;
      const since = waitingSince ?? records.at(0)?.eventTimeMs;
      if (since !== undefined && since > 0) unfinished.add(last, since);
      const reading = { signal, seal, storage: storage(isRebased), onPause, held: memory };
      isRebased = false;
      const duplicateCount = await router.reads.add(partition, records, reading);
      memory.onPushed();
      sequence = last;
      if (duplicateCount > 0) router.onProgress(partition);
      onProgress();
      return { duplicateCount };
    };
    const progress: Progress = {
      usedUpTo: partition.nextNumber - 1n,
      isFinished: (sequence) => partition.hasFinished(sequence),
      rebase: () => void (isRebased = true),
      flush: this.options.flush,
      secureFinished: this.options.secureFinished,
      setWaitingSince: (at) => waitingSince = at,
      setName: (name) => partition.name = name,
      onPause: (listener) => onPause = listener,
      stayWhile: (condition) => this.#mustStay = condition,
      committed: () => {
        const current = plane.localState.offsets.get(sourceId)?.get(this.number);
        return {
          offset: current?.offset ?? 0n,
          position: current?.position && openPosition(current.position.bytes).state,
        };
      },
      mark: (state) => {
        if (signal.aborted) return;
        router.positions.mark(partition, { sequence, bytes: seal(state) });
        router.onProgress(partition);
      },
    };
    signal.throwIfAborted();
    const from = latest && { sequence, position: unseal(latest.bytes) };
    await source.run({ partition: this.number, from, push, signal, progress, memory });
    // A partition outlives its input until the retention ends, but only unfinished records can pause it.
    if (partition.committedOffset >= sequence) partition.name = "";
  }
}
