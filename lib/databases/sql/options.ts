/** The options that the SQL sinks share. */
import * as z from "zod";
import {
  checkWhole,
  wholeOptions,
  wholeTarget,
  whyWholeNeedsJob,
} from "../../steps/options/job_target.ts";
import type { Config, Finding, ReplicaOptions, SinkKind } from "../../steps/step.ts";
import { template } from "../../steps/options/template.ts";
import type { TargetRules } from "../../steps/options/value_rule.ts";
import { keyNames } from "../../steps/options/schema.ts";
import type { ServerSettings } from "../../steps/options/server_settings.ts";
import { ALLOWED_CHANGES, CONVERT_DESCRIPTION, convertOption } from "./declarations.ts";
import { PERIOD_OPTION } from "../../steps/options/period.ts";

export function tableOptions(tableDescription: string): typeof OTHERS & {
  readonly table: ReturnType<typeof template>;
} {
  return { table: template().meta({ description: tableDescription }), ...OTHERS };
}

export type SqlOptions = z.output<z.ZodObject<ReturnType<typeof tableOptions>>> & ServerSettings & {
  readonly triggers?: boolean;
};

const OTHERS = {
  key: keyNames(z.string().min(1)).meta({
    description:
      "Columns that identify a row; a record with the same key replaces its fields. They " +
      "need a primary key or unique index",
  }),
  keepRow: z.enum(["first", "last"]).optional().meta({
    description:
      "Which row of a key stays; `first` also keeps a row that the table has. By default the last, " +
      "but a job fails if such rows differ within one file",
    since: 9,
  }),
  create: z.boolean().default(false).meta({
    description: "Whether to create the table and columns that are missing",
  }),
  createKey: z.boolean().default(false).meta({
    description:
      "Whether `create` gives a table the primary key of its source, if there is no `key`",
  }),
  convert: convertOption(z.enum(ALLOWED_CHANGES)).optional().meta({
    description: CONVERT_DESCRIPTION,
    since: 9,
  }),
  ...wholeOptions("the rows of the table"),
  replaceWhere: z.string().trim().min(1).optional().meta({
    description:
      "For a job: an SQL condition for [the rows that it replaces](../periods.md#replacing-a-period); the others stay",
    since: 9,
  }),
  period: PERIOD_OPTION,
  trustTriggers: z.boolean().default(false).meta({
    description:
      "Whether a row that a trigger, rule or conflict clause skips counts as delivered, and " +
      "`replace` commits although these have added, kept or deleted rows",
  }),
  deletes: z.boolean().default(false).meta({
    description:
      "Whether records can delete rows; `key` then is the primary key by default. Changes need it set either way",
  }),
  dropColumns: z.boolean().default(false).meta({
    description: "Whether `create` drops a column that the source's table has lost",
  }),
  exactlyOnce: z.boolean().default(false).meta({
    description:
      "Whether a record that is repeated [adds no row](../exactly-once.md), also without a key",
  }),
};

export function checkTableOptions(written: Readonly<Record<string, unknown>>): Finding[] {
  const others = ["deletes", "exactlyOnce"].filter((name) => written[name] === true);
  const conflicts = (written.replace === true ? others : []).map((path): Finding => {
    return { severity: "error", path, message: "cannot be combined with replace; remove one" };
  });
  return [
    ...checkWhole(written),
    ...conflicts,
    ...checkReplaceWhere(written),
    ...checkKeepRow(written),
  ];
}

/** `replaceWhere` is a `replace` that keeps the other rows. */
export function withImpliedReplace<Options extends SqlOptions>(options: Options): Options {
  return options.replaceWhere === undefined ? options : { ...options, replace: true };
}

function checkReplaceWhere(written: Readonly<Record<string, unknown>>): Finding[] {
  if (written.replaceWhere === undefined) return [];
  const others = ["replace", "requireEmpty", "deletes", "exactlyOnce"]
    .filter((name) => written[name] === true);
  if (written.keepRow === "first") others.push("keepRow: first");
  return others.map((name) => ({
    severity: "error",
    path: "replaceWhere",
    message: `cannot be combined with ${name}; remove one`,
  }));
}

function checkKeepRow(
  { keepRow, key, createKey, deletes }: Readonly<Record<string, unknown>>,
): Finding[] {
  const refuse = (message: string): Finding[] => [{ severity: "error", path: "keepRow", message }];
  if (keepRow === "first" && deletes === true) {
    return refuse("cannot be combined with deletes; remove one");
  }
  const hasKey = key !== undefined || createKey === true || deletes === true;
  return keepRow === undefined || hasKey ? [] : refuse("needs key; set that, or remove it");
}

/** The part of the declaration that all SQL sinks share. */
export function sqlCapabilities(
  rules: TargetRules,
  normalizeTable?: (name: string) => string,
): Required<Pick<SinkKind, "whyJobOnly" | "target" | "replica" | "exactlyOnce">> {
  const whole = wholeTarget("table", "table");
  const replaced = (config: Config): string | undefined =>
    config.has("replaceWhere")
      ? `the matching part of table ${config.get("table")}`
      : whole.replaced?.(config);
  return {
    whyJobOnly: whyWholeNeedsJob,
    target: { rules, ...whole, replaced },
    replica: { readOptions, normalizeTable },
    exactlyOnce: true,
  };
}

const DELETES = new Map<string | undefined, ReplicaOptions["deletes"]>([["true", "yes"], [
  "false",
  "no",
], [undefined, "unset"]]);

function readOptions(config: Config): ReplicaOptions {
  return {
    table: config.get("table") ?? "",
    deletes: DELETES.get(config.get("deletes")) ?? "reference",
    hasKey: config.has("key"),
    creates: config.get("create") === "true",
  };
}

export const SQL_SINK_DETAILS: string =
  `The rules for [rows](README.md#rows-in-sql-sinks) and [deletes](README.md#deletes-in-sql-sinks) apply.`;
