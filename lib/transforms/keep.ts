import * as z from "zod";
import { finish, type Work } from "../base/mod.ts";
import { transform } from "../steps/define_step.ts";
import {
  type FieldKey,
  type FieldValue,
  JsonObject,
  NameMap,
  rewriteItems,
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
    "A path goes through lists: `items.sku` keeps only the `sku` of every item. " +
    "While no record has had a field, one with nearly the same name, such as " +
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
    const found = new Set<string>();
    const selection = new Selection(paths.map((path) => [path, path]), found);
    const toOutput = (record: StepRecord, kept: Row, missing: MissingFields): StepRecord => {
      for (const path of paths) missing.noteKept(path, found.has(path), record, paths);
      return record.withPayload(new JsonObject(kept));
    };
    function* keepLarge(record: StepRecord, missing: MissingFields): OutputStream {
      yield toOutput(record, yield* selection.keepIn(record.object.row), missing);
    }
    return reshapeEach(context, (shape) => withOnlyFields(shape, paths), (record, missing) => {
      if (record.isLarge) return keepLarge(record, missing);
      return [toOutput(record, finish(selection.keepIn(record.object.row)), missing)];
    });
  },
});

const OPEN_BRACKET = 0x5b;
const SMALL_N = 0x6e;

/** `path` ends at the field, which then stays whole. `below` has the paths that continue within it. */
type Choice = { path?: string; below?: Selection };

/** The paths that continue within an object. A name can contain dots, so only a record says where they are cut. */
class Selection {
  #choices: NameMap<Choice> | undefined;

  /** `found` gets the paths that a record has had, as they are written. */
  constructor(
    private readonly paths: readonly (readonly [rest: string, path: string])[],
    private readonly found: Set<string>,
  ) {}

  *keepIn(row: Row): Work<Row> {
    const choices = this.#choices ??= this.#listChoices();
    const keys: FieldKey[] = [];
    const fields: FieldValue[] = [];
    for (let i = 0; i < row.keys.length; i++) {
      const choice = row.lookUp(i, choices);
      if (choice === undefined) continue;
      const { path, below } = choice;
      const inner = below && row.rowAt(i);
      let kept: FieldValue | undefined;
      if (below !== undefined) kept = yield* (inner ? below.keepIn(inner) : below.#keepAt(row, i));
      if (path !== undefined) {
        this.found.add(path);
        kept = row.fields[i];
      }
      if (kept === undefined) continue;
      keys.push(row.keys[i] as FieldKey);
      fields.push(kept);
    }
    return row.with(keys, fields);
  }

  /** Undefined for a value that cannot have fields. Null stays, since it reveals nothing. */
  *#keepAt(row: Row, i: number): Work<string | undefined> {
    const opener = row.openerAt(i);
    if (opener !== OPEN_BRACKET) return opener === SMALL_N ? "null" : undefined;
    return yield* rewriteItems(row.bytesAt(i), (item) => this.keepIn(item), "select");
  }

  #listChoices(): NameMap<Choice> {
    const choices = new Map<string, Choice>(this.paths.map(([rest, path]) => [rest, { path }]));
    const parents = this.paths.flatMap(([rest]) =>
      Array.from(rest.matchAll(/\./g), ({ index }) => rest.slice(0, index))
    );
    for (const name of new Set(parents)) {
      const paths = this.paths.filter(([rest]) => rest.startsWith(`${name}.`))
        .map(([rest, path]) => [rest.slice(name.length + 1), path] as const);
      choices.set(name, { ...choices.get(name), below: new Selection(paths, this.found) });
    }
    return new NameMap(choices);
  }
}
