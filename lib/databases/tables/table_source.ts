/** The source of every database: a node polls one table or query, and a job gets snapshots of the tables. */
import { STEP_LIMITS } from "../../base/mod.ts";
import { adviceOf } from "../../steps/advice.ts";
import type { LoadRules } from "../../steps/loads.ts";
import {
  type Mode,
  PermanentError,
  type SourceContext,
  type SourceMethods,
  type SourceStep,
} from "../../steps/step.ts";
import { type TableOptions, whyNotPolled } from "./options.ts";
import type { Reading, TableDatabase, TableRules } from "./snapshot.ts";

export type TableOffer = {
  readonly kind: "tables";
  readonly context: SourceContext<"changes">;
  readonly options: TableOptions;
  readonly database: TableDatabase;
};

/** What a job knows of the rest of the pipeline. `timeoutMs` limits the wait for a lock. */
export type JobRules = LoadRules & { readonly timeoutMs: number };

const ON_NODE: JobRules = {
  checks: "refuse",
  isCopy: false,
  dropsRepeats: false,
  key: [],
  updates: false,
  canReplace: false,
  namesSchemas: false,
  readsFileNames: false,
  syncs: false,
  timeoutMs: STEP_LIMITS.callTimeoutMs,
};

/** `openDatabase` does not connect yet. */
export function tableSource(
  options: TableOptions,
  context: SourceContext<"changes">,
  openDatabase: (reading: Reading) => Promise<TableDatabase>,
): SourceStep & SourceMethods<"loads"> {
  return {
    async run(read) {
      const { signal } = read;
      const database = await openDatabase({ context, signal });
      const problem = whyNotPolled(options);
      if (problem !== undefined) throw new PermanentError(problem);
      const { TablePoll } = await import("./poll_table.ts");
      const rules = rulesOf(options, context.mode);
      await new TablePoll(database, rules, options.interval ?? 0, { ...read, context }).poll()
        .catch((error: unknown) =>
          Promise.reject(signal.aborted ? error : database.toError(error))
        );
    },
    async offer(signal): Promise<TableOffer> {
      return {
        kind: "tables",
        context,
        options,
        database: await openDatabase({ context, signal }),
      };
    },
  };
}

export function rulesOf(options: TableOptions, mode: Mode, job?: JobRules): TableRules {
  const { tables, cursor = [], cursors = [], key = [], overlap = 0, follow = true } = options;
  const { table, exclude } = options;
  const isWhole = mode.kind === "whole_job" && !job?.syncs;
  const rules = job === undefined || isWhole ? ON_NODE : job;
  const isPolled = tables === undefined && !rules.isCopy && !rules.syncs;
  return {
    ...rules,
    form: isWhole ? "whole" : isPolled ? "polled" : "copied",
    repeats: job === undefined,
    follows: follow || !isPolled,
    hasSeveralTables: tables !== undefined,
    selection: { tables: tables ?? [table ?? []].flat(), exclude },
    cursors: [...cursor.length > 0 ? [{ columns: cursor }] : [], ...cursors],
    otherKey: key,
    overlapMs: overlap,
    advice: adviceOf(mode),
    isCopy: mode.job?.advice !== undefined,
  };
}
