import type { Cancel, Millis } from "../../base/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import { findStep, localSteps } from "../catalog/mod.ts";
import { watchChanges } from "../routing/watch_changes.ts";
import { RunningSource, type RunningSourceOptions, type SourceStage } from "./running_source.ts";

export type SourceManagerOptions = RunningSourceOptions;

/** How soon a source starts after the one that it replaces. */
const PIPELINE_INTERVAL_MS: Millis = 200;
/** How soon a partition without owner is taken over. */
const PARTITION_INTERVAL_MS: Millis = 1_000;

/** Runs the built-in sources of all enabled pipelines. */
export class SourceManager {
  readonly #sources = new Map<string, RunningSource>();
  readonly #stopping = new Set<Promise<void>>();
  #isStopped = false;
  #updatedAt: Millis = -Infinity;
  #cancelTimer = () => {};
  readonly #unwatch: Cancel;

  private constructor(private readonly options: SourceManagerOptions) {
    // The router has watched for longer, so it has the new pipelines.
    this.#unwatch = watchChanges(options.plane, ({ hasNewPipelines }) => {
      if (hasNewPipelines && !this.#isStopped) this.#update();
    });
  }

  static start(options: SourceManagerOptions): SourceManager {
    const manager = new SourceManager(options);
    manager.#run();
    return manager;
  }

  /** Resolves when no source reads any more. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#unwatch();
    this.#cancelTimer();
    for (const key of this.#sources.keys()) this.#stopSource(key);
    await Promise.all(this.#stopping);
  }

  /** The sources that run, by source id. */
  get running(): ReadonlyMap<string, Pick<RunningSource, "found" | "hasEnded" | "failures">> {
    return this.#sources;
  }

  #run(): void {
    this.#update();
    this.#cancelTimer = this.options.timers.after(PIPELINE_INTERVAL_MS, () => this.#run());
  }

  #update(): void {
    const { clock } = this.options;
    const wanted = new Map(this.#stages());
    for (const [key, { found }] of this.#sources) {
      const next = wanted.get(key);
      const isSame = next?.isLocal === found.isLocal && next.isEnabled === found.isEnabled &&
        next.createdRevision === found.createdRevision && isSameSource(found.stage, next.stage);
      if (!isSame) this.#stopSource(key);
    }
    // A source that was replaced must have stopped reading before the next one starts.
    if (this.#stopping.size > 0) return;
    let hasNew = false;
    for (const [key, found] of wanted) {
      if (this.#sources.has(key)) continue;
      const source = RunningSource.open(found, this.options);
      if (source === undefined) continue;
      this.#sources.set(key, source);
      hasNew = true;
    }
    const now = clock.monotonic();
    if (!hasNew && now - this.#updatedAt < PARTITION_INTERVAL_MS) return;
    this.#updatedAt = now;
    void this.#leaveFixed();
    for (const source of this.#sources.values()) source.update();
  }

  async #leaveFixed(): Promise<void> {
    const { records, logger } = this.options;
    await records.partitions.leaveFixed().catch((error: unknown) => {
      logger.warn("cannot hand partitions over to their node; retrying", { error: `${error}` });
    });
  }

  *#stages(): Generator<[key: string, SourceStage]> {
    for (const { spec, createdRevision = 0 } of this.options.plane.localState.pipelines.values()) {
      const { id: pipelineId, enabled: isEnabled } = spec;
      for (const stage of spec.stages) {
        if (stage.stageType !== "source" || stage.builtin === "") continue;
        if (!isEnabled && !findStep("source", stage.builtin)?.remoteState) continue;
        const isLocal = localSteps(spec).length > 0;
        yield [stage.selector.serviceName, {
          pipelineId,
          createdRevision,
          stage,
          isLocal,
          isEnabled,
        }];
      }
    }
  }

  #stopSource(key: string): void {
    const source = this.#sources.get(key);
    if (source === undefined) return;
    this.#sources.delete(key);
    const stopped: Promise<void> = source.stop().finally(() => this.#stopping.delete(stopped));
    this.#stopping.add(stopped);
  }
}

function isSameSource(a: Stage, b: Stage): boolean {
  return a.builtin === b.builtin && a.config.size === b.config.size &&
    [...a.config].every(([name, value]) => b.config.get(name) === value);
}
