/** A database names the column of a refused value, or the value, or neither. Our message names both. */
import { type Advice, adviceOf } from "../../../steps/advice.ts";
import { Buffer } from "node:buffer";
import { textOf } from "../../../model/values/mod.ts";
import { shortValue } from "../../../steps/short_value.ts";
import { PermanentError, type StepContext } from "../../../steps/step.ts";
import { WriteError } from "../../../steps/write_records.ts";
import { fitOfColumn, isNotFinite } from "../allowed_changes.ts";
import { routeOf, sourceColumnOf, type Treatment } from "../conversions.ts";
import type { ColumnValues, Dialect } from "../dialect.ts";
import { asRead } from "../migration.ts";
import type { Row } from "../rows.ts";
import type { Refusal } from "../source_access.ts";
import type { Column, TableShape } from "../table_shape.ts";

/** `error`: the answer of the database to this row alone. `stored`: the table at the last commit of the sink. */
export type Refused<C extends Column> = {
  readonly row: Row;
  readonly table: TableShape<C> | undefined;
  readonly stored: TableShape<C> | undefined;
  readonly thrown: unknown;
  readonly error: WriteError;
};

export type Cell<C> = {
  readonly column: C;
  readonly name: string;
  readonly json: string;
  readonly values: ColumnValues;
};

/** The source's database has accepted the row, so the sink's table is at fault. */
class RefusedChange extends PermanentError {
  constructor(message: string, readonly refusal: Refusal) {
    super(message);
  }
}

/** The change with which an error blocks the sink. */
export function findRefusal(error: unknown): Refusal | undefined {
  if (error instanceof RefusedChange) return error.refusal;
  return error instanceof PermanentError ? findRefusal(error.cause) : undefined;
}

/** Returns the error of a dead letter, or one that blocks a mirror. */
export function explainRefusal<C extends Column>(
  refused: Refused<C>,
  dialect: Dialect<C>,
  { status, pipelineId, mode }: StepContext,
): Error {
  const { row, table, thrown } = refused;
  const advice = adviceOf(mode);
  const { error } = refused;
  if (error.cause === "load" || error.cause === "transient") return error;
  const cell = table && error.cause === "record" ? findCell(error, row, table, dialect) : undefined;
  const hasField = cell === undefined || error.data.subject !== undefined;
  const problem = hasField
    ? error.message
    : `${error.message}; field "${cell.name}" is ${shortValue(cell.json)}`;
  const allowance = cell && table && allowanceFor(refused, cell, table, advice);
  const fields = row.shape === undefined ? [] : asRead(row.shape).fields;
  // A repeated change can conflict with a newer row for ever, and a transform can make any value.
  const isAsRead = row.names.every((name) => fields.some((it) => it.name === name));
  if (row.isChange && isAsRead && !dialect.isConflict(thrown)) {
    const key = Buffer.from(row.record.key).toString();
    const general = remedyOf(refused, cell, dialect);
    const remedy = allowance === undefined ? general : `${general}, or ${allowance}`;
    return new RefusedChange(
      `table ${row.table} refuses a change: ${problem}${
        key && `, in the row ${shortValue(key)}`
      }; ` +
        `${remedy}${key && ", or correct the row in the source"}`,
      { row, names: cell === undefined ? row.names : [cell.name] },
    );
  }
  if (row.isChange) {
    status.report({
      kind: "warning",
      code: "target_differs",
      isEvent: true,
      key: `refused ${row.table}`,
      text:
        `table ${row.table} has refused changes, and can differ from its source; correct the cause ` +
        `that \`dead list ${pipelineId}\` shows, then run \`verify ${pipelineId} --repair\`; if the ` +
        "table had rows before the mirror, give the source `targetRows: replace`, and run `reread`",
    });
  }
  if (!row.isChange && isOfTable(refused, dialect)) {
    // The input of a job ends, so its last rows cannot wait for a later one.
    return new WriteError(error.message, mode.job === undefined ? "target" : "unknown");
  }
  if (cell === undefined) return error;
  const subject = error.data.subject;
  if (allowance !== undefined) {
    const text = `${problem}; give the column a type that holds it, or ${allowance}`;
    return new WriteError({ text, subject }, "record");
  }
  if (isZeroDate(row, cell)) {
    const text = `${problem}; to read zero dates as null, give the source \`zeroDates: null\``;
    return new WriteError({ text, options: [["zeroDates", "null"]] }, "record");
  }
  const isOtherFormat = hasField
    ? error.data.cause === "unknown_date_format"
    : cell.values.dateOrder !== undefined;
  if (hasField && !isOtherFormat) return error;
  const text = isOtherFormat ? `${problem}; ${advice.readDates}` : problem;
  return new WriteError({ text, subject }, "record");
}

/** Returns the advice to allow the change that the column would make. A key is never rounded. */
function allowanceFor<C extends Column>(
  { row, error }: Refused<C>,
  { column, name, json, values }: Cell<C>,
  table: TableShape<C>,
  advice: Advice,
): string | undefined {
  if (table.key.includes(column.name)) return undefined;
  const key = `${row.table}.${name}`;
  if (isNotFinite(json) && !values.hasEmptyString) {
    return `${advice.declare(key, "finite")} to store null`;
  }
  const { cause, subject } = error.data;
  const isInexact = cause === "inexact_value" ||
    (subject === undefined && !values.round && fitOfColumn(values)?.(json) === "rounded");
  return isInexact ? advice.declare(key, "round") : undefined;
}

