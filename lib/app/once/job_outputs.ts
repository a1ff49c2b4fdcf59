/** What the sinks of a job write at its end: all is prepared before the first commit, and replaced only after a success. */
import { resolve } from "@std/path";
import { type Clock, messageOf, type Millis, type Timers } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import { filesOf, findStep, traceTables } from "../../engine/catalog/mod.ts";
import { type InputTable, type JobOutput, type JobSink, PermanentError } from "../../steps/mod.ts";
import type { Blockage, Ledger } from "./job_state.ts";

const RETRY_MS: Millis = 500;

/** Why a job replaces nothing. */
const CAUSES = {
  failed: "has not finished",
  dead_letters: "has dead letters",
  vanished_input: "lacks input that has vanished",
  no_input: "has read no header and no record",
} as const;

function replacedBy({ builtin, config }: Pick<Stage, "builtin" | "config">): string | undefined {
  return findStep("sink", builtin)?.target?.replaced?.(config);
}

/** Why the job cannot replace its targets; undefined if it can, or has none. */
export function findReplaceConflict(
  specs: readonly PipelineSpec[],
  readsAll: boolean,
): string | undefined {
  const written = specs.flatMap((spec) => filesOf(spec).written).map((path) => resolve(path));
  for (const { id, stages, deadLetter } of specs) {
    for (const { builtin, config } of stages.filter(replacedBy)) {
      const path = findStep("sink", builtin)?.files?.outputPath?.(config);
      if (path === undefined || written.filter((it) => it === resolve(path)).length < 2) continue;
      return `pipeline ${id}: replacing ${path} would lose what another sink writes to it; ` +
        "give each sink its own file";
    }
    if (deadLetter?.builtIn && replacedBy(deadLetter.builtIn)) {
      return `pipeline ${id}: its dlq cannot have replace, since a job with dead letters replaces nothing`;
    }
    if (readsAll) continue;
    if (stages.some((it) => findStep("sink", it.builtin)?.target?.mustBeEmpty?.(it.config))) {
      return `pipeline ${id}: --data-dir and --replay continue an earlier run, whose data requireEmpty ` +
        "would refuse; remove that option";
    }
    const stage = stages.find(replacedBy);
    if (stage === undefined) continue;
    return `pipeline ${id}: ${replacedBy(stage)} would be replaced by a part of the input; ` +
      "with --data-dir add --from-start, and do not use --replay";
  }
  return undefined;
}

export class JobOutputs {
  /** By `PIPELINE/STAGE`. */
  readonly #outputs = new Map<string, JobOutput>();
  readonly #sinks = new Map<string, PromiseWithResolvers<JobSink>>();
  /** Pipelines that replace something, and whose source has found no table. */
  readonly #withoutTables = new Set<string>();
  readonly #blockages = new Map<string, Blockage>();
  /** Aborted when the job has ended. */
  readonly #ended = new AbortController();

  /** `onRefusal` gets the permanent errors of sinks. */
  constructor(
    private readonly specs: readonly PipelineSpec[],
    private readonly time: { readonly clock: Clock; readonly timers: Timers },
    private readonly onRefusal: (stage: string, message: string) => void,
  ) {}

  add(pipelineId: string, stageId: string, output: JobOutput): void {
    this.#outputs.set(`${pipelineId}/${stageId}`, output);
  }

  addSink(pipelineId: string, stageId: string, sink: JobSink): void {
    this.#sinkOf(`${pipelineId}/${stageId}`).resolve(sink);
  }

  /** See `JobContext.declareTables`. */
  async declare(
    pipelineId: string,
    sourceId: string,
    tables: readonly InputTable[],
  ): Promise<void> {
    const spec = this.specs.find(({ id }) => id === pipelineId);
    if (tables.length === 0 && spec?.stages.some(replacedBy)) this.#withoutTables.add(pipelineId);
    for (const [id, traced] of spec ? await traceTables(spec, sourceId, tables) : []) {
      if (!spec?.stages.some((it) => it.id === id && it.builtin !== "")) continue;
      await this.#expect(`${pipelineId}/${id}`, traced);
    }
  }

  /** Sinks that keep a source waiting in `declare`. */
  get blockages(): Blockage[] {
    return [...this.#blockages.values()];
  }

  /** An input without even a header is more likely a failed download than an empty table. */
  findEmptyInputs(ledgers: ReadonlyMap<string, Ledger>): string[] {
    return [...this.#withoutTables].filter((id) => ledgers.get(id)?.accepted === 0)
      .map((id) => `${id}: the input is empty; to replace the data with no rows, give it a header`);
  }

  /** Ends the waits of `declare`. */
  stop(): void {
    this.#ended.abort();
  }

  /** Returns the errors. Outputs that replace nothing are written also after dead letters. */
  async finish(
    outcome: "succeeded" | keyof typeof CAUSES,
    notify: (text: string) => void,
  ): Promise<string[]> {
    let current = "";
    try {
      const kept = new Set<string>();
      for (const { id, stages } of this.specs) {
        for (const stage of stages.filter(replacedBy)) {
          current = `${id}/${stage.id}`;
          if (outcome === "succeeded") await this.#open(current);
          else {
            kept.add(current);
            const cause = CAUSES[outcome];
            notify(`${current}: ${replacedBy(stage)} is not replaced, since the job ${cause}`);
          }
        }
      }
      const due = [...this.#outputs].filter(([stage]) => outcome !== "failed" && !kept.has(stage));
      for (const step of ["prepare", "commit"] as const) {
        for (const [stage, output] of due) {
          current = stage;
          await output[step]();
        }
      }
      return [];
    } catch (error) {
      return [`${current}: ${(error as Error).message}`];
    } finally {
      for (const output of this.#outputs.values()) await output.close();
    }
  }

  async #expect(stage: string, tables: readonly InputTable[]): Promise<void> {
    const { signal } = this.#ended;
    const sink = await this.#sinkOf(stage).promise;
    for (;; await sleep(this.time.timers, RETRY_MS, signal)) {
      try {
        await sink.expect(tables, signal);
        return void this.#blockages.delete(stage);
      } catch (error) {
        if (error instanceof PermanentError) {
          this.onRefusal(stage, error.message);
          throw error;
        }
        const since = this.#blockages.get(stage)?.since ?? this.time.clock.wall();
        this.#blockages.set(stage, { stage, reason: messageOf(error), since });
      }
    }
  }

  /** A sink that has got no record empties its target. */
  async #open(stage: string): Promise<void> {
    const sink = await this.#sinkOf(stage).promise;
    await sink.expect([], new AbortController().signal).finally(sink.close);
  }

  #sinkOf(stage: string): PromiseWithResolvers<JobSink> {
    const sink = this.#sinks.get(stage) ?? Promise.withResolvers();
    this.#sinks.set(stage, sink);
    return sink;
  }
}
