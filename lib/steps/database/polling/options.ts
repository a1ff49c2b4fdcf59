import { z } from "zod";
import { integer } from "../../options/schema.ts";
import type { ReadOptions } from "./polled.ts";

export function pollingOptions(
  url: z.ZodString,
  tableDescription: string,
): z.ZodType<ReadOptions & { readonly url: string }> {
  return z.strictObject({
    url,
    table: z.string().min(1).optional().meta({ description: tableDescription }),
    query: z.string().min(1).optional().meta({
      description: "A `select` to read in place of a table",
    }),
    cursor: z.array(z.string().min(1)).default([]).meta({
      description:
        "Columns by which new rows are found, such as `[updated_at]`; the primary key by default",
    }),
    follow: z.boolean().default(true).meta({
      description: "Whether to wait for more rows when the end is reached",
    }),
    intervalMs: integer(100, 86_400_000).default(1_000).meta({
      description: "Polling interval",
    }),
  }).refine(({ table, query }) => (table === undefined) !== (query === undefined), {
    error: "needs either table or query",
  }).refine(({ query, cursor }) => query === undefined || cursor.length > 0, {
    path: ["cursor"],
    error: "is missing; a query needs columns that identify a row and rise with every change",
  });
}
