/** The value that a row has for each column. A value that its column would change is refused. */
import { type Field, isJson, type JsonObject, quoteString } from "../../../model/record/mod.ts";
import { textOf, widen } from "../../../model/values/mod.ts";
import type { Advice } from "../../../steps/advice.ts";
import { literalKindOf } from "../../../steps/literals.ts";
import { type Change, declaredChange, fitOfColumn, quotientChange } from "../allowed_changes.ts";
import { routeOf, sourceColumnOf, type Treatment } from "../conversions.ts";
import { declaredFor } from "../declarations.ts";
import type { Cell, Cells, ColumnValues, Dialect, RowCells } from "../dialect.ts";
import type { SqlOptions } from "../options.ts";
import { invalidValue, isSame, type Row } from "../rows.ts";
import type { Column, TableShape } from "../table_shape.ts";
import { skippedRow } from "../triggers.ts";
import type { Widening } from "../widening.ts";
import {
  type Check,
  checkBase64,
  checkCode,
  checkDate,
  type CheckedColumn,
  checkJsonText,
  checkLiteral,
  checkSkippedTime,
  checkUnit,
  checkZone,
} from "./value_checks.ts";

type Place<C extends Column> = CheckedColumn & {
  readonly row: Row;
  readonly table: TableShape<C>;
  readonly column: C;
};

export type CellRules = {
  readonly options: SqlOptions;
  readonly advice: Advice;
  /** The job compares the rows of the target with those of its source. */
  readonly syncs: boolean;
};

type Checked = Pick<Cell, "check" | "isForOddStrings" | "isJsonText">;

const NO_CHECK = { check: undefined, isForOddStrings: false } as const;

/** For one attempt to write rows. */
export class CheckedCells<C extends Column> implements Cells<C> {
  /** The tables that have skipped rows. */
  readonly skipped: Set<string> = new Set();
  readonly #last = new Map<TableShape<C>, { readonly row: Row; readonly cells: RowCells<C> }>();

  constructor(
    private readonly dialect: Dialect<C>,
    private readonly widening: Widening<C>,
    private readonly rules: CellRules,
  ) {}

  of(row: Row, table: TableShape<C>): RowCells<C> {
    const last = this.#last.get(table);
    const isLike = last !== undefined && last.row.shape === row.shape && last.row.op === row.op &&
      isSame(last.row.names, row.names);
    if (isLike) return last.cells;
    const fields = new Map(row.shape?.fields.map((it) => [it.name, it]));
    const cells = new Map<C, Cell>();
    const { dialect, rules: { options, advice } } = this;
    const route = routeOf(row.record.metadata, row.table);
    for (const [column, name] of table.fieldsOf(row)) {
      const field = fields.get(name);
      const source = sourceColumnOf(route, row.shape, name, field);
      const treatment = dialect.conversions?.treat(source, column, table.isCreated(column));
      const checked = treatment?.kind === "converted" ? converted(name, treatment) : this.#checkOf({
        row,
        table,
        column,
        name,
        field,
        advice,
        isStored: source.isStored,
        values: dialect.valuesOf(column),
        declared: declaredFor(options.convert, source),
        declare: (conversion) => advice.declare(`${row.table}.${name}`, conversion),
      });
      cells.set(column, { name, field, ...checked });
    }
    this.#last.set(table, { row, cells });
    return cells;
  }

  noteSkipped(table: string, count: number): void {
    if (count === 0) return;
    const { options: { trustTriggers, replace }, advice } = this.rules;
    // `replace` counts the rows before its commit, and so finds those that a rule has moved to a child table.
    if (!trustTriggers && !replace) throw skippedRow(table, advice);
    this.skipped.add(table);
  }

  #checkOf(place: Place<C>): Checked {
    const { row, table, column, name, field, values, declared } = place;
    if (column.isGenerated) return NO_CHECK;
    const asText = jsonAsText(place) ?? textAsJson(place);
    if (asText !== undefined) return asText;
    const isKey = table.key.includes(column.name);
    const change = declaredChange(declared, values, isKey);
    const ofQuotient = isKey ? undefined : quotientChange(row.shape, name, values);
    const ofCode = checkCode(place);
    const ofLiteral = checkLiteral(place);
    const checks = [
      ofCode,
      checkDate(place),
      checkJsonText(place),
      checkBase64(place),
      checkUnit(place),
      this.#checkZone(place),
      checkSkippedTime(place),
      this.#checkFit(place, isKey),
    ].filter((it) => it !== undefined);
    const ofEmpty = field === undefined ? emptyCellOf(place, isKey) : undefined;
    const isForAll = change !== undefined || ofQuotient !== undefined || ofLiteral !== undefined;
    if (checks.length === 0 && ofEmpty === undefined && !isForAll) return NO_CHECK;
    const check = (given: string): string => {
      ofLiteral?.(given);
      if (given === "null") return given;
      if (ofEmpty !== undefined && given === '""') return ofEmpty(given);
      const nearest = ofQuotient === undefined ? given : ofQuotient(given);
      const json = change === undefined ? nearest : change(nearest);
      for (const check of checks) check(json);
      return json;
    };
    return { check, isForOddStrings: !isForAll && checks.every((it) => it === ofCode) };
  }

  /** A comparison reads the target in UTC, and the earlier rows of a stored pipeline are in UTC. */
  #checkZone(place: Place<C>): Check | undefined {
    const { dialect, rules: { options: { serverSettings }, syncs } } = this;
    const isCompared = syncs || place.row.isChange;
    if (serverSettings === false || (serverSettings && !isCompared)) return undefined;
    const toUtc = `for UTC, ${place.advice.setInSink("serverSettings", "false")}`;
    const toServer = isCompared
      ? dialect.stateZone?.(place.values.serverZone ?? "")
      : place.advice.setInSink("serverSettings", "true");
    return checkZone(place, toServer ? `${toUtc}; for that zone, ${toServer}` : toUtc);
  }

  #checkFit(place: Place<C>, isKey: boolean): Check | undefined {
    const { row, table, column, name, field, values, declared } = place;
    const fit = fitOfColumn(values);
    if (fit === undefined || isKnownToFit(field, column, values)) return undefined;
    // A mirror follows the definition of its source.
    const isMirrored = row.shape?.table !== undefined && field !== undefined && !field.isDerived;
    const mayWiden = this.rules.options.create && row.op === "upsert" && !isMirrored &&
      !values.isSpecial && table.isCreated(column);
    // The database rounds what `declaredChange` could not read.
    const refuses = values.rounds && (isKey || !declared.has("round"));
    if (!mayWiden && !refuses) return undefined;
    const problem = `would be ${
      values.maxChars === undefined ? "rounded" : "cut"
    } to ${column.type}`;
    return (json) => {
      const found = fit(json);
      if (found === "exact") return;
      if (mayWiden) this.widening.demand(row.table, column, field, json);
      if (found === "rounded" && refuses) throw invalidValue(name, json, problem, "inexact_value");
    };
  }
}

