import { type Advice, adviceOf } from "../../steps/advice.ts";
import { type MessageCause, STEP_LIMITS } from "../../base/mod.ts";
import { EvaluationContext, EvaluationError, type Warn } from "../../model/expressions/mod.ts";
import type { Work } from "../../steps/in_slices.ts";
import {
  checkWidth,
  InvalidJsonError,
  JsonObject,
  RecordError,
  type RecordList,
  type Shape,
  type StepRecord,
} from "../../model/record/mod.ts";
import { shortValue } from "../../steps/short_value.ts";
import { inAnyCase } from "../../steps/names.ts";
import { isTombstone } from "../../steps/tombstone.ts";
import { isPartOfSourceName } from "../../steps/options/job_target.ts";
import type { Template } from "../../steps/options/template.ts";
import type { ValueRule } from "../../steps/options/value_rule.ts";
import {
  PermanentError,
  rejected,
  type StepContext,
  type StepResult,
  warnOnce,
} from "../../steps/step.ts";
import { type Targets, WriteError } from "../../steps/write_records.ts";
import { Payloads, Row, type RowKind } from "./row.ts";

export type { Row };

const NO_FIELDS = JsonObject.parse("{}") as JsonObject;

export type SinkOptions = {
  readonly table: Template;
  readonly key: readonly string[];
  readonly deletes: boolean;
};

/** What a database refuses as names. The functions return why. */
export type NameRules = {
  readonly value: ValueRule;
  /** In place of `value` for the names of a source's tables. */
  readonly mirrored?: ValueRule;
  /** For a name that an expression has made. */
  readonly checkTable: (name: string, isMirrored?: boolean, advice?: Advice) => string | undefined;
  readonly checkNames: (names: readonly string[], advice?: Advice) => string | undefined;
};

/** By position in the call: the row of each record, or a result for one that cannot be a row. */
export type Rows = {
  readonly rows: readonly (Row | undefined)[];
  readonly results: (StepResult | undefined)[];
  /** Of the changes that have one. */
  readonly transactions: readonly (string | undefined)[];
};

export function* toRows(
  records: RecordList,
  { table: template, key, deletes }: SinkOptions,
  rules: NameRules,
  { clock, status, mode }: Pick<StepContext, "clock" | "status" | "mode">,
): Work<Rows> {
  const results = new Array<StepResult | undefined>(records.length).fill(undefined);
  const rows = new Array<Row | undefined>(records.length).fill(undefined);
  const transactions = new Array<string | undefined>(deletes ? records.length : 0).fill(undefined);
  const rule = valueRuleOf(template, rules);
  const tableOf = tableFinder(template, rule, clock.wall(), warnOnce(status, clock));
  const isMirrored = rule === rules.mirrored;
  const isNamedBySource = template.expressions.every(isPartOfSourceName);
  const payloads = new Payloads(records);
  const lastKinds = new Map<string, RowKind>();
  const toRow = (record: StepRecord, index: number): Row => {
    const table = tableOf(record);
    const op = deletes ? operationOf(record) : "upsert";
    const hasFields = op === "upsert" || (op === "delete" && record.payloadSize > 0);
    if (hasFields) checkWidth(record);
    const object = hasFields ? record.object : NO_FIELDS;
    const last = lastKinds.get(table);
    const { shape } = record;
    let { names } = object;
    if (last !== undefined && isSame(last.names, names)) names = last.names;
    else {
      const ofTable = template.fixed === undefined
        ? rules.checkTable(table, isMirrored, adviceOf(mode))
        : undefined;
      if (deletes && shape) checkSourceNames(shape, isNamedBySource ? ofTable : undefined, rules);
      const error = ofTable ?? rules.checkNames(names, adviceOf(mode));
      if (error !== undefined) throw new RecordError(error);
    }
    const isChange = deletes && (shape?.table !== undefined || record.change.lsn !== undefined);
    if (isChange) transactions[index] = record.transaction;
    const isLike = last?.names === names && last.op === op && last.shape === shape &&
      last.isChange === isChange;
    const kind = isLike ? last : { payloads, table, op, names, shape, isChange };
    if (!isLike) lastKinds.set(table, kind);
    const hasKey = op === "upsert" && !(deletes && shape?.table?.isOutdated);
    return new Row(
      kind,
      index,
      hasKey ? keyOf(object, key) : undefined,
      hasFields ? undefined : object,
    );
  };
  for (let index = 0; index < records.length; index++) {
    if (template.fixed === undefined) yield;
    try {
      rows[index] = toRow(records.at(index), index);
    } catch (error) {
      const kinds = [RecordError, InvalidJsonError, EvaluationError];
      if (!kinds.some((kind) => error instanceof kind)) throw error;
      results[index] = rejected((error as Error).message);
    }
  }
  return { rows, results, transactions };
}

export function valueRuleOf({ expressions }: Template, rules: NameRules): ValueRule {
  const isMirrored = expressions.every(isPartOfSourceName);
  return (isMirrored && rules.mirrored) || rules.value;
}

