/** Types and extensions that the tables need. */
import type { Draft } from "./draft.ts";
import type { SchemaObject, Table } from "../../../steps/capabilities/cutover/schema.ts";
import { quoteName, quoteText, rewrite } from "./sql.ts";

const TYPE = "type ";

export function planObjects(draft: Draft): void {
  const { source, target } = draft.input;
  const objects = new Map(source.objects.map((it) => [it.id, it]));
  const create = (id: string): boolean => {
    if (draft.objects.has(id)) return true;
    const { definition, schema } = objects.get(id) ?? {};
    const isOffered = !id.startsWith("extension ") || target.installable.includes(id);
    if (definition === undefined || !isOffered || !definition.needs.every(create)) return false;
    if (schema !== undefined) planSchema(draft, schema);
    const statements = [rewrite(definition.text, new Map(), new Map())];
    draft.steps.push({ phase: "prepare", subject: id, tables: [], statements });
    draft.objects.add(id);
    return true;
  };
  for (const pair of draft.pairs.values()) {
    if (!draft.keeps(pair)) needsOf(pair.from).forEach(create);
  }
  for (const { id, labels } of target.objects) {
    if (labels !== undefined) planLabels(draft, objects.get(id), labels);
  }
}

export function planSchema(draft: Draft, schema: string): void {
  const id = `schema ${schema}`;
  if (draft.objects.has(id)) return;
  draft.objects.add(id);
  const statements = [`create schema ${quoteName(schema)}`];
  draft.steps.push({ phase: "prepare", subject: id, tables: [], statements });
}

function needsOf({ columns, indexes, constraints }: Table): string[] {
  return [
    ...columns.flatMap((it) => [it.type, it.collation, it.default, it.generated]),
    ...[...indexes, ...constraints].map(({ body }) => body),
  ].flatMap((sql) => sql?.needs ?? []);
}

/** Adds the labels that an enum has gained in the source since the target got it. */
function planLabels(
  draft: Draft,
  wanted: SchemaObject | undefined,
  present: readonly string[],
): void {
  const { id = "", labels = [] } = wanted ?? {};
  const statements = labels.flatMap((label, i) => {
    if (present.includes(label)) return [];
    const next = labels.slice(i).find((it) => present.includes(it));
    const place = next === undefined ? "" : ` before ${quoteText(next)}`;
    const type = rewrite(id.slice(TYPE.length), new Map(), new Map());
    return `alter type ${type} add value ${quoteText(label)}${place}`;
  });
  if (statements.length > 0) {
    draft.steps.push({ phase: "prepare", subject: id, tables: [], statements });
  }
}
