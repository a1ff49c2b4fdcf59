/** What the sinks of a job write at its end. Targets are replaced only after a success. */
import { createProblem, type Problem } from "../../base/mod.ts";
import { createStageProblem, type Warn } from "./job_problems.ts";
import { isSamePath } from "../../base/paths/mod.ts";
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import { filesOf, findStep, readsQueue, withCurrentNames } from "../../engine/catalog/mod.ts";
import type { DeclaredTables, JobOutput } from "../../steps/mod.ts";
import { standardInputOf } from "./check_pipelines.ts";
import type { Ledger } from "./job_state.ts";

/** Why a job replaces nothing. */
const CAUSES = {
  failed: "has not finished",
  dead_letters: "has dead letters",
  fault: "has lost or changed records",
  vanished_input: "lacks input that has vanished",
  no_input: "has read no header and no record",
} as const;

export type Ending = "succeeded" | keyof typeof CAUSES;

function replacedBy(sink: Pick<Stage, "builtin" | "config">): string | undefined {
  const { builtin, config } = withCurrentNames(sink);
  return findStep("sink", builtin)?.target?.replaced?.(config);
}

/** Otherwise it is not known how many of the pipeline's records one sink lacks. */
function haveSameRecords(sinks: readonly Stage[], { stages, edges }: PipelineSpec): boolean {
  if (stages.some(({ routingRules }) => routingRules.length > 0)) return false;
  const inputs = edges.filter(({ toStage }) => sinks.some(({ id }) => id === toStage));
  return inputs.every((it) => it.condition === undefined && it.fromStage === inputs[0]?.fromStage);
}

/** Why the job cannot replace its targets; undefined if it can, or has none. */
export function findReplaceConflict(
  specs: readonly PipelineSpec[],
  readsAll: boolean,
): string | undefined {
  const written = specs.flatMap((spec) => filesOf(spec).written);
  for (const { id, stages, deadLetter } of specs) {
    for (const { builtin, config } of stages.filter(replacedBy)) {
      const path = findStep("sink", builtin)?.files?.outputPath?.(config);
      if (path === undefined || written.filter((it) => isSamePath(it, path)).length < 2) continue;
      return `pipeline ${id}: replacing ${path} would lose what another sink writes to it; ` +
        "give each sink its own file";
    }
    if (deadLetter?.builtIn && replacedBy(deadLetter.builtIn)) {
      return `pipeline ${id}: its dlq cannot have replace, since a job with dead letters replaces nothing`;
    }
    const replacing = stages.find(replacedBy);
    if (replacing !== undefined && stages.some(readsQueue)) {
      return `pipeline ${id}: ${replacedBy(replacing)} would lose the messages of the last run, ` +
        "which a queue does not deliver again; remove replace, or use requireEmpty";
    }
    if (readsAll) continue;
    if (stages.some((it) => findStep("sink", it.builtin)?.target?.mustBeEmpty?.(it.config))) {
      return `pipeline ${id}: --data-dir and --replay continue an earlier run, whose data requireEmpty ` +
        "would refuse; remove that option";
    }
    if (replacing === undefined) continue;
    return `pipeline ${id}: ${replacedBy(replacing)} would be replaced by a part of the input; ` +
      "with --data-dir add --from-start, and do not use --replay";
  }
  return undefined;
}

export class JobOutputs {
  /** By `PIPELINE/STAGE`. */
  readonly #outputs = new Map<string, JobOutput>();
  /** Pipelines that replace something, and whose source has found no table. */
  readonly #withoutTables = new Set<string>();
  /** Stages whose commit has started. */
  readonly #committing = new Set<string>();
  /** Stages whose commit has succeeded. */
  readonly #committed = new Set<string>();
  /** Stages that had records for the end of the job when they were closed. */
  readonly #hadUnwritten = new Set<string>();
  /** Pipelines whose discarded records are in some of their sinks. */
  readonly #partlyWritten = new Set<string>();

  /** After `finish`: the pipelines in which no record was committed by all its sinks. */
  readonly discarding: Set<string> = new Set();

  /** `open` has a sink prepare its fixed target. */
  constructor(
    private readonly specs: readonly PipelineSpec[],
    private readonly open: (stage: string) => Promise<void>,
  ) {}

  add(pipelineId: string, stageId: string, output: JobOutput): void {
    this.#outputs.set(`${pipelineId}/${stageId}`, output);
  }

