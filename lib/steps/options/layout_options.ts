/** The options that make the files of a sink a data set. */
import * as z from "zod";
import { parseJson } from "../../model/expressions/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import type { Finding } from "../step.ts";
import { parseTemplate } from "./template.ts";

/** pyarrow skips a folder that starts with `_`, and not every engine decodes a name. */
const COLUMN = z.string().regex(/^[\p{L}\p{N}][\p{L}\p{N}_-]*$/u, {
  error: "must be a field of letters, digits, _ and -, with a letter or digit first; rename it",
});

export const LAYOUT_OPTIONS = {
  partitionBy: z.array(COLUMN).min(1).optional().meta({
    description:
      "Fields that become [folders](../lake.md#write-partitions) such as `country=DE/`, in place of columns",
  }),
  keepPartitions: z.boolean().optional().meta({
    description:
      "Whether `replace` [keeps the partitions](../lake.md#replace-partitions) that get no records",
    since: 9,
  }),
  changes: z.boolean().optional().meta({
    description:
      "Whether each row gets its [operation and order](../lake.md#changes-of-a-database), so that a query gives the table",
  }),
} as const;

export type LayoutOptions = z.output<z.ZodObject<typeof LAYOUT_OPTIONS>>;

/** `option` has the path or prefix. */
export function checkLayout(written: Readonly<Record<string, unknown>>, option: string): Finding[] {
  const { partitionBy, [option]: target } = written;
  const names: readonly unknown[] = Array.isArray(partitionBy) ? partitionBy : [];
  const repeated = names.find((name, i) => names.indexOf(name) < i);
  if (repeated !== undefined) {
    return [{ severity: "error", path: "partitionBy", message: `has ${repeated} twice` }];
  }
  const sample = typeof target === "string" ? parseTemplate(target).sample("\0") : "";
  const [, name] = /([^/=\0]+)=[^/]*\0[^/]*\//.exec(sample) ?? [];
  if (name === undefined) return [];
  const message =
    `has a folder for each value of ${name}, but does not escape the value or remove ` +
    `its column, so other engines can misread it; for a new folder, use partitionBy: [${name}]`;
  return [{ severity: "warning", path: option, message }];
}

/** Undefined also for a reference, whose value is not known here. */
export function partitionsIn(config: Stage["config"]): string[] | undefined {
  return LAYOUT_OPTIONS.partitionBy.safeParse(parseJson(config.get("partitionBy"))).data;
}

/** For the trait `logsChanges`. */
export function logsChanges(config: Stage["config"], format: unknown): boolean | undefined {
  const changes = config.get("changes");
  if (changes === undefined) return format === "parquet" ? false : undefined;
  return changes === "false" ? undefined : true;
}
