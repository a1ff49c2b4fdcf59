import { systemClock } from "../../base/system.ts";
import { openSource } from "../../engine/catalog/mod.ts";
import { SourceRun, testContext } from "../../steps/fixtures_test.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import type { DeclaredTables, InputTable, SourceKind, SourceRecord } from "../../steps/step.ts";

export type WholeResult = {
  readonly payloads: readonly string[];
  readonly records: readonly SourceRecord[];
  readonly declared: readonly InputTable[];
  /** Of the declared tables, with their schemas. */
  readonly names: readonly string[];
  readonly warnings: readonly string[];
};

type Setting = {
  readonly folder?: string;
  /** Runs while the first push waits. */
  readonly meanwhile?: () => Promise<unknown>;
};

/** Runs a source as a job without a data directory does. */
export async function readInJob(
  kind: SourceKind,
  options: unknown,
  { meanwhile, ...rest }: Setting = {},
): Promise<WholeResult> {
  const declared: InputTable[] = [];
  const status = new StageNotices(systemClock);
  const declare = (_pipeline: string, _stage: string, { tables }: DeclaredTables) => {
    declared.push(...tables);
    return Promise.resolve([]);
  };
  const context = testContext({
    ...rest,
    status,
    mode: { kind: "whole_job", job: { declare } },
  });
  let waited: Promise<unknown> | undefined;
  const onPush = async (): Promise<void> => void await (waited ??= meanwhile?.());
  const run = new SourceRun(openSource(kind, options, context), { onPush });
  await run.finished;
  if (run.error !== undefined) throw run.error;
  const names = declared.map(({ metadata }) =>
    `${metadata.get("schema")}.${metadata.get("table")}`
  );
  const { payloads, records } = run;
  return { payloads, records, declared, names, warnings: status.warnings };
}
