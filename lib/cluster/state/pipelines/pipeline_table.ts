import { STATE_SIZES } from "../../../base/mod.ts";
import { isExactlyOnce } from "../../../model/pipeline/mod.ts";
import { SortedRecords } from "../collections/sorted_records.ts";
import type { Pipeline } from "./pipeline.ts";

export type ReadonlyPipelineTable = Pick<
  PipelineTable,
  "size" | "memoryBytes" | "changeCount" | "hasExactlyOnce" | "storedSince" | "get" | "values"
>;

const RECENT_CHANGES = 1_024;

export class PipelineTable {
  readonly #byId = new Map<string, Pipeline>();
  readonly #sorted = new SortedRecords<Pipeline>(({ spec }) => spec.id);

  readonly #exactlyOnce = new Set<string>();
  /** The id of each of the last changes. */
  #recent: string[] = [];
  #changeCount = 0;
  #memoryBytes = 0;

  get size(): number {
    return this.#byId.size;
  }

  /** Estimated. */
  get memoryBytes(): number {
    return this.#memoryBytes;
  }

  /** Incremented by every change, also of a pause. */
  get changeCount(): number {
    return this.#changeCount;
  }

  get hasExactlyOnce(): boolean {
    return this.#exactlyOnce.size > 0;
  }

  /** The ids that were stored since this `changeCount`. Undefined after a removal, or after too many changes. */
  storedSince(changeCount: number): readonly string[] | undefined {
    const start = this.#recent.length - (this.#changeCount - changeCount);
    return start < 0 ? undefined : this.#recent.slice(start);
  }

  get(pipelineId: string): Pipeline | undefined {
    return this.#byId.get(pipelineId);
  }

  /** In code-unit order of the ids. */
  values(): Iterable<Pipeline> {
    return this.#sorted;
  }

  toArray(): Pipeline[] {
    return this.#sorted.toArray();
  }

  /**
   * The parallelism of a stage, given as `pipeline/stage` or by its id alone, which finds the first
   * pipeline with such a stage. Undefined if it is not set. O(pipelines).
   */
  parallelismOf(stage: string): number | undefined {
    // Both ids may contain slashes.
    for (let slash = stage.lastIndexOf("/"); slash > 0; slash = stage.lastIndexOf("/", slash - 1)) {
      const pipeline = this.#byId.get(stage.slice(0, slash));
      const found = findParallelism(pipeline, stage.slice(slash + 1));
      if (found !== undefined) return found;
    }
    for (const pipeline of this.#sorted) {
      const found = findParallelism(pipeline, stage);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  put(pipeline: Pipeline): void {
    this.#changeCount++;
    if (this.#recent.push(pipeline.spec.id) > RECENT_CHANGES) this.#recent.shift();
    this.#memoryBytes += estimateBytes(pipeline) - estimateBytes(this.#byId.get(pipeline.spec.id));
    this.#byId.set(pipeline.spec.id, pipeline);
    this.#sorted.put(pipeline);
    if (pipeline.spec.stages.some(isExactlyOnce)) this.#exactlyOnce.add(pipeline.spec.id);
    else this.#exactlyOnce.delete(pipeline.spec.id);
  }

  remove(pipelineId: string): void {
    this.#changeCount++;
    this.#recent = [];
    this.#memoryBytes -= estimateBytes(this.#byId.get(pipelineId));
    this.#byId.delete(pipelineId);
    this.#sorted.remove(pipelineId);
    this.#exactlyOnce.delete(pipelineId);
  }
}

function estimateBytes(pipeline: Pipeline | undefined): number {
  let bytes = 0;
  for (const { config } of pipeline?.spec.stages ?? []) {
    bytes += STATE_SIZES.stage;
    for (const [name, value] of config) bytes += name.length + value.length;
  }
  return bytes;
}

/** In a spec, 0 means "not set". */
function findParallelism(pipeline: Pipeline | undefined, stageId: string): number | undefined {
  return pipeline?.spec.stages.find(({ id }) => id === stageId)?.parallelism || undefined;
}
