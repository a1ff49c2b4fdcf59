/** Decides what a column gets. The type of the target comes before the one that was detected. */
import type { Message, Warning } from "../../base/mod.ts";
import type { FieldType } from "../../model/record/mod.ts";
import { shortTypeName } from "../../model/values/mod.ts";
import type { NamedColumn } from "./column_names.ts";
import type { ExistingColumn, Family, SinkRules } from "./facts.ts";
import { familyOf } from "./families.ts";
import type { ColumnPlan, ColumnTarget, Conversion, Decision } from "./plan.ts";

export type ColumnPlace = {
  readonly table: string;
  readonly rules: SinkRules;
  /** Whether the source carries out conversions. */
  readonly canConvert: boolean;
  /** See `DeclaredTables.widensToText`. */
  readonly widensToText: boolean;
  readonly isTransformed: boolean;
};

const STRING: FieldType = { kind: "string" };
const FOLLOW_TYPE = "give it the type that the source has now, and copy all rows again";

export function planColumn(
  named: NamedColumn,
  column: ExistingColumn | undefined,
  place: ColumnPlace,
): Decision<ColumnPlan> {
  const plan: ColumnPlan = {
    source: named.source.name,
    field: named.field,
    type: named.type,
    // Spellings of one name can have different types.
    conversion: { kind: named.type.kind === "string" && isTyped(named) ? "text" : "none" },
    target: column === undefined ? { kind: "new" } : targetOf(column),
  };
  switch (column?.holds) {
    case undefined:
    case "other":
      return { value: plan };
    case "text":
      return planText(plan, named, column, place);
    case "json":
    case "list":
      return { value: withParsing(plan, named, column.holds, place) };
    case "boolean":
    case "number":
    case "time":
      return planTyped(plan, named, column, column.holds, place);
  }
}

function planText(
  plan: ColumnPlan,
  named: NamedColumn,
  column: ExistingColumn,
  place: ColumnPlace,
): Decision<ColumnPlan> {
  const { findings, type } = named;
  if (findings === undefined) {
    const refusals = findPadding(named, column, place);
    return { value: plan, refusals, warnings: findOutdatedText(named, column, place) };
  }
  if (familyOf(type) === undefined) return { value: plan };
  const where = describe(column, place);
  const { mode, database } = place.rules;
  // The first run can have left the column text, and named the option that this run has.
  const isCorrected = mode === "replace" && mayRetype(column, place) && findings.isDecided;
  if (mayRetype(column, place) && (column.isEmpty || (isCorrected && database?.retypesEmptied))) {
    const target = { ...targetOf(column), kind: "retyped", reason: "text" } as const;
    return { value: { ...plan, target } };
  }
  if (!place.canConvert || findings.typedBy !== "values" || isCorrected) return { value: plan };
  const text =
    `${where} stays text, although the input has ${shortTypeName(type)}; to change that, ` +
    "alter the column or drop the table";
  return {
    value: { ...plan, type: STRING, conversion: { kind: "text" } },
    notes: column.isCreated && mode === "replace" ? [{ text }] : [],
  };
}

function planTyped(
  plan: ColumnPlan,
  named: NamedColumn,
  column: ExistingColumn,
  family: Family,
  place: ColumnPlace,
): Decision<ColumnPlan> {
  const { findings, type, source: { native } } = named;
  // Such as `money`, whose values travel as text.
  const isSameType = native?.name === column.typeName &&
    native.dialect === place.rules.database?.dialect;
  if (isSameType && type.kind === "string") return { value: plan };
  const where = describe(column, place);
  const isText = findings?.typedBy !== "values" || findings.misfits.has(family);
  // A stray value such as `Total` becomes a dead letter, and leaves the rows of earlier runs their type.
  const isStray = findings?.typedBy === "values" && findings.usualFamily === family;
  const mayBecomeText = place.rules.mode === "replace" || (place.widensToText && !isStray);
  const isNested = type.kind === "json" && findings !== undefined && place.widensToText;
  if (
    ((type.kind === "string" && isText) || isNested) && mayBecomeText && mayRetype(column, place)
  ) {
    const target = { ...targetOf(column), kind: "retyped", reason: "misfit" } as const;
    const kept = place.rules.mode === "replace"
      ? ""
      : "; its rows get the text of their stored values";
    const text = `${where} becomes text, since not all values of the input are ${family}s${kept}`;
    return {
      value: { ...plan, type: STRING, target },
      warnings: [{ code: "type_doubtful", text }],
    };
  }
  const doubt = findings?.ambiguities.get(family);
  if (doubt !== undefined && type.kind === "string" && findings?.typedBy === "values") {
    const text = `${where} is not text, and in the input ${doubt.text}`;
    return { value: plan, refusals: [{ ...doubt, text }] };
  }
  const refusals = findZoneChange(named, column, place);
  return { value: withParsing(plan, named, family, place), refusals };
}

