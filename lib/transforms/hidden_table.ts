/** What a step hides in the records of one table. */
import {
  cachedByShape,
  type Field,
  mapFields,
  RecordError,
  type Shape,
  type StepRecord,
  withoutFields,
} from "../model/record/mod.ts";
import type { Advice } from "../steps/advice.ts";
import {
  columnIn,
  columnsIn,
  findStarts,
  findUnlisted,
  isForAnyTable,
  pathsOf,
} from "../steps/column_entries.ts";
import { isMisspelling } from "../steps/similar_names.ts";
import type { HiddenNames } from "../steps/step.ts";
import { HiddenPath } from "./hidden_path.ts";

type Metadata = ReadonlyMap<string, string>;

export class HiddenTable {
  readonly paths: readonly HiddenPath[];
  readonly shapeOf: (shape: Shape) => Shape;
  /** The columns that every row of a database has. */
  readonly #required: readonly string[];
  /** The paths that this step and the others hide. */
  readonly #hidden: readonly string[];
  readonly #clear: readonly string[];
  /** The entries whose table has nearly the name of this one. */
  readonly #misspelled: readonly string[];
  readonly #name: string | undefined;

  constructor(
    names: HiddenNames,
    others: readonly HiddenNames[],
    metadata: Metadata,
    private readonly advice: Advice,
  ) {
    const { columns, clearColumns } = names;
    const all = [names, ...others];
    const own = [...new Set(pathsOf(names, metadata))];
    const name = this.#name = metadata.get("table");
    this.#hidden = all.flatMap((it) => pathsOf(it, metadata));
    this.#clear = columnsIn(clearColumns, metadata);
    const ignored = all.flatMap(({ ignore }) => [...ignore, ...columnsIn(ignore, metadata)]);
    const listed = [...this.#hidden, ...ignored, ...this.#clear];
    const remedyFor = (field: string): string => advice.hideOrIgnore(field);
    this.paths = own.map((path) => {
      const foldsCase = own.find((it) => it.toLowerCase() === path.toLowerCase()) === path;
      const isColumn = columnsIn(columns, metadata).includes(path);
      return new HiddenPath(path, { listed, foldsCase, isColumn, remedyFor });
    });
    const named = columns.filter((it) => !isForAnyTable(it));
    this.#required = metadata.has("schema") ? columnsIn(named, metadata) : [];
    this.#misspelled = named.filter((entry) => {
      const [column = "", table = ""] = entry.split(".").reverse();
      return columnIn(entry, metadata) === undefined &&
        !listed.some((it) => it.toLowerCase() === column.toLowerCase()) &&
        (name === undefined || isMisspelling(table, name));
    });
    this.shapeOf = cachedByShape((shape) => reshapeHidden(shape, names, metadata));
  }

  /** Whether its records pass unread. */
  get isUntouched(): boolean {
    return this.paths.length === 0 && !this.hasRules;
  }

  /** Whether `check` can refuse a record. */
  get hasRules(): boolean {
    return this.#required.length + this.#clear.length + this.#misspelled.length > 0;
  }

  /** Returns false for a row that the source reads again anyway. Throws RecordError. */
  check(record: StepRecord, fields: readonly string[]): boolean {
    const problem = this.#findProblem(record, fields);
    if (problem === undefined) return true;
    if (record.shape?.table?.isOutdated) return false;
    throw new RecordError(problem);
  }

  #findProblem(record: StepRecord, fields: readonly string[]): string | undefined {
    const { options } = this.advice;
    const [entry] = this.#misspelled;
    if (entry !== undefined && this.#name === undefined) {
      return `the record names no table, so ${entry} cannot apply; use \`fields\``;
    }
    for (const entry of this.#misspelled) {
      const [column] = findStarts(fields, entry.slice(entry.lastIndexOf(".") + 1));
      if (column === undefined) continue;
      return `the record is of table ${this.#name}, so ${entry} does not apply; ` +
        this.advice.hideOrIgnore(`${this.#name}.${column}`);
    }
    const lacking = this.#required.find((path) => lacksColumn(record, fields, path));
    if (lacking !== undefined) {
      return `the row of table ${this.#name} has no column ${lacking}; correct ${options.maskColumns}`;
    }
    const [added] = this.#clear.length > 0 ? findUnlisted(fields, this.#hidden, this.#clear) : [];
    return added &&
      `the record has the new column ${added}; ${
        this.advice.maskOrClear(`${this.#name ?? "*"}.${added}`)
      }`;
  }
}

/** A column of `columns` keeps its place as a string. The type of any other hidden field is not known. */
export function reshapeHidden(
  shape: Shape,
  { fields, columns, mergesValues }: HiddenNames,
  metadata: Metadata,
): Shape {
  const names = shape.fields.map(({ name }) => name);
  const spell = (path: string): string[] =>
    findStarts(names, path).map((name) => name + path.slice(name.length));
  const paths = columnsIn(columns, metadata).flatMap(spell);
  const masked = paths.filter((path) => names.includes(path));
  const typed = mapFields(shape, (it) => masked.includes(it.name) ? asString(it) : it);
  const losesKey = mergesValues && shape.key.some((name) => masked.includes(name));
  return withoutFields(losesKey ? { ...typed, key: [] } : typed, [
    ...fields.flatMap(spell),
    ...paths.filter((path) => !masked.includes(path)),
  ]);
}

/** A delete can have only its key, and an update leaves out large values. */
function lacksColumn(record: StepRecord, fields: readonly string[], path: string): boolean {
  if (findStarts(fields, path).length > 0) return false;
  const { change: { op, unchanged = "[]" }, shape } = record;
  if (op === "truncate") return false;
  if (op === "delete") return fields.length >= (shape?.table?.columns.length ?? Infinity);
  return !unchanged.toLowerCase().includes(JSON.stringify(path.split(".")[0]).toLowerCase());
}

function asString({ name, isNullable }: Field): Field {
  return { name, isNullable, type: { kind: "string" } };
}
