/** What an editor needs to complete expressions. */
import { listFunctionNames, RECORD_FIELDS } from "../../model/expressions/mod.ts";
import { annotatedSchema, type JsonSchema } from "../../steps/mod.ts";
import { STEPS } from "../../engine/catalog/mod.ts";

export type ExpressionWords = {
  options: string[];
  fields: string[];
  functions: { name: string; is_method: boolean; usage: string; description: string }[];
};

export function listExpressionWords(): ExpressionWords {
  const options = STEPS.flatMap((kind) => {
    const paths = findExpressions(annotatedSchema(kind), kind.name);
    const short = `${kind.name}.${kind.shorthand}`;
    return paths.includes(short) ? [kind.name, ...paths] : paths;
  });
  return {
    options: ["when", ...new Set(options)],
    fields: Object.keys(RECORD_FIELDS).map((name) => `record.${name}`),
    functions: listFunctionNames().map(({ isMethod, ...rest }) => ({
      ...rest,
      is_method: isMethod,
    })),
  };
}

function findExpressions(schema: JsonSchema, path: string): string[] {
  if (schema.holds === "expression") return [path];
  const { properties = {}, additionalProperties: other, items, anyOf = [] } = schema;
  return [
    ...Object.entries(properties).flatMap(([key, one]) => findExpressions(one, `${path}.${key}`)),
    ...other ? findExpressions(other as JsonSchema, `${path}.*`) : [],
    ...[...anyOf, (items ?? []) as JsonSchema].flat().flatMap((one) => findExpressions(one, path)),
  ];
}
