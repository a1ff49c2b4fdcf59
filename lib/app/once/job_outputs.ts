/** Files that a job replaces: all are written before the first is renamed, and only after a success. */
import { resolve } from "@std/path";
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import { filesOf, findStep } from "../../engine/catalog/mod.ts";
import type { JobOutput } from "../../steps/mod.ts";

/** Why a job replaces no file. */
const CAUSES = {
  failed: "has not finished",
  dead_letters: "has dead letters",
  vanished_input: "lacks input that has vanished",
} as const;

function replacesFile({ builtin, config }: Pick<Stage, "builtin" | "config">): boolean {
  return findStep("sink", builtin)?.replacesFile?.(config) ?? false;
}

/** Why the job cannot replace its files; undefined if it can, or has none. */
export function findReplaceConflict(
  specs: readonly PipelineSpec[],
  readsAll: boolean,
): string | undefined {
  const written = specs.flatMap((spec) => filesOf(spec).written).map((path) => resolve(path));
  for (const { id, stages, deadLetter } of specs) {
    for (const path of stages.filter(replacesFile).map(({ config }) => config.get("path") ?? "")) {
      if (written.filter((it) => it === resolve(path)).length < 2) continue;
      return `pipeline ${id}: replacing ${path} would lose what another sink writes to it; ` +
        "give each sink its own file";
    }
    if (deadLetter?.builtIn && replacesFile(deadLetter.builtIn)) {
      return `pipeline ${id}: its dlq cannot have replace, since a job with dead letters replaces nothing`;
    }
    const stage = stages.find(replacesFile);
    if (stage === undefined || readsAll) continue;
    return `pipeline ${id}: ${
      stage.config.get("path")
    } would be replaced by a part of the input; ` +
      "leave out --replay, and with --data-dir add --from-start";
  }
  return undefined;
}

export class JobOutputs {
  /** By `PIPELINE/STAGE`. */
  readonly #outputs = new Map<string, JobOutput>();

  /** `open` makes a sink add its output. */
  constructor(
    private readonly specs: readonly PipelineSpec[],
    private readonly open: (pipelineId: string, stage: Stage) => Promise<void>,
  ) {}

  add(pipelineId: string, stageId: string, output: JobOutput): void {
    this.#outputs.set(`${pipelineId}/${stageId}`, output);
  }

  /** Returns the errors. Other outputs than files are written also after dead letters. */
  async finish(
    outcome: "succeeded" | keyof typeof CAUSES,
    notify: (text: string) => void,
  ): Promise<string[]> {
    let current = "";
    try {
      const due = new Map(outcome === "failed" ? [] : this.#outputs);
      for (const { id, stages } of this.specs) {
        for (const stage of stages.filter(replacesFile)) {
          current = `${id}/${stage.id}`;
          // Without records, the file becomes empty.
          if (outcome === "succeeded" && !due.has(current)) await this.open(id, stage);
          const output = this.#outputs.get(current);
          if (outcome === "succeeded" && output !== undefined) due.set(current, output);
          else {
            due.delete(current);
            const cause = CAUSES[outcome === "succeeded" ? "failed" : outcome];
            notify(
              `${current}: ${stage.config.get("path")} is not replaced, since the job ${cause}`,
            );
          }
        }
      }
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
}