/** Only MySQL gives such a value the type of a date. */
function isZeroDate<C>({ shape }: Row, { name, json }: Cell<C>): boolean {
  const kind = shape?.fields.find((it) => it.name === name && it.native)?.type.kind;
  return (kind === "date" || kind === "timestamp") && /^"(0000|\d+-00|\d+-\d+-00)/.test(json);
}

/** Whether the table lacks a partition for the row, or demands a column with which the sink has written no row. */
function isOfTable<C extends Column>(
  { row, table, stored, thrown, error: { message } }: Refused<C>,
  dialect: Dialect<C>,
): boolean {
  if (dialect.lacksPartition?.(thrown)) return true;
  if (table === undefined || !dialect.lacksValue(thrown)) return false;
  const given = table.fieldsOf(row);
  const isNamed = (name: string): boolean =>
    message.includes(`"${name}"`) || message.includes(`'${name}'`) || message.endsWith(`.${name}`);
  return table.columns.some((column) =>
    column.isNotNull && !given.has(column) && isNamed(column.name) &&
    !stored?.find(column.name)?.isNotNull
  );
}

function remedyOf<C extends Column>(
  { row, table, stored, thrown }: Refused<C>,
  cell: Cell<C> | undefined,
  dialect: Dialect<C>,
): string {
  const general = "give it the types and constraints of the source's table";
  if (table === undefined || row.shape === undefined) return general;
  const ofError = dialect.remedyForError?.(thrown, table.table);
  if (ofError !== undefined) return ofError;
  const treat = (name: string, column: C): Treatment | undefined => {
    const field = row.shape?.fields.find((it) => it.name === name);
    const source = sourceColumnOf(routeOf(row.record.metadata, row.table), row.shape, name, field);
    return dialect.conversions?.treat(source, column, table.isCreated(column));
  };
  const treatment = cell && treat(cell.name, cell.column);
  if (treatment?.kind === "converted") return "change the conversion of that column";
  if (treatment?.kind === "doubtful") return treatment.remedy;
  const statements = asRead(row.shape).fields.flatMap(({ name, native }) => {
    const column = table.find(name);
    if (!column || native?.dialect !== dialect.name || column.type === native.name) return [];
    const { kind } = treat(name, column) ?? {};
    if (kind === "converted" || kind === "doubtful") return [];
    return dialect.statementOf(row.table, table.table, { kind: "retype", name, type: native.name });
  });
  if (statements.length > 0) return `run \`${statements.join("; ")}\``;
  // A table that was created for this row is gone with it.
  const creation = { kind: "create", columns: table.columns, key: table.key } as const;
  const create = dialect.statementOf(row.table, table.table, creation)
    .replace(/^create table/, "$& if not exists");
  const run = (statement: string) => `run \`${stored ? "" : `${create}; `}${statement}\``;
  const { column, json = "" } = cell ?? {};
  const hasKey = row.record.key.length > 0;
  if (column === undefined) return general;
  const isCreated = table.isCreated(column);
  return dialect.remedyFor?.({ table: row.table, column, json, hasKey, isCreated, run }) ?? general;
}

export function findCell<C extends Column>(
  error: WriteError,
  row: Row,
  table: TableShape<C>,
  dialect: Dialect<C>,
): Cell<C> | undefined {
  const { message } = error;
  const { object } = row;
  const cells = Array.from(table.fieldsOf(row), ([column, name]) => {
    return { column, name, json: object.get(name) ?? "null", values: dialect.valuesOf(column) };
  });
  const [, named] = /(?:\bcolumn |failed: )(\S+)/.exec(message) ?? [];
  const [, quoted] = /"(.*)"/s.exec(message) ?? [];
  const isNamed = (name: string) =>
    ['"', "'", "`"].some((mark) => message.includes(`column ${mark}${name}${mark}`)) ||
    named?.replaceAll("`", "").endsWith(`.${name}`);
  const typed = cells.filter(({ json, values }) => json !== "null" && !values.hasEmptyString);
  const hasValue = ({ json }: { readonly json: string }) =>
    textOf(json) === quoted ||
    (/^[[{]/.test(json) && quoted !== undefined && json.includes(quoted));
  const hasType = ({ column }: { readonly column: C }) =>
    column.type !== "" && message.includes(` ${column.type}`);
  return cells.find(({ name }) => name === error.data.subject) ??
    cells.find(({ column }) => isNamed(column.name)) ??
    typed.filter(hasValue).find(hasType) ?? typed.find(hasValue) ??
    cells.find(({ json, values }) => fitOfColumn(values)?.(json) === "tooLarge") ??
    typed.find(({ json }) => isNotFinite(json) && message.includes("infinite")) ??
    cells.find(({ json }) => json.includes("\\u0000") && message.includes("\\u0000")) ??
    only(cells.filter(hasType)) ??
    (message.includes("datatype mismatch") ? only(cells.filter(isKey)) : undefined);

  function isKey({ column }: { readonly column: C }): boolean {
    return table.table.primaryKey.includes(column.name);
  }
}

function only<T>(items: readonly T[]): T | undefined {
  return items.length === 1 ? items[0] : undefined;
}
