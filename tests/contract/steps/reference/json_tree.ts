/** JSON as a tree that keeps digits, escapes, repeated names and their order. It shares no code with the product. */
import * as fc from "fast-check";

/** A scalar is its text, and a name has its quotes. */
export type Tree = string | Tree[] | Fields;
export type Field = readonly [name: string, value: Tree];
export type Fields = { readonly fields: readonly Field[] };

/** The space after an opening bracket, around a colon, and around a comma. */
type Style = { readonly inner: string; readonly colon: string; readonly comma: string };

const COMPACT: Style = { inner: "", colon: ":", comma: "," };

export function isObject(tree: Tree | undefined): tree is Fields {
  return typeof tree === "object" && !Array.isArray(tree);
}

export function nameOf([name]: Field): string {
  return JSON.parse(name);
}

export function print(tree: Tree, style: Style = COMPACT): string {
  if (typeof tree === "string") return tree;
  const { inner, colon, comma } = style;
  if (Array.isArray(tree)) return `[${inner}${tree.map((it) => print(it, style)).join(comma)}]`;
  const fields = tree.fields.map(([name, value]) => name + colon + print(value, style));
  return `{${inner}${fields.join(comma)}${inner}}`;
}

export function removeSpace(json: string): string {
  return json.replaceAll(/("(?:[^"\\]|\\.)*")|\s/g, "$1");
}

export const style: fc.Arbitrary<Style> = fc.constantFrom(
  COMPACT,
  { inner: "", colon: ": ", comma: ", " },
  { inner: "\n  ", colon: " : ", comma: " ,\n\t" },
);

const name = fc.oneof(
  { weight: 4, arbitrary: fc.constantFrom('"a"', '"b"', '"c"') },
  fc.constantFrom('"a.b"', '"a_b"', '"\\u0061"', '"7"', '"__proto__"', '"é\\""', '""'),
);

const scalar = fc.constantFrom(
  "null",
  "true",
  "0",
  "-1.50",
  "1E+3",
  "1790000000000000001",
  '""',
  '"x"',
  '"k=v"',
  '"é\\u00e9😀\\\\"',
  '" {\\"b\\": 1.0}\\n"',
);

export const object: fc.Arbitrary<Fields> = fc.letrec<{ tree: Tree; object: Fields }>((tie) => ({
  tree: fc.oneof({ maxDepth: 4 }, scalar, tie("object"), fc.array(tie("tree"), { maxLength: 2 })),
  object: fc.oneof(
    {
      weight: 4,
      arbitrary: fc.uniqueArray(fc.tuple(name, tie("tree")), { maxLength: 4, selector: nameOf }),
    },
    fc.array(fc.tuple(name, tie("tree")), { maxLength: 4 }),
  ).map((fields) => ({ fields })),
})).object;
