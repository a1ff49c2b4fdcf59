import { Buffer } from "node:buffer";
import { systemClock } from "../../base/system.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import type { Shape, SourceRecord } from "../../model/record/mod.ts";
import { typeName } from "../../model/values/mod.ts";
import { SourceRun, testContext, withFolder } from "../../steps/fixtures_test.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import type { DeclaredTables, JobContext, TablePlan } from "../../steps/step.ts";
import { FILE_SOURCE } from "./source.ts";

export type JobResult = {
  /** Payloads, and the errors of dead letters. */
  rows: string[];
  records: SourceRecord[];
  /** As `TABLE: NAME TYPE, …`. */
  declared: string[];
  notes: string[];
  warnings: string[];
  error: string;
};

export function describeShape(shape: Shape | undefined): string {
  return shape?.fields.map(({ name, type }) => `${name} ${typeName(type)}`).join(", ") ?? "";
}

/** Reads the files as a job does, with `detectTypes` by default. `between` runs after the first pass. */
export async function readFiles(
  files: Readonly<Record<string, string | Uint8Array>>,
  options: object = {},
  between: (folder: string) => Promise<void> = () => Promise.resolve(),
  plan: (input: DeclaredTables) => readonly TablePlan[] = () => [],
): Promise<JobResult> {
  const result: JobResult = {
    rows: [],
    records: [],
    declared: [],
    notes: [],
    warnings: [],
    error: "",
  };
  await withFolder(async (folder) => {
    const short = (text: string): string => text.replaceAll(`${folder}/`, "");
    for (const [name, content] of Object.entries(files)) {
      await Deno.writeFile(`${folder}/${name}`, Buffer.from(content));
    }
    const job: JobContext = {
      declare(_pipelineId, _stageId, input) {
        for (const { metadata, shape } of input.tables) {
          const table = metadata.get("table");
          result.declared.push((table === undefined ? "" : `${table}: `) + describeShape(shape));
        }
        return Promise.resolve(plan(input));
      },
    };
    const status = new StageNotices(systemClock, {
      onNotice: ({ kind, text = "" }) => kind === "note" && result.notes.push(short(text)),
    });
    const given = { path: `${folder}/*`, detectTypes: true, ...options };
    const context = testContext({ folder, status, mode: { kind: "whole_job", job } });
    const source = openSource(FILE_SOURCE, given, context);
    try {
      const partitions = await source.partitions(new AbortController().signal);
      await between(folder);
      for (const partition of partitions) {
        const run = new SourceRun(source, { partition });
        await run.finished;
        const { records, payloads } = run;
        result.records.push(...records);
        result.rows.push(...payloads.map((it, i) => short(records[i]?.error ?? it)));
        if (run.error !== undefined) throw run.error;
      }
    } catch (error) {
      result.error = short((error as Error).message);
    }
    result.warnings = [...status.warnings];
  });
  return result;
}
