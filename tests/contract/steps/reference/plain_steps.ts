/** The transforms as their pages describe them, on trees and without any cache. */
import * as fc from "fast-check";
import { type Field, type Fields, isObject, nameOf, print, type Tree } from "./json_tree.ts";

export class DeadLetter extends Error {}

export type PlainStep = {
  readonly name: string;
  readonly options: object;
  /** `isFirst` remembers a key. Throws DeadLetter. */
  readonly run: (payload: Tree, isFirst: (key: string) => boolean) => Tree[];
};

export const LOOKUP_ROW: Fields = { fields: [['"k"', '"x"'], ['"b"', "1.10"]] };

/** What `parse` makes of the strings in the samples. Any other string is a dead letter. */
const PARSED: Record<string, Record<string, Tree>> = {
  json: { ' {"b": 1.0}\n': { fields: [['"b"', "1.0"]] } },
  logfmt: { "k=v": { fields: [['"k"', '"v"']] } },
};

function fail(): never {
  throw new DeadLetter();
}

function asObject(tree: Tree): Fields {
  return isObject(tree) ? tree : fail();
}

function isString(tree: Tree | undefined): tree is `"${string}` {
  return typeof tree === "string" && tree.startsWith('"');
}

function get(tree: Tree | undefined, name: string): Tree | undefined {
  return isObject(tree) ? tree.fields.findLast((it) => nameOf(it) === name)?.[1] : undefined;
}

function select(tree: Tree, path: string): Tree | undefined {
  return path.split(".").reduce(get, tree);
}

function restOf(path: string, field: Field): string[] {
  return path.startsWith(`${nameOf(field)}.`) ? [path.slice(nameOf(field).length + 1)] : [];
}

function change(tree: Tree, path: string, edit: (field: Field, owner: Fields) => Field[]): Tree {
  if (!isObject(tree)) return Array.isArray(tree) ? tree.map((it) => change(it, path, edit)) : tree;
  const fields = tree.fields.flatMap((it) => nameOf(it) === path ? edit(it, tree) : [it]);
  return {
    fields: fields.map((field) => {
      const [rest] = restOf(path, field);
      return rest === undefined ? field : [field[0], change(field[1], rest, edit)];
    }),
  };
}

function set(tree: Tree, path: string, value: Tree): Tree {
  const { fields } = asObject(tree);
  const [name, ...rest] = get(tree, path) === undefined ? path.split(".") : [path];
  const inner = rest.length
    ? set(get(tree, name!) ?? { fields: [] }, rest.join("."), value)
    : value;
  const at = fields.findLastIndex((it) => nameOf(it) === name);
  if (at < 0) return { fields: [...fields, [JSON.stringify(name), inner]] };
  return { fields: fields.with(at, [fields[at]![0], inner]) };
}

function keep(tree: Tree, paths: string[]): Tree[] {
  if (typeof tree === "string") return tree === "null" ? [tree] : [];
  if (Array.isArray(tree)) return [tree.flatMap((it) => keep(it, paths))];
  const fields = tree.fields.flatMap((field): Field[] => {
    if (paths.includes(nameOf(field))) return [field];
    const rests = paths.flatMap((path) => restOf(path, field));
    return rests.length === 0 ? [] : keep(field[1], rests).map((it) => [field[0], it]);
  });
  return [{ fields }];
}

function flatten({ fields }: Fields): Field[] {
  return fields.flatMap((field): Field[] => {
    if (!isObject(field[1]) || field[1].fields.length === 0) return [field];
    return flatten(field[1]).map((it) => [JSON.stringify(`${nameOf(field)}_${nameOf(it)}`), it[1]]);
  });
}

/** An expression writes a string with the fewest escapes. */
function copy(tree: Tree): Tree {
  return isString(tree) ? JSON.stringify(JSON.parse(tree)) : tree;
}

function step(name: string, options: object, run: PlainStep["run"]): PlainStep {
  return { name, options, run };
}

function editing(path: string, edit: Parameters<typeof change>[2]): PlainStep["run"] {
  return (payload) => [change(asObject(payload), path, edit)];
}

function parseMixed(value: Tree): Tree | undefined {
  if (!isString(value)) return undefined;
  return Object.values(PARSED).map((results) => results[JSON.parse(value)]).find(Boolean);
}