function converted(
  name: string,
  { convert, givesJsonText }: Extract<Treatment, { kind: "converted" }>,
): Checked {
  const check = (json: string): string => json === "null" ? json : convert(json, name);
  return { check, isForOddStrings: false, isJsonText: givesJsonText };
}

/** CSV has an empty cell for null. A source with types has its own null. */
function emptyCellOf<C extends Column>(
  { name, table, values, declared, declare }: Place<C>,
  isKey: boolean,
): Change | undefined {
  if (!isKey) return values.hasEmptyString ? undefined : () => "null";
  if (values.hasEmptyString && (table.key.length > 1 || declared.has("none"))) return undefined;
  const remedy = values.hasEmptyString ? `; if that is a key too, ${declare("none")}` : "";
  return (json) => {
    throw invalidValue(name, json, `is empty, but its column is in the key${remedy}`);
  };
}

/** A column of text has JSON null as `null`. One that was created for JSON has all values in that notation. */
function jsonAsText<C extends Column>(place: Place<C>): Checked | undefined {
  const { field, values, table, column, isStored } = place;
  const isText = values.type?.kind === "string" || values.holds === "text";
  if (field?.type.kind !== "json" || !isText) return undefined;
  if (literalKindOf(field) === "null") return { check: () => '"null"', isForOddStrings: false };
  if (!isStored || field.native === undefined || !table.isCreated(column)) return undefined;
  return {
    check: (json) => /^["tf]/.test(json) ? quoteString(json) : json,
    isForOddStrings: false,
  };
}

/** A database without a type for JSON has it in text. */
function textAsJson<C extends Column>(place: Place<C>): Checked | undefined {
  const { name, field, values, isStored, declared, declare } = place;
  const isText = (field?.type.kind ?? "string") === "string";
  const isKept = declared.has("json_string") || declared.has("none");
  const keepsInvalid = declared.has("json_or_string");
  if (values.type?.kind !== "json" || !isText || isKept || !(isStored || keepsInvalid)) {
    return undefined;
  }
  const check = (json: string): string => {
    if (json === "null") return json;
    const text = textOf(json) ?? "";
    if (isJson(text)) return quoteString(text);
    if (keepsInvalid) return quoteString(json);
    const remedy = `to store such text as a JSON string, ${declare("json_or_string")}`;
    throw invalidValue(name, json, `is not valid JSON; ${remedy}`);
  };
  return { check, isForOddStrings: false, isJsonText: true };
}

/** False if no string in the JSON is empty or a code. */
export function hasOddString(json: string): boolean {
  return /"(?:"|\s*(?:\+|0\d))/.test(json);
}

/** The JSON to write for a column. */
export function valueIn(object: JsonObject, cell: Cell | undefined): string {
  if (cell === undefined) return "null";
  const json = object.get(cell.name) ?? "null";
  return cell.check === undefined ? json : cell.check(json);
}

/** A time can have more digits than its type says, unless it comes from a database. One of MySQL can exceed a day. */
function isKnownToFit(field: Field | undefined, column: Column, values: ColumnValues): boolean {
  const { type, maxChars, fit } = values;
  if (field?.native?.name === column.type) return true;
  if (field === undefined || type === undefined || maxChars !== undefined || fit) return false;
  const isCertain = field.native !== undefined || !field.type.kind.startsWith("time");
  return isCertain && widen(type, field.type) === type;
}
