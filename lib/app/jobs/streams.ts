/** The sources of a job that offer no files or tables, such as queues and logs. They run as on a node. */
import { createProblem, messageOf, type Problem } from "../../base/mod.ts";
import { findStep, offerOf } from "../../engine/catalog/mod.ts";
import type { SourceManager } from "../../engine/mod.ts";
import type { Job, Sinks } from "../../loads/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import { adviceOf, findFailureKind, fromStageConfig } from "../../steps/mod.ts";
import { checkEmptyTargets, checkFilledTargets } from "./emptied_targets.ts";
import type { Delivery } from "./job_node.ts";
import { findShrunk, saveSizes } from "./target_sizes.ts";

export function isStream(stage: Stage): boolean {
  return stage.stageType === "source" && offerOf(stage) === undefined;
}

export class Streams {
  readonly #refused: Problem[] = [];
  /** The sources stay here after their stop, for `acknowledge`. */
  #running: SourceManager["running"] = new Map();
  #isStarting = false;
  /** The sinks whose sizes the next run compares. */
  readonly #measured = new Set<Sinks>();

  constructor(
    private readonly job: Job,
    private readonly delivery: Delivery,
    private readonly sinks: ReadonlyMap<string, Sinks>,
  ) {}

  start(): void {
    if (this.job.replaysLetters) return;
    this.#isStarting = true;
    void this.#start().finally(() => this.#isStarting = false);
  }

  hasRead(pipelineId: string): boolean {
    return !this.#isStarting &&
      this.#running.values().every(({ found, hasEnded }) =>
        hasEnded || found.pipelineId !== pipelineId
      );
  }

  /** The errors that no retry can mend. The partitions of a source can fail for one reason. */
  get failures(): Problem[] {
    const failures = this.#running.values().flatMap(({ found: { pipelineId, stage }, failures }) =>
      Array.from(new Set(failures), (text) => toFailure(pipelineId, stage, text))
    );
    return [...this.#refused, ...failures];
  }

  /** Call it after the commit of the outputs. Returns the errors. */
  async acknowledge(): Promise<Problem[]> {
    const errors: Problem[] = [];
    await Promise.all(
      this.#running.values().map(({ found: { pipelineId, stage }, ending }) =>
        ending.acknowledge?.().catch((error: unknown) =>
          errors.push(toFailure(pipelineId, stage, messageOf(error)))
        )
      ),
    );
    const { dataDir } = this.job;
    if (dataDir !== undefined) { for (const it of this.#measured) await saveSizes(it, dataDir); }
    return errors;
  }

  /** A dry run starts no stream. It checks that a start from the beginning would double no row. */
  async #start(): Promise<void> {
    const ids = new Set<string>();
    for (const sinks of this.sinks.values()) {
      for (const stage of sinks.spec.stages.filter(isStream)) {
        try {
          if (this.job.input.kind === "dry_run") {
            await checkEmptyTargets(sinks);
            continue;
          }
          await this.#checkTargets(sinks, stage);
          ids.add(stage.selector.serviceName);
        } catch (error) {
          const failure = toFailure(sinks.spec.id, stage, messageOf(error));
          this.#refused.push({ ...failure, failureKind: findFailureKind(error) });
        }
      }
    }
    if (ids.size > 0 && !this.job.signal.aborted) {
      this.#running = new Map(this.delivery.startSources(ids).running);
    }
  }

  async #checkTargets(sinks: Sinks, { builtin, config, selector }: Stage): Promise<void> {
    const { job, job: { dataDir, listener, node: { plane, records } } } = this;
    const isChecked = findStep("source", builtin)?.needsFilledTargets?.(fromStageConfig(config));
    if (!isChecked || dataDir === undefined) return;
    const continues = plane.localState.offsets.get(selector.serviceName) !== undefined &&
      records.buffer.backlog(sinks.spec.id).ledger.counts.delivered > 0;
    if (continues) {
      await checkFilledTargets(sinks);
      for (const it of await findShrunk(sinks, dataDir, adviceOf({ job }))) listener.onWarning(it);
    }
    this.#measured.add(sinks);
  }
}

function toFailure(pipelineId: string, { id }: Stage, text: string): Problem {
  return createProblem("job_failed", { pipelineId, stageId: id, text });
}
