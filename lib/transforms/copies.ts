/** A value that a transform only copies keeps its type. */
import type { PayloadPath, Projection } from "../model/expressions/mod.ts";
import { type Field, type FieldType, type Shape, withCopiedNotes } from "../model/record/mod.ts";

/** The field `name` with a copy of a value; none if its type is not known. */
export function copiedField(name: string, copy: Projection | undefined, shape: Shape): Field[] {
  const field = copy?.kind === "path" && !name.includes(".")
    ? fieldAt(shape, copy.path)
    : undefined;
  return field === undefined ? [] : [{ ...withoutId(field), name }];
}

/** Those of a payload that is a copy. */
export function copiedFields(copy: Projection | undefined, shape: Shape): Field[] {
  if (copy?.kind !== "map") return fieldsOf(copy && fieldAt(shape, copy.path)?.type);
  return [...copy.fields].flatMap(([name, inner]) => copiedField(name, inner, shape));
}

/** Adds the notes of a value of `source` to `target`, which has its copy at `path`. */
export function withNotesOf(
  target: Shape,
  path: string,
  copy: Projection | undefined,
  source: Shape,
): Shape {
  if (copy === undefined) return target;
  if (copy.kind === "path") return withCopiedNotes(target, source, copy.path.join("."), path);
  return [...copy.fields].reduce(
    (result, [name, inner]) => withNotesOf(result, path ? `${path}.${name}` : name, inner, source),
    target,
  );
}

/** Of the items of the lists at a path, which goes through lists. */
export function itemFields(path: string, shape: Shape): Field[] {
  let type: FieldType | undefined = { kind: "object", fields: shape.fields };
  for (const name of path.split(".")) {
    type = fieldsOf(type).find((it) => it.name === name)?.type;
    while (type?.kind === "list") type = type.items;
  }
  return fieldsOf(type);
}

function fieldsOf(type: FieldType | undefined): Field[] {
  return type?.kind === "object" ? type.fields.map(withoutId) : [];
}

function withoutId({ name, type, native, literal, isFoundRow }: Field): Field {
  return { name, type, native, literal, isNullable: true, ...isFoundRow && { isFoundRow } };
}

function fieldAt({ fields }: Shape, path: PayloadPath): Field | undefined {
  let field: Field | undefined = { name: "", type: { kind: "object", fields }, isNullable: true };
  for (const step of path) {
    const type: FieldType | undefined = field?.type;
    if (type?.kind === "list") field = { name: "", type: type.items, isNullable: true };
    else {field = type?.kind === "object"
        ? type.fields.find(({ name }) => name === step)
        : undefined;}
  }
  return field;
}
