/** Gives the columns of an input the names that its target can have. */
import { crc32 } from "node:zlib";
import type { Message } from "../../base/mod.ts";
import type { Field, FieldType } from "../../model/record/mod.ts";
import { widen } from "../../model/values/mod.ts";
import { inAnyCase } from "../names.ts";
import type {
  ColumnFindings,
  DatabaseRules,
  ExistingColumn,
  ExistingTable,
  InputTable,
  SinkRules,
} from "./facts.ts";
import type { Decision } from "./plan.ts";

export type NamedColumn = {
  readonly source: Field;
  readonly findings: ColumnFindings | undefined;
  /** The name in the records. */
  readonly field: string;
  /** Holds the values of all sources with this `field`. */
  readonly type: FieldType;
};

/** No database has longer names. */
const MAX_NAME_CHARS = 64;

export function nameColumns(
  input: InputTable | undefined,
  existing: ExistingTable | undefined,
  { kind, database }: SinkRules,
  canRename: boolean,
): Decision<readonly NamedColumn[]> {
  const columns = (input?.shape.fields ?? []).map((source): NamedColumn => {
    const { name, type } = source;
    return { source, findings: input?.surveys?.get(name), field: name, type };
  });
  if (!canRename || kind === "stream") return { value: columns };
  const taken = new Set(existing?.columns.map(({ name }) => name));
  const merged = mergeSpellings(columns, taken);
  if (database === undefined) return merged;
  const fitted = fitNames(merged.value, taken, database);
  return { value: fitted.value, notes: [...merged.notes ?? [], ...fitted.notes ?? []] };
}

/** Returns the column that the sink writes a field to: by its name, or else in another letter case. */
export function findColumn(
  table: ExistingTable | undefined,
  field: string,
  all: readonly NamedColumn[],
  rules: DatabaseRules | undefined,
): ExistingColumn | undefined {
  if (table === undefined || rules === undefined) return undefined;
  const { normalize } = rules;
  const exact = table.columns.find(({ name }) => normalize(name) === normalize(field));
  if (exact !== undefined) return exact;
  const name = inAnyCase(table.columns.map((it) => it.name), field);
  if (all.some((it) => it.field === name)) return undefined;
  return table.columns.find((it) => it.name === name);
}

/** `Amount` in one file and `amount` in the next are one column, unless a row or the table has both. */
function mergeSpellings(
  columns: readonly NamedColumn[],
  taken: ReadonlySet<string>,
): Decision<readonly NamedColumn[]> {
  const groups = Map.groupBy(columns, ({ field }) => field.toLowerCase());
  const merged = new Map<string, Pick<NamedColumn, "field" | "type">>();
  const notes: Message[] = [];
  for (const [folded, [first, ...others]] of groups) {
    if (first === undefined || others.length === 0) continue;
    const all = [first, ...others];
    const known = all.filter(({ field }) => taken.has(field));
    if (known.length > 1 || all.some(({ findings }) => findings?.hasTwin)) continue;
    const { field } = known[0] ?? first;
    merged.set(folded, { field, type: widenAll(first.type, others) });
    const names = all.map((it) => JSON.stringify(it.field)).join(" and ");
    notes.push({ text: `${names} are one column, ${JSON.stringify(field)}` });
  }
  return { value: columns.map((it) => ({ ...it, ...merged.get(it.field.toLowerCase()) })), notes };
}

function widenAll(first: FieldType, others: readonly NamedColumn[]): FieldType {
  return others.reduce<FieldType>((a, { type }) => widen(a, type) ?? { kind: "string" }, first);
}

/** A shortened name depends on no order, so that the next run finds the same column. */
function fitNames(
  columns: readonly NamedColumn[],
  taken: ReadonlySet<string>,
  rules: DatabaseRules,
): Decision<readonly NamedColumn[]> {
  const isValid = (name: string) => rules.checkNames([name]) === undefined;
  const names = [...new Set(columns.map(({ field }) => field))];
  const plain = names.map((name) => isValid(name) ? name : shorten(name, "", isValid));
  const counts = Map.groupBy(plain, rules.normalize);
  const renamed = new Map<string, string>();
  for (const [i, name] of names.entries()) {
    if (isValid(name)) continue;
    const short = plain[i] as string;
    const unique = shorten(name, `_${crc32(name).toString(16).padStart(8, "0")}`, isValid);
    const isShared = counts.get(rules.normalize(short))?.length !== 1;
    renamed.set(name, isShared || taken.has(unique) ? unique : short);
  }
  const used = new Set(names.map((name) => rules.normalize(renamed.get(name) ?? name)));
  // A database that ignores the letter case cannot have both `name` and `Name`.
  for (const [, ...twins] of Map.groupBy(names.filter(isValid), rules.normalize).values()) {
    for (const name of twins) {
      let number = 2;
      while (used.has(rules.normalize(shorten(name, `_${number}`, isValid)))) number++;
      renamed.set(name, shorten(name, `_${number}`, isValid));
      used.add(rules.normalize(renamed.get(name) as string));
    }
  }
  const notes = Array.from(renamed, ([from, to]) => ({
    text: `column ${JSON.stringify(from)} becomes ${JSON.stringify(to)}, which the database allows`,
  }));
  return {
    value: columns.map((it) => ({ ...it, field: renamed.get(it.field) ?? it.field })),
    notes,
  };
}

/** Returns the longest valid start of the name, with `suffix`. A reserved name gets an underscore instead. */
function shorten(name: string, suffix: string, isValid: (name: string) => boolean): string {
  if (suffix === "" && isValid(`${name}_`)) return `${name}_`;
  const chars = Array.from(name).slice(0, MAX_NAME_CHARS).map((it) =>
    isValid(`a${it}a`) ? it : "_"
  );
  while (chars.length > 0 && !isValid(chars.join("") + suffix)) chars.pop();
  return chars.join("") + suffix;
}
