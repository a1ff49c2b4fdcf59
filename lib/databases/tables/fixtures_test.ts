import { systemClock } from "../../base/system.ts";
import { openSource } from "../../engine/catalog/mod.ts";
import { readOffer } from "../../loads/fixtures_test.ts";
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
  const plan = ({ tables }: DeclaredTables) => {
    declared.push(...tables);
    return [];
  };
  const source = openSource(
    kind,
    options,
    testContext({ ...rest, status, mode: { kind: "whole_job", job: {} } }),
  );
  let waited: Promise<unknown> | undefined;
  const onPush = async (): Promise<void> => void await (waited ??= meanwhile?.());
  const runStream = async () => {
    const run = new SourceRun(source, { onPush });
    await run.finished;
    if (run.error !== undefined) throw run.error;
    return run.records;
  };
  const records = kind.changes
    ? await runStream()
    : await readOffer(source, { plan, onBatch: onPush });
  const names = declared.map(({ metadata }) =>
    `${metadata.get("schema")}.${metadata.get("table")}`
  );
  const payloads = records.map(({ payload }) => new TextDecoder().decode(payload));
  return { payloads, records, declared, names, warnings: status.warnings };
}