function withParsing(
  plan: ColumnPlan,
  { type, findings }: NamedColumn,
  as: Family | "json" | "list",
  { canConvert, rules }: ColumnPlace,
): ColumnPlan {
  const isGuessed = as !== "time" || rules.database?.guessesDates === true;
  // A database would read 260314 as a date.
  const isOpen = type.kind === "string" ||
    (as === "time" && isGuessed && familyOf(type) === "number");
  if (!canConvert || !isOpen || findings?.typedBy === "option" || !findings?.hasValues) return plan;
  const conversion: Conversion = { kind: "parse", as, isGuessed };
  return { ...plan, conversion };
}

/** The column of a database differs from the one that was created for it only after a migration. Its rows would mix both meanings. */
function findZoneChange(
  { source, type }: NamedColumn,
  column: ExistingColumn,
  place: ColumnPlace,
): Message[] {
  const own = column.type;
  const isMoment = type.kind === "timestamp" || type.kind === "date";
  if (own?.kind !== "timestamp" || !isMoment || place.rules.mode === "replace") return [];
  const isOutdated = column.isCreated && (!own.hasZone || place.widensToText);
  if (!source.native || !isOutdated) return [];
  if (own.hasZone === (type.kind === "timestamp" && type.hasZone)) return [];
  // Such a database has times with a zone in a column without one by design.
  if (!own.hasZone && !place.rules.database?.hasZones) return [];
  const change = own.hasZone
    ? "has a time zone, but its source has none"
    : "has no time zone, but its source has one";
  return [{ text: `${describe(column, place)} ${change}; ${FOLLOW_TYPE}` }];
}

/** A column that was created as `char(n)` keeps padding its values after the source has stopped that. */
function findPadding(
  { source: { native } }: NamedColumn,
  column: ExistingColumn,
  place: ColumnPlace,
): Message[] {
  // A replacement gives the column the type of its source.
  if (place.rules.mode === "replace") return [];
  const isOutdated = column.isCreated && column.typeName.startsWith("character(") &&
    /^(text|character varying)/.test(native?.name ?? "");
  const text = `${describe(column, place)} pads its values with spaces; ${FOLLOW_TYPE}`;
  return isOutdated ? [{ text }] : [];
}

/** A column that was created as text takes the values of any later type, but sorts them as text. */
function findOutdatedText(
  { source: { native }, type }: NamedColumn,
  column: ExistingColumn,
  place: ColumnPlace,
): Warning[] {
  const { mode, database } = place.rules;
  if (native === undefined || mode === "replace" || !mayRetype(column, place)) return [];
  // A database of another kind, or one without types for dates, can need text for all but integers.
  const hasOwnType = native.dialect === database?.dialect && database.guessesDates
    ? type.kind !== "string" && native.name !== column.typeName
    : type.kind === "integer" && type.isSigned;
  if (!hasOwnType) return [];
  const text = `${
    describe(column, place)
  } is text, but its source is ${native.name}; ${FOLLOW_TYPE}`;
  return [{ code: "type_doubtful", text }];
}

function isTyped({ source }: NamedColumn): boolean {
  return source.type.kind !== "string";
}

function mayRetype({ isCreated }: ExistingColumn, { rules, isTransformed }: ColumnPlace): boolean {
  return isCreated && !isTransformed && rules.database?.creates === true;
}

function targetOf({ name, typeName }: ExistingColumn): ColumnTarget & { kind: "existing" } {
  return { kind: "existing", name, typeName };
}

function describe({ name }: ExistingColumn, { table }: ColumnPlace): string {
  return `column "${name}" of table ${table}`;
}
