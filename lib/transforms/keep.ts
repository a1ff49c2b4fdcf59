import * as z from "zod";
import type { Work } from "../base/mod.ts";
import { transform } from "../steps/define_step.ts";
import {
  checkListDepth,
  type Entry,
  isLarge,
  itemsOf,
  membersOf,
  openerOf,
  rewriteEntries,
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
  since: 3,
  summary: "Removes all fields of the JSON payload but the named ones",
  details:
    "The fields stay in the order of the record, and those that it does not have are ignored. " +
    "A path goes through lists: `items.sku` keeps only the `sku` of every item. `test` and `describe` " +
    "warn of a field that was in no record.",
  example: "keep: [id, net, customer.country]",
  shorthand: "fields",
  options: z.strictObject({ fields: fields().meta({ description: "Fields to keep" }) }),
  check: checkFields,
  rows: { reshape: (shape, { fields }) => withOnlyFields(shape, fields.map(fieldPath)) },
  create: ({ fields }, context) => {
    const paths = fields.map(fieldPath);
    const selection = new Selection(paths.map((path) => [path, path]));
    const found = new Set<string>();
    const toOutput = (record: StepRecord, text: string, missing: MissingFields): StepRecord => {
      for (const path of paths) missing.note(path, found.has(path), record);
      return record.withPayload(text);
    };
    function* keepLarge(record: StepRecord, missing: MissingFields): OutputStream {
      const text = yield* keepYielding(record.object.toString(), selection, found, 0);
      yield toOutput(record, text ?? "{}", missing);
    }
    return reshapeEach(context, (shape) => withOnlyFields(shape, paths), (record, missing) => {
      if (record.isLarge) return keepLarge(record, missing);
      return [toOutput(record, keepFields(record.object.fields, selection, found), missing)];
    });
  },
});

/** The paths that go on within a field. A name can contain dots, so only a record says where they are cut. */
class Selection {
  /** The paths, as they are written, by what is left of them. */
  readonly #paths: ReadonlyMap<string, string>;
  readonly #parents: ReadonlySet<string>;
  readonly #below = new Map<string, Selection>();

  constructor(paths: readonly (readonly [rest: string, path: string])[]) {
    this.#paths = new Map(paths);
    this.#parents = new Set(
      paths.flatMap(([rest]) => [...rest.matchAll(/\./g)].map(({ index }) => rest.slice(0, index))),
    );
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
}

function keepFields(fields: readonly Entry[], selection: Selection, found: Set<string>): string {
  let kept = "";
  for (const { key, text, valueAt } of fields) {
    const [path, below] = [selection.pathTo(key), selection.below(key)];
    const value = below && keepBelow(text.slice(valueAt), below, found, 0);
    if (path !== undefined) found.add(path);
    const field = path === undefined ? value && text.slice(0, valueAt) + value : text;
    if (field !== undefined) kept += (kept && ",") + field;
  }
  return `{${kept}}`;
}

/** Undefined for a value that cannot have fields. Null stays, since it reveals nothing. */
function keepBelow(
  value: string,
  selection: Selection,
  found: Set<string>,
  listDepth: number,
): string | undefined {
  const fields = membersOf(value);
  if (fields !== undefined) return keepFields(fields, selection, found);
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
