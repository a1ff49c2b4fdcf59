import * as z from "zod";
import type { Work } from "../base/mod.ts";
import { transform } from "../steps/define_step.ts";
import {
  checkListDepth,
  cutNested,
  cutRow,
  findLayout,
  isLarge,
  itemsOf,
  joinRow,
  type JsonObject,
  type Layout,
  openerOf,
  rewriteEntries,
  type Row,
  type StepRecord,
  withOnlyFields,
} from "../model/record/mod.ts";
import { fields } from "../steps/options/schema.ts";
import { checkFields, fieldPath } from "../steps/options/field_paths.ts";
import type { MissingFields } from "../steps/missing_fields.ts";
import type { OutputStream } from "../steps/step.ts";
import { reshapeEach } from "./transform_each.ts";

export const KEEP = transform({
  name: "keep",
  summary: "Removes all fields of the JSON payload but the named ones",
  details:
    "The fields stay in the order of the record, and those that it does not have are ignored. " +
    "A path goes through lists: `items.sku` keeps only the `sku` of every item. `test` and `describe` " +
    "warn of a field that was in no record. While no record has had a field, one with nearly the same name, such as " +
    "`amount` for `ammount`, is a dead letter.",
  example: "keep: [id, net, customer.country]",
  shorthand: "fields",
  options: z.strictObject({ fields: fields().meta({ description: "Fields to keep" }) }),
  check: checkFields,
  rows: {
    reshape: (shape, { fields }) => withOnlyFields(shape, fields.map(fieldPath)),
    addedFields: () => [],
  },
  create: ({ fields }, context) => {
    const paths = fields.map(fieldPath);
    const selection = new Selection(paths.map((path) => [path, path]));
    const found = new Set<string>();
    const toOutput = (
      record: StepRecord,
      kept: JsonObject | string,
      missing: MissingFields,
    ): StepRecord => {
      for (const path of paths) missing.noteKept(path, found.has(path), record, paths);
      return record.withPayload(kept);
    };
    function* keepLarge(record: StepRecord, missing: MissingFields): OutputStream {
      const text = yield* keepYielding(record.object.toString(), selection, found, 0);
      yield toOutput(record, text ?? "{}", missing);
    }
    return reshapeEach(context, (shape) => withOnlyFields(shape, paths), (record, missing) => {
      if (record.isLarge) return keepLarge(record, missing);
      const { object } = record;
      return [toOutput(record, object.withRow(keepFields(object.row, selection, found)), missing)];
    });
  },
});

/** A field that stays whole, or whose value is reduced to `below`. */
type KeptField = {
  readonly index: number;
  readonly isWhole: boolean;
  readonly below: Selection | undefined;
};

/** What a selection keeps of the objects with one layout. */
type Plan = { readonly fields: readonly KeptField[]; readonly layout: Layout };

/** The paths that go on within a field. A name can contain dots, so only a record says where they are cut. */
class Selection {
  /** The paths, as they are written, by what is left of them. */
  readonly #paths: ReadonlyMap<string, string>;
  readonly #parents: ReadonlySet<string>;
  /** The lengths of all names that can match. A new name need not be hashed to rule it out. */
  readonly #lengths: ReadonlySet<number>;
  readonly #below = new Map<string, Selection>();
  readonly #plans = new WeakMap<Layout, Plan>();

  constructor(paths: readonly (readonly [rest: string, path: string])[]) {
    this.#paths = new Map(paths);
    this.#parents = new Set(
      paths.flatMap(([rest]) => [...rest.matchAll(/\./g)].map(({ index }) => rest.slice(0, index))),
    );
    this.#lengths = new Set([...this.#paths.keys(), ...this.#parents].map(({ length }) => length));
  }

  /** The path that ends at the field. */
  pathTo(name: string): string | undefined {
    return this.#paths.get(name);
  }

  below(name: string): Selection | undefined {
    if (!this.#parents.has(name)) return undefined;
    if (!this.#below.has(name)) {
      const paths = [...this.#paths].filter(([rest]) => rest.startsWith(`${name}.`));
      const rests = paths.map(([rest, path]) => [rest.slice(name.length + 1), path] as const);
      this.#below.set(name, new Selection(rests));
    }
    return this.#below.get(name);
  }

  /** Adds the paths that end at a field of `layout` to `found`. */
  findPlan(layout: Layout, found: Set<string>): Plan {
    return (layout.isShared && this.#plans.get(layout)) || this.#createPlan(layout, found);
  }

  #createPlan(layout: Layout, found: Set<string>): Plan {
    const fields: KeptField[] = [];
    for (let index = 0; index < layout.names.length; index++) {
      const name = layout.names[index] as string;
      if (!this.#lengths.has(name.length)) continue;
      const path = this.pathTo(name);
      const below = this.below(name);
      if (path !== undefined) found.add(path);
      if (path !== undefined || below) fields.push({ index, isWhole: path !== undefined, below });
    }
    const plan = { fields, layout: selectNames(layout, fields) };
    if (layout.isShared && plan.layout.isShared) this.#plans.set(layout, plan);
    return plan;
  }
}

function selectNames({ names, prefixes }: Layout, fields: readonly KeptField[]): Layout {
  return findLayout(
    fields.map(({ index }) => names[index] as string),
    fields.map(({ index }) => prefixes[index] as string),
  );
}

function keepFields(row: Row, selection: Selection, found: Set<string>): Row {
  const { fields, layout } = selection.findPlan(row.layout, found);
  const given = row.values;
  const nested = new Array<Row | undefined>(fields.length);
  const values = fields.map(({ index, isWhole, below }, i) => {
    const value = given[index] as string;
    if (below === undefined) return value;
    const inner = isWhole ? undefined : cutNested(row, index);
    if (inner !== undefined) return joinRow(nested[i] = keepFields(inner, below, found));
    const part = keepBelow(value, below, found, 0);
    return isWhole ? value : part;
  });
  if (values.every(isKept)) return { layout, values, nested };
  const kept = fields.filter((_, i) => isKept(values[i]));
  return { layout: selectNames(row.layout, kept), values: values.filter(isKept) };
}

function isKept(value: string | undefined): value is string {
  return value !== undefined;
}

/** Undefined for a value that cannot have fields. Null stays, since it reveals nothing. */
function keepBelow(
  value: string,
  selection: Selection,
  found: Set<string>,
  listDepth: number,
): string | undefined {
  const row = cutRow(value);
  if (row !== undefined) return joinRow(keepFields(row, selection, found));
  const items = itemsOf(value);
  if (items === undefined) return value === "null" ? value : undefined;
  checkListDepth(listDepth);
  return `[${items.flatMap(({ text }) => keepBelow(text, selection, found, listDepth + 1) ?? [])}]`;
}

/** The form of `keepBelow` that yields. */
function* keepYielding(
  value: string,
  selection: Selection,
  found: Set<string>,
  listDepth: number,
): Work<string | undefined> {
  const opener = isLarge(value) ? openerOf(value) : "";
  if (opener === "[") {
    checkListDepth(listDepth);
    const list = yield* rewriteEntries(
      value,
      (item) => keepYielding(item, selection, found, listDepth + 1),
    );
    return list.text;
  }
  if (opener !== "{") return keepBelow(value, selection, found, listDepth);
  const object = yield* rewriteEntries(value, function* (whole, key) {
    const path = selection.pathTo(key);
    const below = selection.below(key);
    const part = below && (yield* keepYielding(whole, below, found, 0));
    if (path === undefined) return part;
    found.add(path);
    return whole;
  });
  return object.text;
}
