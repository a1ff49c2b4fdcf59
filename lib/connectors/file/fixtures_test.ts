import { Buffer } from "node:buffer";
import { systemClock } from "../../base/system.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import { readOffer } from "../../loads/fixtures_test.ts";
import type { Shape, SourceRecord } from "../../model/record/mod.ts";
import { typeName } from "../../model/values/mod.ts";
import { testContext, withFolder } from "../../steps/fixtures_test.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import type { DeclaredTables, TablePlan } from "../../steps/step.ts";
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
    const status = new StageNotices(systemClock, {
      onNotice: ({ kind, text = "" }) => kind === "note" && result.notes.push(short(text)),
    });
    const given = { path: `${folder}/*`, detectTypes: true, ...options };
    const context = testContext({ folder, status, mode: { kind: "whole_job", job: {} } });
    const source = openSource(FILE_SOURCE, given, context);
    try {
      await readOffer(source, {
        async plan(input) {
          for (const { metadata, shape } of input.tables) {
            const table = metadata.get("table");
            result.declared.push((table === undefined ? "" : `${table}: `) + describeShape(shape));
          }
          await between(folder);
          return plan(input);
        },
        onBatch(records) {
          result.records.push(...records);
          result.rows.push(
            ...records.map((it) => short(it.error ?? Buffer.from(it.payload).toString())),
          );
        },
      });
    } catch (error) {
      result.error = short((error as Error).message);
    }
    result.warnings = [...status.warnings];
  });
  return result;
}
