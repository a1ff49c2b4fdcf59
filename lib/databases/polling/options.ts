import * as z from "zod";
import { durationBetween, isMap } from "../../steps/options/schema.ts";
import { SERVER_SETTINGS_OPTION } from "../../steps/options/server_settings.ts";
import { PermanentError } from "../../steps/step.ts";
import {
  hasOneInput,
  JOB_ONLY,
  NEEDS_ONE_INPUT,
  QUERY_OPTION,
  TABLES_OPTIONS,
  type WholeOptions,
} from "../whole/options.ts";
import type { ReadOptions } from "./polled.ts";
import { loginOptions, LOGINS_SINCE, type ServerOptions } from "../../steps/login_options.ts";

export type SourceOptions = ReadOptions & WholeOptions & ServerOptions;

/** `own`: the options that only this database has. */
export function pollingOptions(
  url: z.ZodString,
  tableDescription: string,
  own: Readonly<Record<string, z.ZodType>> = {},
): z.ZodType<SourceOptions> {
  return z.strictObject({
    url,
    ...loginOptions(LOGINS_SINCE),
    table: z.string().min(1).optional().meta({ description: tableDescription }),
    query: QUERY_OPTION,
    ...TABLES_OPTIONS,
    cursor: z.array(z.string().min(1)).default([]).meta({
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

/** For `whyJobOnly`. */
export function whyNotPolled(
  { query, tables, cursor = [] }: Readonly<Record<string, unknown>>,
): string | undefined {
  if (tables !== undefined) {
    return `${JOB_ONLY} can read \`tables\`; to follow them, use a source of changes, or one ` +
      "pipeline with `table` for each";
  }
  if (query === undefined || !Array.isArray(cursor) || cursor.length > 0) return undefined;
  return `${JOB_ONLY} can read a query without \`cursor\`; set it to columns that identify a row ` +
    "and rise with every change";
}

export function checkPolled(options: ReadOptions & WholeOptions): void {
  const problem = whyNotPolled(options);
  if (problem !== undefined) throw new PermanentError(problem);
}

export function lacksCursor(table: string | undefined): PermanentError {
  return new PermanentError(
    `table ${table} has no primary key; name its cursor columns, since ${JOB_ONLY} needs none`,
  );
}