/** Every change of the source's table would fail with such a name, so it blocks. */
function checkSourceNames(
  { table, fields }: Shape,
  tableError: string | undefined,
  rules: NameRules,
): void {
  if (table === undefined || table.isOutdated) return;
  const error = rules.checkNames(fields.flatMap((it) => it.isDerived ? [] : it.name));
  if (tableError === undefined && error === undefined) return;
  const problem = tableError ?? `${error} with a \`rename\` step`;
  throw new PermanentError(`table ${table.name} of the source cannot be mirrored: ${problem}`);
}

/** Changes are not split by table: one that is skipped and replayed later would undo newer ones. */
export function targetsOf({ table, deletes }: SinkOptions, { rows }: Rows): Targets | undefined {
  return table.fixed === undefined && !deletes ? { of: (i) => rows[i]?.table ?? "" } : undefined;
}

/** Rows of one transaction. Each of its tables takes time and locks. */
export function maxRowsOf(found: Rows): number {
  const { openTargets } = STEP_LIMITS;
  return tablesOf(found).length > openTargets ? openTargets : found.rows.length;
}

export function tablesOf({ rows }: Rows): string[] {
  const tables = new Set<string>();
  let last: string | undefined;
  for (const row of rows) if (row !== undefined && row.table !== last) tables.add(last = row.table);
  return [...tables];
}

/** A name that depends on one entry of the metadata alone is rendered once for each value. */
function tableFinder(
  template: Template,
  rule: ValueRule,
  nowMs: number,
  warn: Warn,
): (record: StepRecord) => string {
  const { fixed, expressions } = template;
  const render = (record: StepRecord) =>
    fixed ?? template.render(new EvaluationContext(record, nowMs, warn), rule);
  const [, name] = /^record\.metadata\.(\w+)$/.exec(expressions.join()) ?? [];
  if (name === undefined) return render;
  const tables = new Map<string | undefined, string>();
  return (record) => {
    const value = record.metadata.get(name);
    if (!tables.has(value)) tables.set(value, render(record));
    return tables.get(value) as string;
  };
}

function operationOf(record: StepRecord): Row["op"] {
  const { op } = record.change;
  if (op === "delete" || op === "truncate") return op;
  return isTombstone(record) ? "delete" : "upsert";
}

export function missingKey(name: string): string {
  return `the record has no "${name}", which is in the key`;
}

function keyOf(object: JsonObject, key: readonly string[]): string | undefined {
  let text: string | undefined;
  for (const name of key) {
    const value = object.get(name) ?? object.get(inAnyCase(object.names, name)) ?? "null";
    // Rows without a key would be added again whenever their record is repeated.
    if (value === "null") throw new RecordError(missingKey(name));
    text = text === undefined ? value : `${text},${value}`;
  }
  return text;
}

/** Consecutive rows that have the same columns. */
export type Run<C> = { readonly columns: readonly C[]; readonly rows: readonly Row[] };

/** Splits rows where their columns change, or with `byKey`, where a key occurs again. The order stays. */
export function splitIntoRuns<C>(
  rows: readonly Row[],
  columnsOf: (row: Row) => readonly C[],
  byKey = true,
): Run<C>[] {
  const runs: Run<C>[] = [];
  const keys = new Set<string>();
  let run: { readonly columns: readonly C[]; readonly rows: Row[] } | undefined;
  let last: Row | undefined;
  for (const row of rows) {
    const key = byKey ? row.key : undefined;
    const isLike = last !== undefined && row.isLike(last);
    const columns = run && isLike ? run.columns : columnsOf(row);
    const fits = run !== undefined &&
      (isLike || (isSame(run.columns, columns) && isPartial(row) === isPartial(last)));
    if (fits && (key === undefined || keys.size < keys.add(key).size)) run?.rows.push(row);
    else {
      runs.push(run = { columns, rows: [row] });
      keys.clear();
      if (key !== undefined) keys.add(key);
    }
    last = row;
  }
  return runs;
}

/** Such a change must not insert a row, which would lack values. */
export function isPartial(row: Row | undefined): boolean {
  return row?.isChange === true && row.shape?.isPartial === true;
}

/** The value of a JSON string. */
export function parseString(json: string, field: string): string {
  try {
    const text = String(JSON.parse(json));
    if (text.isWellFormed()) return text;
  } catch {
    // Reported below.
  }
  throw invalidValue(field, json, "is not a valid string of Unicode characters");
}

export function invalidValue(
  field: string,
  json: string,
  problem: string,
  cause?: MessageCause,
): WriteError {
  const text = `field "${field}": ${shortValue(json)} ${problem}`;
  return new WriteError({ text, subject: field, cause }, "record");
}

export function isSame<T>(a: readonly T[], b: readonly T[]): boolean {
  return a === b || (a.length === b.length && a.every((item, i) => item === b[i]));
}
