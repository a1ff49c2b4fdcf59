import { formatName } from "../base/config/mod.ts";
import { transform } from "../steps/define_step.ts";
import { field, nonEmptyMap } from "../steps/options/schema.ts";
import {
  RecordError,
  type RenameOutcome,
  type Shape,
  type StepRecord,
  withRenamedField,
} from "../model/record/mod.ts";
import type { Finding, OutputStream } from "../steps/step.ts";
import { checkPath, fieldPath } from "../steps/options/field_paths.ts";
import type { MissingFields } from "../steps/missing_fields.ts";
import { reshapeEach } from "./transform_each.ts";

export const RENAME = transform({
  name: "rename",
  summary: "Renames fields of the JSON payload",
  details: `Values stay as they were written. Fields that a record does not have are ignored. A path
such as \`items.sku: id\` renames the field where it is; to move a field, use [set](set.md) and
[remove](remove.md). A record that has both the old and the new name becomes a dead letter.`,
  example: `rename:
  mail: email
  customer.id: number`,
  options: nonEmptyMap(field(), "must be a map from old to new names, such as { mail: email }"),
  check: (names) => Object.entries(names).flatMap(([key, name]) => checkRename(key, name)),
  rows: { reshape: renameIn, addedFields: (names) => Object.values(names) },
  create: (names, context) => {
    const renames = Object.entries(names).map(([key, name]) => [fieldPath(key), name] as const);
    return reshapeEach(context, (shape) => renameIn(shape, names), (record, missing) => {
      if (record.isLarge) return renameLarge(record, renames, missing);
      const { object } = record;
      for (const [path, name] of renames) {
        noteOutcome(object.rename(path, name), path, name, record, missing);
      }
      return [record.withPayload(object)];
    });
  },
});

function* renameLarge(
  record: StepRecord,
  renames: readonly (readonly [path: string, name: string])[],
  missing: MissingFields,
): OutputStream {
  const { object } = record;
  for (const [path, name] of renames) {
    noteOutcome(yield* object.renameYielding(path, name), path, name, record, missing);
    yield;
  }
  yield record.withPayload(object);
}

function noteOutcome(
  outcome: RenameOutcome,
  path: string,
  name: string,
  record: StepRecord,
  missing: MissingFields,
): void {
  missing.note(path, outcome !== "missing", record);
  if (outcome !== "taken") return;
  throw new RecordError(`cannot rename ${path}: there is already a field "${name}"`);
}

function renameIn(shape: Shape, names: Readonly<Record<string, string>>): Shape {
  return Object.entries(names)
    .reduce((renamed, [key, name]) => withRenamedField(renamed, fieldPath(key), name), shape);
}

function checkRename(key: string, name: unknown): Finding[] {
  const path = formatName(key);
  const errors = checkPath(path, key);
  const parent = key.slice(0, key.lastIndexOf(".") + 1);
  if (parent === "" || typeof name !== "string" || !name.startsWith(parent)) return errors;
  const message = `the new name is no path: the field will be called ${name} inside ` +
    `${parent.slice(0, -1)}; write ${name.slice(parent.length)}`;
  return [...errors, { severity: "warning", path, message }];
}
