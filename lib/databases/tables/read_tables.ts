/** The reader of tables: a job reads one snapshot, whole or by its list of loads, and a node repeats the read. */
import { STEP_LIMITS } from "../../base/mod.ts";
import { adviceOf } from "../../steps/advice.ts";
import { baseNumber } from "../../steps/numbering.ts";
import {
  incrementOf,
  type LoadRules,
  PermanentError,
  type TableIncrement,
} from "../../steps/step.ts";
import { refuseExposed } from "../changes/exposed_tables.ts";
import { CatalogChanged, type Run } from "../changes/ports.ts";
import { refuseSkipped } from "../changes/selection.ts";
import { TablesLoad } from "./load_tables.ts";
import { type TableOptions, whyNotPolled } from "./options.ts";
import { TablePoll } from "./poll_table.ts";
import { type Scan, subjectOf, type TableDatabase, type TableRules } from "./snapshot.ts";
import { TableRows } from "./table_rows.ts";
import { requireColumns } from "./table_rules.ts";

const WITHOUT_LIST: LoadRules = {
  checks: "refuse",
  isCopy: false,
  dropsRepeats: false,
  key: [],
  updates: false,
  canReplace: false,
  namesSchemas: false,
  readsFileNames: false,
  syncs: false,
};

export async function readTables(
  database: TableDatabase,
  options: TableOptions,
  run: Run,
): Promise<void> {
  const list = incrementOf(run.context) as TableIncrement | undefined;
  const rules = rulesOf(options, list, run);
  try {
    if (rules.form === "whole") return await readOnce(database, options.cursor ?? [], rules, run);
    const problem = list && (rules.hasSeveralTables || rules.syncs)
      ? undefined
      : whyNotPolled(options);
    if (problem !== undefined) throw new PermanentError(problem);
    if (list !== undefined) await new TablesLoad(database, list, rules, run).load();
    else await new TablePoll(database, rules, options.interval ?? 0, run).poll();
  } catch (error) {
    throw run.signal.aborted ? error : database.toError(error);
  }
}

function rulesOf(
  options: TableOptions,
  list: TableIncrement | undefined,
  { context: { mode } }: Run,
): TableRules {
  const { tables, cursor = [], cursors = [], key = [], overlap = 0, follow = true } = options;
  const { table, exclude } = options;
  const rules = list?.rules ?? WITHOUT_LIST;
  const isWhole = mode.kind === "whole_job" && !rules.syncs;
  const isPolled = tables === undefined && !rules.isCopy && !rules.syncs;
  return {
    ...rules,
    form: isWhole ? "whole" : isPolled ? "polled" : "copied",
    repeats: !isWhole && list === undefined,
    follows: follow || !isPolled,
    hasSeveralTables: tables !== undefined,
    selection: { tables: tables ?? [table ?? []].flat(), exclude },
    cursors: [...cursor.length > 0 ? [{ columns: cursor }] : [], ...cursors],
    otherKey: key,
    overlapMs: overlap,
    timeoutMs: list?.timeoutMs ?? STEP_LIMITS.callTimeoutMs,
    advice: adviceOf(mode),
    isCopy: mode.job?.advice !== undefined,
  };
}

/** Without a position, a second read would repeat rows. So every failure after the opening is permanent. */
async function readOnce(
  database: TableDatabase,
  order: readonly string[],
  rules: TableRules,
  { context, from, push, progress, signal }: Run,
): Promise<void> {
  if (from !== undefined || (progress?.usedUpTo ?? 0n) > 0n) {
    throw new PermanentError("the read was interrupted, and cannot continue; run the job again");
  }
  await using cleanUp = new AsyncDisposableStack();
  const snapshot = await database.open(rules, cleanUp);
  refuseSkipped(snapshot.skipped);
  await refuseExposed(context, snapshot.tables.map((it) => ({ ...it, key: [] })), []);
  const scans = new Map<TableRows, Scan>();
  for (const table of snapshot.tables) {
    const columns = requireColumns(
      table,
      table.hasOwnOrder ? [] : [...order, ...table.key],
      rules.advice,
    );
    const scan = { where: "true", order: [...new Set(columns)] };
    scans.set(new TableRows(table, await table.prepare([scan])), scan);
  }
  snapshot.release?.();
  const tables = Array.from(scans.keys(), ({ input }) => input);
  await context.mode.job?.declare?.(context.pipelineId, context.stageId, { tables });
  await context.mode.job?.waitForStart?.();
  let sequence = baseNumber("records", context.clock.wall());
  for (const [rows, scan] of scans) {
    const { table } = rows;
    const start = sequence;
    scans.delete(rows);
    try {
      await table.enter?.();
      await table.lock?.();
      for await (const { records } of rows.read(scan, () => sequence)) {
        await push(records);
        sequence += BigInt(records.length);
      }
      if (scans.size > 0 && (table.enter || table.lock)) await snapshot.reset();
    } catch (error) {
      if (signal.aborted) throw error;
      const cause = error instanceof CatalogChanged
        ? "it was altered or truncated after the job had started; run the job again"
        : database.toError(error).message;
      throw new PermanentError(
        `reading ${subjectOf(table)} failed after ${sequence - start} rows: ${cause}`,
      );
    }
  }
}
