/** What the source of a database gets of a run. Each table is a job of its own, with its key and its errors. */
import type { ProblemCode, Warning } from "../../base/mod.ts";
import { appendFile } from "node:fs/promises";
import { join } from "@std/path";
import { unlessAborted } from "../../base/wait.ts";
import type { CompiledPipeline } from "../../model/manifest/mod.ts";
import type { StepRecord } from "../../model/record/mod.ts";
import type {
  Existing,
  LoadResult,
  NightRules,
  TableIncrement,
  TableJob,
  TableLoad,
  TableOutcome,
} from "../../steps/mod.ts";
import { formatProblem, type JobResult } from "../jobs/mod.ts";
import { LoadingJob } from "./loading_job.ts";
import type { IncrementalRun } from "./night.ts";
import type { Convert } from "./open_list.ts";
import type { Targets } from "./targets.ts";

const DELETED_FILE = "deleted.jsonl";

export class IncrementalTableRun implements TableIncrement {
  readonly rules: NightRules;
  readonly replay: TableIncrement["replay"];
  readonly #pipelines = new Map<string, readonly CompiledPipeline[]>();
  readonly #replayed = new Set<StepRecord | undefined>();

  /** `letters`: those to replay. */
  constructor(
    private readonly night: IncrementalRun,
    private readonly targets: Targets,
    private readonly openList: (convert: Convert) => Promise<void>,
    letters: readonly StepRecord[] | undefined,
  ) {
    this.rules = night.options.rules;
    this.replay = letters && { letters, remove: (...it) => this.#onReplayed(...it) };
  }

  async open(convert: Convert): Promise<readonly TableLoad[]> {
    await this.openList(convert);
    return this.night.list.ofKind("table");
  }

  addResult(result: LoadResult): void {
    const { results } = this.night;
    // Two schemas can have a table of one name.
    results.set(result.action === "failed" ? `\0${result.name}` : result.name, result);
  }

  addError(text: string, code?: ProblemCode): void {
    this.night.addError(text, code);
  }

  findChangedTargets(): ReturnType<TableIncrement["findChangedTargets"]> {
    return this.targets.findChanged();
  }

  readTargetColumns(name: string): Promise<readonly string[] | undefined> {
    return this.night.withTable((table) => table.readColumns(name));
  }

  async runTable(table: TableJob, signal: AbortSignal): Promise<TableOutcome> {
    const { night } = this;
    signal.throwIfAborted();
    const job = new LoadingJob(night, this.targets, {
      kind: table.replaces ? "replace" : "table",
      load: table.load,
    });
    const running = this.#run(job, table, signal);
    night.jobs.push(running);
    const { kind, errors: problems, ledgers } = await running;
    // The problems of a job have only the codes of this version.
    const errors = problems.map((it) => ({
      code: it.code as ProblemCode,
      text: formatProblem(it),
    }));
    if (kind === "interrupted") await unlessAborted(new Promise(() => {}), signal);
    signal.throwIfAborted();
    // If the target is unreachable, this ends the run, and the other tables need not wait for it one by one.
    if (kind === "failed" && this.rules.hasSeveralTables) {
      await night.withTable((it) => it.readColumns(table.load.name));
    }
    const [{ delivered = 0, dead = 0 } = {}] = ledgers.values();
    if (!table.replaces) return { errors, rows: delivered, dead, isReferred: false };
    const text = `it is not replaced, since ${dead} of its rows were refused: ${job.firstError}`;
    const refused: Warning[] = dead === 0 ? [] : [{ code: "job_failed", text }];
    return {
      isReferred: job.isReferred,
      errors: [...errors, ...refused],
      rows: kind === "finished" && dead === 0 ? delivered : 0,
      dead,
    };
  }

  /** Call it at the end of a replay. */
  async removeReplayed(): Promise<void> {
    const { letters = [] } = this.replay ?? {};
    await this.night.options.rejects?.remove((index) => this.#replayed.has(letters[index]));
  }

  async #run(
    job: LoadingJob,
    { input, key, replaces, read }: TableJob,
    signal: AbortSignal,
  ): Promise<JobResult> {
    const { night } = this;
    const existing: Existing = key.length > 0
      ? { kind: "update", key }
      : { kind: replaces ? "replace" : "continue" };
    const name = JSON.stringify(existing);
    const pipelines = this.#pipelines.get(name) ?? await night.options.compileFor(existing);
    this.#pipelines.set(name, pipelines);
    const result = await job.run({
      pipelines,
      input: { kind: night.isDryRun ? "dry_run" : "continue" },
      signal: AbortSignal.any([signal, night.job.signal]),
    }, {
      increment: {
        kind: "table",
        input,
        read: (own) => read(own, job.addPart),
        writes: replaces ? undefined : job.writes,
      },
    });
    await job.end(result).catch((error: unknown) => night.reportUnsaved(error));
    return result;
  }

  async #onReplayed(letters: readonly StepRecord[], deleted: readonly StepRecord[]): Promise<void> {
    const { dataDir } = this.night.options;
    if (deleted.length > 0) {
      const path = join(dataDir, DELETED_FILE);
      const lines = deleted.map(({ payload }) => `${new TextDecoder().decode(payload)}\n`);
      await appendFile(path, lines.join(""), { mode: 0o600, flush: true });
      this.night.warn(
        "earlier_state",
        `${
          deleted[0]?.metadata.get("table") ?? "the query"
        } no longer has the rows of ${deleted.length} ` +
          `dead letters, so they are not replayed; they were added to ${path}`,
      );
    }
    for (const letter of letters) this.#replayed.add(letter);
  }
}