  /** Whether a sink of the pipeline writes its records at the end of the job, and has not done so. */
  hasUnwritten(pipelineId: string): boolean {
    return [...this.#hadUnwritten, ...this.#findUnwritten()]
      .some((stage) => stage.startsWith(`${pipelineId}/`) && !this.#committed.has(stage));
  }

  onDeclared(pipelineId: string, { tables }: DeclaredTables): void {
    const spec = this.specs.find(({ id }) => id === pipelineId);
    if (tables.length === 0 && spec?.stages.some(replacedBy)) this.#withoutTables.add(pipelineId);
  }

  /** Call it after `finish`. Returns the number of rows of a pipeline that had the key of an earlier row. */
  countRepeatedKeys(pipelineId: string): number {
    const own = [...this.#outputs].filter(([stage]) => stage.startsWith(`${pipelineId}/`));
    return Math.max(0, ...own.map(([, output]) => output.repeatedKeyCount ?? 0));
  }

  /** An input without even a header is more likely a failed download than an empty table. */
  findEmptyInputs(ledgers: ReadonlyMap<string, Ledger>): Problem[] {
    const text = "the input is empty; to replace the data with no rows, give it a header";
    return [...this.#withoutTables].filter((id) => ledgers.get(id)?.accepted === 0)
      .map((pipelineId) => createProblem("job_failed", { pipelineId, text }));
  }

  /**
   * Returns the errors. Outputs that replace nothing are written also after dead letters, and after a failure if they
   * have records of standard input. `refusing`: the stages with a permanent error, which write nothing.
   */
  async finish(
    outcome: Ending,
    refusing: ReadonlySet<string>,
    warn: Warn,
  ): Promise<Problem[]> {
    const replacing = this.#findReplacing();
    const adding = [...this.#outputs.keys()].filter((stage) => !replacing.has(stage));
    const onlyCopies = adding.filter((stage) => !refusing.has(stage) && this.#isOnlyCopy(stage));
    const errors: Problem[] = [];
    try {
      // These outputs are written one by one, so that the error of one sink loses no records of another.
      for (const stage of onlyCopies) errors.push(...await this.#write([stage]));
      if (outcome !== "failed" && errors.length === 0) {
        const replaced = outcome === "succeeded" ? [...replacing.keys()] : [];
        const others = adding.filter((stage) => !onlyCopies.includes(stage));
        errors.push(...await this.#write(others, replaced));
      }
      this.#noteDiscarding(replacing);
      const cause = CAUSES[outcome === "succeeded" ? "failed" : outcome];
      if (outcome !== "succeeded" || errors.length > 0) this.#findWarnings(cause).forEach(warn);
      return errors;
    } finally {
      await this.close();
    }
  }

  /** Removes what was not committed. */
  async close(): Promise<void> {
    for (const stage of this.#findUnwritten()) this.#hadUnwritten.add(stage);
    for (const output of this.#outputs.values()) await output.close();
  }

  #findUnwritten(): string[] {
    return [...this.#outputs].flatMap(([stage, it]) => it.unwrittenTargets?.length ? stage : []);
  }

  /** Prepares the outputs of all these stages, then commits them. Stops at the first error, and returns it. */
  async #write(adding: readonly string[], replacing: readonly string[] = []): Promise<Problem[]> {
    let current = "";
    try {
      for (current of replacing) await this.open(current);
      const stages = new Set([...adding, ...replacing]);
      const due = [...this.#outputs].filter(([stage]) => stages.has(stage));
      for (const step of ["prepare", "commit"] as const) {
        for (const [stage, output] of due) {
          current = stage;
          if (step === "commit") this.#committing.add(stage);
          await output[step]();
          if (step === "commit") this.#committed.add(stage);
        }
      }
      return [];
    } catch (error) {
      return [createStageProblem("job_failed", current, (error as Error).message)];
    }
  }

  #noteDiscarding(replacing: ReadonlyMap<string, string>): void {
    const discards = (stage: string): boolean =>
      !this.#committing.has(stage) &&
      (replacing.has(stage) || !!this.#outputs.get(stage)?.unwrittenTargets?.length);
    for (const spec of this.specs) {
      const { id, stages } = spec;
      const sinks = stages.filter(({ stageType }) => stageType === "sink");
      const count = sinks.filter((it) => discards(`${id}/${it.id}`)).length;
      if (count === sinks.length) this.discarding.add(id);
      else if (count > 0 && haveSameRecords(sinks, spec)) {
        this.discarding.add(id);
        this.#partlyWritten.add(id);
      }
    }
  }

  /** Names the targets that lack their records. */
  #findWarnings(cause: string): Problem[] {
    const code = "target_not_written";
    const kept = new Map([...this.#findReplacing()].filter(([it]) => !this.#committing.has(it)));
    const warnings = Array.from(
      kept,
      ([stage, target]) =>
        createStageProblem(code, stage, `${target} is not replaced, since the job ${cause}`),
    );
    for (const [stage, { unwrittenTargets = [] }] of this.#outputs) {
      const [first, ...others] = unwrittenTargets;
      if (first === undefined || kept.has(stage)) continue;
      const targets = others.length === 0 ? first : `${first} and ${others.length} more`;
      const isDiscarded = this.discarding.has(stage.slice(0, stage.lastIndexOf("/")));
      const counted = isDiscarded ? "" : "count as delivered, but ";
      const text = `the records for ${targets} ${counted}are not written, ` +
        `since the job ${CAUSES.failed}`;
      warnings.push(createStageProblem(code, stage, text));
    }
    for (const id of this.#partlyWritten) {
      const text = "the records count as discarded, although the other sinks have them";
      warnings.push(createProblem(code, { pipelineId: id, text }));
    }
    return warnings;
  }

  /** The targets that the job replaces, by stage. */
  #findReplacing(): Map<string, string> {
    const targets = new Map<string, string>();
    for (const { id, stages } of this.specs) {
      for (const stage of stages) {
        const target = replacedBy(stage);
        if (target !== undefined) targets.set(`${id}/${stage.id}`, target);
      }
    }
    return targets;
  }

  /** Whether the output of the stage holds records that cannot be read again. */
  #isOnlyCopy(stage: string): boolean {
    if (!this.#outputs.get(stage)?.unwrittenTargets?.length) return false;
    return this.specs.filter(standardInputOf).some(({ id }) => stage.startsWith(`${id}/`));
  }
}
