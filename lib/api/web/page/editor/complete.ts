/** What can be written at a position of a manifest, by its JSON Schema. */
import { isMap, isPair, isScalar, isSeq, parseAllDocuments, visit } from "yaml";
import {
  type ExpressionWords,
  holdsExpression,
  suggestInExpression,
  type Suggestion,
} from "./expressions.ts";

export type Schema = {
  readonly $ref?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly type?: string | readonly string[];
  readonly enum?: readonly unknown[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema;
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly allOf?: readonly Schema[];
  readonly definitions?: Readonly<Record<string, Schema>>;
};

type Path = readonly (string | number)[];

type Place = {
  readonly kind: unknown;
  readonly path: Path;
  /** Whether the word begins its key or value. */
  readonly isAtStart: boolean;
  /** Of the map, if the cursor is at a key. */
  readonly keys: readonly string[] | undefined;
};

const CURSOR = "__cursor__";

/** For the word between `from` and `to`, which can be empty. */
export function suggest(
  root: Schema,
  text: string,
  from: number,
  to: number,
  words?: ExpressionWords,
): Suggestion[] {
  const [before, after] = [text.slice(0, from), text.slice(to)];
  const hasColon = /^[\w-]*\s*:/.test(after);
  const startsLine = /^ *(- +)*$/.test(before.slice(before.lastIndexOf("\n") + 1));
  const place = findPlace(`${before}${CURSOR}${startsLine && !hasColon ? ": " : ""}${after}`);
  if (place === undefined) return [];
  const { kind, path, keys } = place;
  if (keys === undefined && words !== undefined && holdsExpression(words, path)) {
    return suggestInExpression(words, text.slice(from, to), before + after);
  }
  if (!place.isAtStart) return [];
  const spec = root.definitions?.[String(kind ?? "Pipeline")] ?? {};
  const schemas = path.reduce<Schema[]>(
    (parents, key) => parents.flatMap((one) => expand(root, childOf(one, key))),
    [{ properties: { ...root.properties, spec: { ...root.properties?.spec, ...spec } } }],
  );
  if (keys === undefined) {
    const values = schemas.flatMap((one) =>
      one.enum ?? ([one.type].flat().includes("boolean") ? [true, false] : [])
    );
    return [...new Set(values.map(String))].map((label) => ({ label, apply: label, info: "" }));
  }
  const fields = new Map(schemas.flatMap(({ properties = {} }) => Object.entries(properties)));
  const offered = [...fields].filter(([name]) => !keys.includes(name));
  return offered.map(([label, field]) => {
    const parts = expand(root, field);
    const description = parts.find((one) => one.description)?.description ?? "";
    const fallback = JSON.stringify(parts[0]?.default ?? "");
    const info = /^(""|\[\]|\{\})$/.test(fallback)
      ? description
      : `${description}. Default: ${fallback}`;
    return { label, apply: hasColon ? label : `${label}: `, info: info.replaceAll("`", "") };
  });
}

function findPlace(text: string): Place | undefined {
  let place: Place | undefined;
  for (const document of parseAllDocuments(text)) {
    visit(document, {
      Scalar(key, node, ancestors) {
        const index = String(node.value).indexOf(CURSOR);
        if (index < 0) return;
        const map = ancestors.at(-2);
        const isKey = key === "key" && isMap(map);
        const path = ancestors.slice(0, isKey ? -1 : undefined).flatMap((one): Path => {
          if (isPair(one)) return [isScalar(one.key) ? String(one.key.value) : ""];
          return isSeq(one) ? [0] : [];
        });
        const keys = isKey ? map.items.map((item) => String(item.key)) : undefined;
        place = { kind: document.get("kind"), path, keys, isAtStart: index === 0 };
      },
    });
  }
  return place;
}

function childOf(schema: Schema, key: string | number): Schema | undefined {
  if (typeof key === "number") return schema.items;
  const { properties = {}, additionalProperties: other } = schema;
  if (Object.hasOwn(properties, key)) return properties[key];
  return typeof other === "object" ? other : undefined;
}

/** The schema, with all that it refers to or combines. */
function expand(root: Schema, schema: Schema | undefined): Schema[] {
  if (schema === undefined) return [];
  const { $ref, anyOf = [], oneOf = [], allOf = [] } = schema;
  const target = $ref === undefined ? undefined : root.definitions?.[$ref.split("/").at(-1) ?? ""];
  return [schema, ...[target, ...anyOf, ...oneOf, ...allOf].flatMap((one) => expand(root, one))];
}
