/** What a job with a data directory remembers of its files, so that later files get the same tables and types. */
import * as z from "zod";
import type { FieldType } from "../../model/record/mod.ts";
import { parseType, typeName, widen } from "../../model/values/mod.ts";
import { PermanentError } from "../../steps/step.ts";
import { STRING, type Verdict } from "./column_survey.ts";
import { NumberReading } from "./number_reading.ts";
import type { Notation } from "./text_clues.ts";

const COLUMN = z.object({
  name: z.string(),
  /** The name of a type; absent while the column has had only nulls. */
  type: z.string().optional(),
  /** `mixed`: files have shown both notations, so none decides for a later file. */
  notation: z.enum([".", ",", "dmy", "mdy", "mixed"]).optional(),
});
const TABLE = z.object({
  /** Empty for the only table of a source without `tables`. */
  name: z.string(),
  /** See `TableSurvey.dialect`. */
  dialect: z.string(),
  /** Set once it has had files with and without semicolons. Releases up to 0.8.0 have not kept it. */
  hasDialects: z.literal(true).optional(),
  columns: z.array(COLUMN),
  /** The columns that all files have had. Releases up to 0.8.0 have not kept them. */
  common: z.array(z.string()).readonly().optional(),
  /** With `flatten`: the fields that lead to each column. */
  paths: z.array(z.array(z.string()).readonly()).optional(),
});
const KEPT = z.object({
  /** Version 2 has a further field, which is ignored. */
  v: z.literal([1, 2]),
  tables: z.array(TABLE),
  /** Sheets whose tables have the names of their workbooks. */
  sharedSheets: z.array(z.string()),
});

const NOTATIONS: Readonly<Record<Notation, string>> = {
  ".": "a decimal point",
  ",": "a decimal comma",
  dmy: "the day before the month",
  mdy: "the month before the day",
};

export type KeptColumn = Readonly<z.output<typeof COLUMN>>;
export type KeptTable = Readonly<z.output<typeof TABLE>>;
export type KeptTypes = {
  readonly tables: ReadonlyMap<string, KeptTable>;
  readonly sharedSheets: ReadonlySet<string>;
};

/** What a run has found in a column. */
export type FoundColumn = {
  readonly name: string;
  readonly type: FieldType | undefined;
  readonly notation: KeptColumn["notation"];
};

/** Throws PermanentError. */
export function decodeKeptTypes(text: string): KeptTypes {
  try {
    const { tables, sharedSheets } = KEPT.parse(JSON.parse(text));
    return {
      tables: new Map(tables.map((it) => [it.name, it])),
      sharedSheets: new Set(sharedSheets),
    };
  } catch {
    throw new PermanentError(
      "the types in the data directory are damaged, or are those of a later version; restore the " +
        "directory, or run with --from-start",
    );
  }
}

export function encodeKeptTypes({ tables, sharedSheets }: KeptTypes): string {
  return JSON.stringify({ v: 1, tables: [...tables.values()], sharedSheets: [...sharedSheets] });
}

/** Adds the findings of a run. Columns that its files lack are kept. */
export function updateTable(
  earlier: KeptTable | undefined,
  { name, dialect, hasDialects, paths, common }: Omit<KeptTable, "columns">,
  found: readonly FoundColumn[],
): KeptTable {
  const columns = new Map(earlier?.columns.map((it) => [it.name, it]));
  const isOtherDialect = earlier !== undefined && earlier.dialect !== dialect;
  for (const { name, type, notation } of found) {
    const before = columns.get(name);
    // The notation decides for later files with the dialect of the table, so only those can set it.
    const shown = isOtherDialect && before?.notation === undefined ? undefined : notation;
    columns.set(name, {
      name,
      type: type === undefined ? before?.type : typeName(type),
      notation: joinNotations([before?.notation, shown]),
    });
  }
  const table = { name, dialect: earlier?.dialect ?? dialect, columns: [...columns.values()] };
  return { ...table, hasDialects, paths, common };
}

export function joinNotations(all: readonly KeptColumn["notation"][]): KeptColumn["notation"] {
  const [first, other] = new Set(all.filter((it) => it !== undefined));
  return other === undefined ? first : "mixed";
}

/** Gives a column the type of earlier runs, or a wider one if its values need that. */
export function withKeptType(verdict: Verdict, kept: KeptColumn | undefined): Verdict {
  const earlier = kept?.type === undefined ? undefined : parseType(kept.type);
  if (earlier === undefined) return verdict;
  const { type, reading, isEmpty } = verdict;
  const fits = type.kind !== "string" && reading instanceof NumberReading &&
    reading.fitsIn(earlier);
  if (isEmpty || fits) return { ...verdict, type: earlier };
  // Times with and without a zone have no common type. They keep their own, so that a plan can warn of the zone.
  if (isMoment(type) && isMoment(earlier) && hasZone(type) !== hasZone(earlier)) return verdict;
  const wide = type.kind === "json" ? type : widen(earlier, type);
  if (wide !== undefined || earlier.kind === "string") return { ...verdict, type: wide ?? STRING };
  const text = `earlier files had the type ${kept?.type}, and the new ones have other values`;
  return { ...verdict, type: STRING, doubt: verdict.doubt ?? { text, options: [["types"]] } };
}

/** Warns of a column whose values have another meaning than in earlier runs. */
export function describeTypeChange(
  before: KeptColumn | undefined,
  { name, type, notation }: FoundColumn,
): string | undefined {
  const earlier = before?.type === undefined ? undefined : parseType(before.type);
  if (
    type && earlier && isMoment(type) && isMoment(earlier) && hasZone(type) !== hasZone(earlier)
  ) {
    return `column ${name} has times ${
      hasZone(type) ? "with" : "without"
    } a zone, unlike earlier files`;
  }
  const kept = before?.notation;
  if (notation === undefined || notation === "mixed") return;
  if (kept === undefined || [notation, "mixed"].includes(kept)) return;
  return `column ${name} has ${NOTATIONS[notation]}, unlike earlier files; from now on, each run ` +
    "is judged by its own files";
}

function isMoment({ kind }: FieldType): boolean {
  return kind === "date" || kind === "timestamp";
}

function hasZone(type: FieldType): boolean {
  return type.kind === "timestamp" && type.hasZone;
}
