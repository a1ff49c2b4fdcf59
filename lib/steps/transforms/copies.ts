/** A value that a transform only copies keeps its digits and its type. */
import type { Copy, EvaluationContext, PayloadPath } from "../../model/expressions/mod.ts";
import {
  type Field,
  type FieldType,
  itemsOf,
  membersOf,
  type Shape,
  type StepRecord,
} from "../../model/record/mod.ts";

export function readText({ record }: EvaluationContext, path: PayloadPath): string | undefined {
  const source = record as StepRecord;
  const [first] = path;
  const known = typeof first === "string" ? source.findText(first) : undefined;
  let text: string | undefined = known ?? source.text.trim();
  for (let i = known === undefined ? 0 : 1; i < path.length && text !== undefined; i++) {
    text = textWithin(text, path[i] as string | number);
  }
  if (text === undefined || (text[0] !== "{" && text[0] !== "[")) return text?.trim();
  return /\s/.test(text) ? text.replaceAll(STRING_OR_SPACE, "$1") : text;
}

const STRING_OR_SPACE = /("[^"\\]*(?:\\.[^"\\]*)*")|\s+/g;

function textWithin(json: string, step: string | number): string | undefined {
  if (typeof step === "number") return itemsOf(json)?.[step]?.text;
  const member = membersOf(json)?.findLast(({ key }) => key === step);
  return member?.text.slice(member.valueAt);
}

/** The field `name` with a copy of a value; none if its type is not known. */
export function copiedField(name: string, copy: Copy | undefined, shape: Shape): Field[] {
  const field = copy?.kind === "path" && !name.includes(".")
    ? fieldAt(shape, copy.path)
    : undefined;
  return field === undefined ? [] : [{ ...withoutId(field), name }];
}

/** Those of a payload that is a copy. */
export function copiedFields(copy: Copy | undefined, shape: Shape): Field[] {
  if (copy?.kind !== "map") return fieldsOf(copy && fieldAt(shape, copy.path)?.type);
  return [...copy.fields].flatMap(([name, inner]) => copiedField(name, inner, shape));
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

function withoutId({ name, type, native, literal }: Field): Field {
  return { name, type, native, literal, isNullable: true };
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
