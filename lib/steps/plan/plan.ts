/** What a job will do, decided before its first row. */
import type { Message, Warning } from "../../base/mod.ts";
import { type FieldType, mapFields, type Shape } from "../../model/record/mod.ts";
import type { Family, InputTable } from "./facts.ts";

export type LoadPlan = {
  readonly tables: readonly TablePlan[];
  /** With one of them, the job writes nothing. */
  readonly refusals: readonly Message[];
  readonly warnings: readonly Warning[];
  readonly notes: readonly Message[];
};

export type TablePlan = {
  readonly input: InputTable | undefined;
  /** The name that the options of the sink give. */
  readonly requestedName: string;
  /** The table or file that gets the rows. */
  readonly name: string;
  readonly action: "create" | "append" | "update" | "replace";
  readonly columns: readonly ColumnPlan[];
  /** Set if the target is a sheet of a workbook. */
  readonly sheetOf?: { readonly target: string; readonly sheet: string } | undefined;
  /** The names of the columns that the target has. Only a database says. */
  readonly existingColumns?: readonly string[];
  /** Whether the target has data already. It is set with `DeclaredTables.asksForData`, if the sink can tell. */
  readonly hasData?: boolean;
  /** Set for a table of a sync. */
  readonly definition?: TableDefinition;
  /** Set if `replace` keeps some rows. */
  readonly patch?: TablePatch;
};

export type TableDefinition = {
  /** Whether the target exists with the definition that it is to have. */
  readonly isCurrent: boolean;
  /** Whether the target has an index on the key of the source, or is to get one. */
  readonly hasKey: boolean;
  /** Whether a sink has created the target, so that its types are meant for the source's values. */
  readonly isCreated: boolean;
};

/** Only the rows that meet one of the conditions are deleted. `RowReader.whereKeys` writes these. */
export type TablePatch = { readonly conditions: readonly string[]; readonly keptCount: number };

export type ColumnPlan = {
  /** The name in the input. */
  readonly source: string;
  /** The name in the records. Several sources can share it. */
  readonly field: string;
  /** The type of the values in the records, unless the conversion is `parse`. */
  readonly type: FieldType;
  readonly conversion: Conversion;
  readonly target: ColumnTarget;
};

export type Conversion =
  /** The values have the type that was detected or stated. */
  | { readonly kind: "none" }
  /** The values keep the text of the file. */
  | { readonly kind: "text" }
  /**
   * The source reads the text as the column's kind of value. It passes on other text for the database to judge, unless
   * the database would guess its meaning.
   */
  | { readonly kind: "parse"; readonly as: Family | "json" | "list"; readonly isGuessed: boolean };

export type ColumnTarget =
  | { readonly kind: "new" }
  | { readonly kind: "existing"; readonly name: string; readonly typeName: string }
  /** The column gets the type of the values: it is text and need not be, or the input no longer fits it. */
  | {
    readonly kind: "retyped";
    readonly name: string;
    readonly typeName: string;
    readonly reason: "text" | "misfit";
  };

/** The plan of a sink that needs none. */
export const NO_PLAN: LoadPlan = { tables: [], refusals: [], warnings: [], notes: [] };

/** Returns the shape of the records that the target gets. */
export function shapeOfPlan({ input, columns }: TablePlan): Shape | undefined {
  const planned = new Map(columns.map((it) => [it.source, it]));
  const seen = new Set<string>();
  return input && mapFields(input.shape, (field) => {
    const { field: name = field.name, type = field.type } = planned.get(field.name) ?? {};
    return seen.size < seen.add(name).size ? { ...field, name, type } : undefined;
  });
}

/** A part of a plan, with what it has to say. */
export type Decision<T> = Partial<Omit<LoadPlan, "tables">> & { readonly value: T };

/** Joins the messages of several decisions. */
export function messagesOf(decisions: readonly Decision<unknown>[]): Omit<LoadPlan, "tables"> {
  return {
    refusals: decisions.flatMap((it) => it.refusals ?? []),
    warnings: decisions.flatMap((it) => it.warnings ?? []),
    notes: decisions.flatMap((it) => it.notes ?? []),
  };
}
