/** The options that say what a source reads of a database. */
import * as z from "zod";
import { LOAD_CHECKS_OPTION } from "../../steps/options/load_checks.ts";
import { duration, durationBetween, isMap, keyNames } from "../../steps/options/schema.ts";
import type { Feature } from "../../steps/options/written.ts";
import type { Finding, Written } from "../../steps/step.ts";
import { EXCLUDE_OPTION, type Selection } from "../changes/selection.ts";
import {
  SERVER_SETTINGS_OPTION,
  type ServerSettings,
} from "../../steps/options/server_settings.ts";
import { LOGIN_OPTIONS, type ServerOptions } from "../../steps/login_options.ts";
import { type Boundaries, PERIOD_OPTION } from "../../steps/options/period.ts";

export type TableCursor = {
  readonly table?: string | undefined;
  readonly columns: readonly string[];
};

export type TableOptions = Selection & {
  readonly cursor?: readonly string[] | undefined;
  readonly cursors?: readonly TableCursor[] | undefined;
  readonly key?: readonly string[] | undefined;
  readonly overlap?: number | undefined;
  readonly sync?: boolean | undefined;
  readonly table?: string | undefined;
  readonly query?: string | undefined;
  readonly period?: Boundaries | undefined;
  readonly excludeColumns?: readonly string[] | undefined;
  readonly follow?: boolean;
  readonly interval?: number;
};

export type SourceOptions = TableOptions & ServerSettings & ServerOptions;

export const JOB_ONLY = "only `once` without --data-dir";

export const QUERY_OPTION: z.ZodOptional<z.ZodString> = z.string().min(1).optional().meta({
  description:
    "A `select` to read in place of a table; in a `Job`, it can have [`:start` and `:end`](../periods.md)",
});

export const TABLES_OPTIONS: {
  readonly tables: z.ZodOptional<z.ZodArray<z.ZodString>>;
  readonly excludeColumns: z.ZodOptional<z.ZodArray<z.ZodString>>;
  readonly exclude: typeof EXCLUDE_OPTION;
  readonly sync: z.ZodOptional<z.ZodBoolean>;
  readonly cursors: z.ZodOptional<z.ZodType<readonly TableCursor[]>>;
  readonly key: ReturnType<typeof keyNames>;
  readonly overlap: z.ZodOptional<ReturnType<typeof duration>>;
  readonly loadChecks: typeof LOAD_CHECKS_OPTION;
} = {
  tables: z.array(z.string().min(1)).min(1).optional().meta({
    description:
      'For a job: names such as `orders`, or patterns such as `order*`; `["*"]` is all tables',
  }),
  exclude: EXCLUDE_OPTION,
  excludeColumns: z.array(z.string().regex(/.\../, "must be TABLE.COLUMN, such as users.password"))
    .optional().meta({
      description:
        "[Columns that are never read](../export.md#leaving-out-columns), such as `users.password` or `*.token`",
    }),
  sync: z.boolean().optional().meta({
    description: "For a job: whether the targets [become equal to their tables](../sync.md)",
  }),
  cursors: z.array(z.strictObject({
    table: z.string().min(1).optional().meta({
      description: "Its name; by default each table that has the columns",
    }),
    columns: z.array(z.string().min(1)).min(1).meta({ description: "As `cursor`" }),
  })).optional().meta({
    description:
      "For `tables` with `--data-dir`: [their cursors](../nightly-reference.md#tables), after `cursor`",
  }),
  key: keyNames(z.string().min(1)).meta({
    description: "For `tables` with `--data-dir`: the key of those that have no primary key",
  }),
  overlap: duration().optional().meta({
    description: "Time before the last cursor that is read again, if all sinks have a key",
  }),
  loadChecks: LOAD_CHECKS_OPTION,
};

export const NEEDS_ONE_INPUT = "needs either table, query or tables";

export function hasOneInput({ table, query, tables }: Written): boolean {
  return [table, query, tables].filter((it) => it !== undefined).length === 1;
}

/** For the capability `loads`. */
export function loadsOf({ tables }: Written): "table" | "tables" {
  return tables === undefined ? "table" : "tables";
}

/** For the trait `isReadWhole`. A table continues by its primary key, which would miss the changes that a sink with a key expects. */
export function isReadWhole(
  { query, sync, cursor = [], cursors }: Written,
  sinksHaveKeys: boolean,
): boolean {
  if (cursors !== undefined || !Array.isArray(cursor) || cursor.length > 0) return false;
  return sync === true || query !== undefined || sinksHaveKeys;
}

/** For `check`. The schema skips its own rules if an option is a reference. */
export function checkInput(written: Written): Finding[] {
  const refuse = (path: string, message: string): Finding[] => [
    { severity: "error", path, message },
  ];
  if (!hasOneInput(written)) return refuse("table", `the source ${NEEDS_ONE_INPUT}`);
  if (written.query !== undefined && written.excludeColumns !== undefined) {
    return refuse(
      "excludeColumns",
      "does not apply to a query; remove the columns from its `select`",
    );
  }
  const cursors = Array.isArray(written.cursors) ? written.cursors : [];
  const hasCommonCursor = [written.cursor ?? []].flat().some((it) => typeof it === "string") ||
    cursors.some((it) => it?.table === undefined);
  if (written.sync === true && hasCommonCursor) {
    return refuse(
      "sync",
      "leaves out each table that has a cursor; name these tables in `cursors`",
    );
  }
  const misplaced = ["exclude", "cursors", "key"].find((name) => written[name] !== undefined);
  if (written.tables !== undefined || misplaced === undefined) return [];
  return refuse(misplaced, "applies only to tables; remove it");
}

/** `own`: the options that only this database has. */
export function pollingOptions(
  url: z.ZodString,
  tableDescription: string,
  own: Readonly<Record<string, z.ZodType>> = {},
): z.ZodType<SourceOptions> {
  return z.strictObject({
    url,
    ...LOGIN_OPTIONS,
    table: z.string().min(1).optional().meta({ description: tableDescription }),
    query: QUERY_OPTION,
    period: PERIOD_OPTION,
    ...TABLES_OPTIONS,
    cursor: keyNames(z.string().min(1)).meta({
      description:
        "Columns by which new rows are found, such as `[updated_at]`; the primary key by default",
    }),
    serverSettings: SERVER_SETTINGS_OPTION,
    follow: z.boolean().default(true).meta({
      description: "Whether to wait for more rows when the end is reached",
    }),
    interval: durationBetween(100, 86_400_000).prefault("1s").meta({
      description: "Polling interval",
    }),
    ...own,
  }).refine(hasOneInput, { error: NEEDS_ONE_INPUT, when: isMap });
}

/** For `newerValues`. */
export function newerCursor({ cursor }: Written): Feature[] {
  return typeof cursor === "string" ? [{ name: "cursor without a list", since: 9 }] : [];
}

/** For `whyJobOnly`. */
export function whyNotPolled(
  { query, tables, sync, cursor = [] }: Readonly<Record<string, unknown>>,
): string | undefined {
  if (sync === true) {
    return "sync needs the end of a job; run the pipeline with once, or use a mirror";
  }
  if (tables !== undefined) {
    return "only a job can read `tables`; to follow them, use a source of changes, or one " +
      "pipeline with `table` for each";
  }
  if (query === undefined || !Array.isArray(cursor) || cursor.length > 0) return undefined;
  return `${JOB_ONLY} can read a query without \`cursor\`; set it to columns that identify a row ` +
    "and rise with every change";
}