function mergeParsed(payload: Tree, path: string): Tree {
  const fields = [...asObject(payload).fields];
  change(payload, path, (field) => {
    const parsed = parseMixed(field[1]);
    if (isObject(parsed)) {
      fields.push(...parsed.fields.filter((it) => !get({ fields }, nameOf(it))));
    }
    return [field];
  });
  return { fields };
}

function stepsFor(path: string, other: string): PlainStep[] {
  const optional = `record.json.?${path.replaceAll(".", ".?")}`;
  const parent = path.slice(0, -2);
  const stringOrNull = `type(${optional}.orValue(0)) == string ? record.json.${path} : dyn(null)`;
  return [
    step("filter", { where: `!${optional}.hasValue()` }, (it) => select(it, path) ? [] : [it]),
    step("filter", { where: `has(record.json.${path})` }, (it) => {
      if (parent && !select(it, parent)) fail();
      return select(it, path) ? [it] : [];
    }),
    step(
      "set",
      { [other]: `record.json["${path.replaceAll(".", '"]["')}"]` },
      (it) => [set(it, other, copy(select(it, path) ?? fail()))],
    ),
    step(
      "set",
      { [other]: `${optional}.orValue(5)` },
      (it) => [set(it, other, copy(select(it, path) ?? "5"))],
    ),
    step("set", { ".": '{"a": record.json}' }, (it) => [{ fields: [['"a"', copy(it)]] }]),
    step("keep", { fields: [path, other] }, (it) => keep(asObject(it), [path, other])),
    step("remove", { fields: [path] }, editing(path, () => [])),
    step(
      "rename",
      { [path]: "c" },
      editing(path, ([, value], owner) => get(owner, "c") ? fail() : [['"c"', value]]),
    ),
    step("flatten", {}, (it) => {
      if (!asObject(it).fields.some(([, value]) => isObject(value))) return [it];
      const fields = flatten(asObject(it));
      return new Set(fields.map(nameOf)).size === fields.length ? [{ fields }] : fail();
    }),
    step(
      "mask",
      { fields: [path] },
      editing(path, ([name, value]) => {
        const count = [...isString(value) ? JSON.parse(value) : print(value)].length;
        return [[name, value === "null" ? value : `"${"*".repeat(count)}"`]];
      }),
    ),
    ...Object.entries(PARSED).map(([format, results]) =>
      step(
        "parse",
        { [path]: format },
        editing(path, ([name, value]) => {
          if (!isString(value)) return [[name, value]];
          return [[name, value === '""' ? "null" : results[JSON.parse(value)] ?? fail()]];
        }),
      )
    ),
    step(
      "parse",
      { [path]: { format: Object.keys(PARSED), otherwise: "keep" } },
      editing(
        path,
        ([name, value]) => [[name, value === '""' ? "null" : parseMixed(value) ?? value]],
      ),
    ),
    step(
      "parse",
      { [path]: { format: Object.keys(PARSED), otherwise: "keep", merge: true } },
      (it) => [mergeParsed(it, path)],
    ),
    step("split", { field: "a" }, (it) => {
      const lists = asObject(it).fields.filter((field) => nameOf(field) === "a");
      return lists.length
        ? lists.flatMap(([, list]) => Array.isArray(list) ? list : fail())
        : fail();
    }),
    step(
      "check",
      { absent: `${optional}.hasValue()` },
      (it) => select(it, path) === undefined ? fail() : [it],
    ),
    step("dedupe", { key: stringOrNull, within: "1h" }, (it, isFirst) => {
      const key = select(it, path);
      if (!isString(key) || key === '""') return [it];
      return isFirst(JSON.parse(key)) ? [it] : [];
    }),
    step(
      "text",
      { value: `'{"a":' + string(${optional}.hasValue()) + '}'` },
      (it) => [{ fields: [['"a"', `${select(it, path) !== undefined}`]] }],
    ),
    step(
      "lookup",
      { column: "k", key: stringOrNull, into: other, missing: "null" },
      (it) => [set(it, other, select(it, path) === '"x"' ? LOOKUP_ROW : "null")],
    ),
  ];
}

const path = fc.constantFrom("a", "a", "b", "c", "a.b", "a.a", "b.c", "a.b.c");

export const plainStep: fc.Arbitrary<PlainStep> = fc.tuple(path, path)
  .chain(([one, other]) => fc.constantFrom(...stepsFor(one, other)));
