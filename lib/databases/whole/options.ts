/** The options that say what a source reads of a database. */
import * as z from "zod";
import type { Finding, Written } from "../../steps/step.ts";
import { EXCLUDE_OPTION, type Selection } from "../changes/selection.ts";

export type WholeOptions = Selection & {
  readonly table?: string | undefined;
  readonly query?: string | undefined;
};

export const WHOLE_SINCE = 5;
export const JOB_ONLY = "only `once` without --data-dir";

export const QUERY_OPTION: z.ZodOptional<z.ZodString> = z.string().min(1).optional().meta({
  description: "A `select` to read in place of a table",
});

export const TABLES_OPTIONS: {
  readonly tables: z.ZodOptional<z.ZodArray<z.ZodString>>;
  readonly exclude: typeof EXCLUDE_OPTION;
} = {
  tables: z.array(z.string().min(1)).min(1).optional().meta({
    since: WHOLE_SINCE,
    description:
      'For a job: names such as `orders`, or patterns such as `order*`; `["*"]` is all tables',
  }),
  exclude: EXCLUDE_OPTION,
};

export const NEEDS_ONE_INPUT = "needs either table, query or tables";

export function hasOneInput({ table, query, tables }: Written): boolean {
  return [table, query, tables].filter((it) => it !== undefined).length === 1;
}

/** For `check`. The schema skips its own rules if an option is a reference. */
export function checkInput(written: Written): Finding[] {
  const { tables, exclude, cursor } = written;
  const refuse = (path: string, message: string): Finding[] => [
    { severity: "error", path, message },
  ];
  if (!hasOneInput(written)) return refuse("table", `the source ${NEEDS_ONE_INPUT}`);
  if (tables === undefined && exclude !== undefined) {
    return refuse("exclude", "applies only to tables; remove it");
  }
  if (tables !== undefined && cursor !== undefined) {
    return refuse("cursor", "applies only to a table or query; remove it");
  }
  return [];
}
