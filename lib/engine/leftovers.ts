import { type Cancel, ConveyorError, type Millis } from "../base/mod.ts";
import { internalSourceOf, publicSourceOf } from "../cluster/state/mod.ts";
import type { NoteChange } from "../cluster/storage/mod.ts";
import type { SourceState } from "./buffer/mod.ts";
import { NOTE_KEYS } from "./store/notes.ts";
import type { StoreParts } from "./store_parts.ts";

export type LeftoversOptions = StoreParts & {
  /** Resolves when the node has recovered its ledgers; with false if it stops before. */
  readonly whenStarted: () => Promise<boolean> | true;
  /** Whether the pipeline still has a runner. */
  readonly isDelivering: (pipelineId: string) => boolean;
};

/** Deletions within this time share a sweep. */
const DELAY_MS: Millis = 100;
/** A sweep visits all pipelines, so many of them make it rarer. */
const DELAY_MS_PER_PIPELINE: Millis = 1;
/** The pause while something that is deleted still has records. */
const RETRY_MS: Millis = 1_000;

/**
 * Frees what this node keeps, in memory and on disk, of pipelines and partitions that the replicated state no
 * longer has. Each is freed when its last record has left. Dead letters stay.
 */
export class Leftovers {
  #cancel: Cancel | undefined;
  #isStopped = false;

  constructor(private readonly options: LeftoversOptions) {}

  /** Call when a pipeline or partition may have become a leftover. */
  check(delayMs: Millis = DELAY_MS): void {
    if (this.#isStopped) return;
    const scaledMs = this.options.plane.localState.pipelines.size * DELAY_MS_PER_PIPELINE;
    this.#cancel ??= this.options.timers.after(Math.max(delayMs, scaledMs), () => {
      this.#cancel = undefined;
      void this.#sweep();
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel?.();
  }

  async #sweep(): Promise<void> {
    const { plane, writer, whenStarted } = this.options;
    if (!this.#hasAny() || !await whenStarted()) return;
    try {
      // The state of a node that has just started can lack what its store has.
      await plane.read(() => {}, { consistency: "linearizable" });
    } catch (error) {
      if (!(error instanceof ConveyorError)) throw error;
      return this.check(RETRY_MS);
    }
    // A write that is under way can name an audience, although its records have left the buffer.
    await writer.write({});
    if (this.#isStopped) return;
    const notes = [...this.#freePipelines(), ...this.#freeSources()];
    if (notes.length > 0) await writer.write({ notes });
    if (this.#hasAny()) this.check(RETRY_MS);
  }

  #hasAny(): boolean {
    const isLeftover = (source: SourceState): boolean =>
      this.#isUnknown(source) || this.#findDeletedPartitions(source).length > 0;
    return this.#findDeletedPipelines().length > 0 ||
      Iterator.from(this.options.buffer.sources()).some(isLeftover);
  }

  #findDeletedPipelines(): string[] {
    const { buffer, plane: { localState } } = this.options;
    return Array.from(buffer.backlogs(), ({ pipelineId }) => pipelineId)
      .filter((id) => localState.pipelines.get(id) === undefined);
  }

  #freePipelines(): NoteChange[] {
    const { buffer, audiences, isDelivering } = this.options;
    const removed = buffer.removeBacklogs(
      this.#findDeletedPipelines().filter((id) => !isDelivering(id)),
    );
    return [
      ...Array.from(removed, (id) => ({ key: NOTE_KEYS.ledger(id), value: undefined })),
      ...audiences.removeOf(removed),
    ];
  }

  #freeSources(): NoteChange[] {
    const { buffer, keys } = this.options;
    return [...buffer.sources()].flatMap((source) => {
      for (const number of this.#findDeletedPartitions(source)) source.removeIfUnused(number);
      const isFreed = this.#isUnknown(source) && buffer.removeSourceIfEmpty(source.id);
      return isFreed ? keys.notesToForget(source.id) : [];
    });
  }

  #findDeletedPartitions(source: SourceState): number[] {
    const offsets = this.options.plane.localState.offsets.get(source.id);
    return Array.from(source.partitions(), ({ number }) => number)
      .filter((number) => offsets?.has(number) !== true);
  }

  /** Whether no pipeline reads the source, and it has no offsets. */
  #isUnknown({ id }: SourceState): boolean {
    const { pipelines, plane: { localState } } = this.options;
    const publicId = publicSourceOf(id);
    return [publicId, internalSourceOf(publicId)].every((it) => !localState.offsets.get(it)) &&
      pipelines.allPipelinesOf(localState, publicId).length === 0;
  }
}
