/** What the sinks share that a job can write whole. */
import type { Advice } from "../advice.ts";
import * as z from "zod";
import { NO_BYTES } from "../../base/mod.ts";
import { EvaluationContext, EvaluationError } from "../../model/expressions/mod.ts";
import { ReadBatch, StepRecord, toSourceBatch } from "../../model/record/mod.ts";
import {
  type Finding,
  type InputTable,
  type ListedTarget,
  PermanentError,
  type SinkKind,
  type StepContext,
} from "../step.ts";
import type { SinkRules } from "../plan/facts.ts";
import { parseTemplate, type Template } from "./template.ts";
import type { ValueRule } from "./value_rule.ts";

export type WholeOptions = { readonly replace: boolean; readonly requireEmpty: boolean };

/** `what`: such as `the file`. */
export function wholeOptions(
  what: string,
): Record<keyof WholeOptions, z.ZodDefault<z.ZodBoolean>> {
  return {
    replace: z.boolean().default(false).meta({
      description: `For \`once\`: whether the job replaces ${what}, and only if it succeeds`,
    }),
    requireEmpty: z.boolean().default(false).meta({
      description: "For `once`: whether the job fails, without writing, if the target has data",
    }),
  };
}

export function checkWhole(
  { replace, requireEmpty }: Readonly<Record<string, unknown>>,
): Finding[] {
  if (replace !== true || requireEmpty !== true) return [];
  const message = "cannot be combined with replace; remove one";
  return [{ severity: "error", path: "requireEmpty", message }];
}

/** Whether one of the options is set. Throws PermanentError if the step runs on a node. */
export function isWhole({ replace, requireEmpty }: WholeOptions, { mode }: StepContext): boolean {
  if (!replace && !requireEmpty) return false;
  if (mode.job !== undefined) return true;
  throw new PermanentError(whyWholeNeedsJob({ replace, requireEmpty }));
}

/** The rules for the plan of a sink of files. `hasColumns`: whether its format has them. */
export function fileRules(options: Partial<WholeOptions>, hasColumns: boolean): SinkRules {
  const mode = options.replace ? "replace" : options.requireEmpty ? "refuse" : "append";
  return { mode, kind: hasColumns ? "file" : "stream" };
}

/** For the trait `whyJobOnly`. */
export function whyWholeNeedsJob(written: Readonly<Record<string, unknown>>): string | undefined {
  const name = written.replaceWhere === undefined
    ? ["replace", "requireEmpty"].find((it) => written[it] === true)
    : "replaceWhere";
  return name && `${name} needs the end of a job; run the pipeline with once, or remove ${name}`;
}

/** The traits of a target with `wholeOptions`. `option` names the target; `kind` is a word such as `table`. */
export function wholeTarget(option: string, kind = ""): NonNullable<SinkKind["target"]> {
  return {
    toReplace: ({ exactlyOnce: _, ...written }) => ({ ...written, replace: true }),
    mustBeEmpty: (config) => config.get("requireEmpty") === "true",
    replaced(config) {
      if (config.get("replace") !== "true") return undefined;
      const { fixed } = parseTemplate(config.get(option) ?? "");
      return fixed === undefined ? "the output" : `${kind} ${fixed}`.trim();
    },
  };
}

export function targetHasData(target: string, { useFilledTarget }: Advice): PermanentError {
  return new PermanentError(
    useFilledTarget === undefined
      ? `${target} has data, so nothing is written to it with requireEmpty`
      : `${target} has data; ${useFilledTarget}`,
  );
}

/** The target of the records with this metadata. Throws EvaluationError. */
export function renderForMetadata(
  template: Template,
  metadata: ReadonlyMap<string, string>,
  rule: ValueRule,
): string {
  const batch = toSourceBatch([{ sequence: 0n, position: NO_BYTES, payload: NO_BYTES, metadata }]);
  const record = new StepRecord(new ReadBatch(batch, { sourceId: "", partition: 0, wallMs: 0 }));
  return template.render(new EvaluationContext(record, 0), rule);
}

export function isPartOfSourceName(expression: string): boolean {
  return /^\s*record\.metadata\.(table|schema)\s*$/.test(expression);
}

/** Returns the names that have these texts around any values. A value has no `separator`. */
export function matchTargets(
  { texts, expressions }: Pick<Template, "texts" | "expressions">,
  names: readonly string[],
  separator: "/" | ".",
): ListedTarget[] {
  const tableAt = expressions.findIndex((it) => it.trim() === "record.metadata.table");
  const pattern = new RegExp(`^${texts.map(RegExp.escape).join(`([^${separator}]+)`)}$`);
  return names.flatMap((name) => {
    const [found, ...values] = pattern.exec(name) ?? [];
    return found === undefined ? [] : { name, table: values[tableAt] };
  });
}

/**
 * Declared tables by their targets; none if a target depends on more than the table's name. Throws
 * PermanentError if a name cannot be that of a target, or two tables would share one.
 */
export function targetsOfTables(
  template: Template,
  tables: readonly InputTable[],
  rule: ValueRule,
  normalize: (target: string) => string = String,
): Map<string, InputTable | undefined> {
  if (template.fixed !== undefined) return new Map([[template.fixed, tables[0]]]);
  const targets = new Map<string, InputTable>();
  const owners = new Map<string, string>();
  for (const table of template.expressions.every(isPartOfSourceName) ? tables : []) {
    const { metadata } = table;
    if (!metadata.has("table")) continue;
    const name = [metadata.get("schema") ?? [], metadata.get("table")].flat().join(".");
    const target = renderOrRefuse(template, metadata, rule);
    const other = owners.get(normalize(target)) ?? name;
    if (other !== name) {
      const remedy = normalize(other) === normalize(name) || !metadata.has("schema")
        ? "rename it"
        : "name the target ${record.metadata.schema}_${record.metadata.table}";
      throw new PermanentError(
        `the tables ${other} and ${name} would both be written to ${target}; leave one out, or ${remedy}`,
      );
    }
    owners.set(normalize(target), name);
    targets.set(target, table);
  }
  return targets;
}

function renderOrRefuse(
  ...[template, metadata, rule]: Parameters<typeof renderForMetadata>
): string {
  try {
    return renderForMetadata(template, metadata, rule);
  } catch (error) {
    if (!(error instanceof EvaluationError)) throw error;
    throw new PermanentError(
      `${error.message}; rename it, or write it alone to a target that you name`,
    );
  }
}
