/** Whether the sink of another pipeline writes to the table of a copy. */
import type { Stage } from "../../../model/pipeline/mod.ts";
import { itemsOf } from "../../../model/record/mod.ts";
import type { MirroredTable } from "./ports.ts";

type Name = Pick<MirroredTable, "schema" | "name">;

/** `target`: the table to which `sink` writes the rows of `table`. */
type Own = {
  readonly sink: Stage;
  readonly table: Name;
  readonly target: string;
  readonly normalize: ((name: string) => string) | undefined;
};

const PART_OF_NAME = /\$\{\s*record\.metadata\.(table|schema)\s*\}/g;

/** `source`: the source of changes in the pipeline of `other`. */
export function sharesTarget(own: Own, other: Stage, source: Stage | undefined): boolean {
  const { sink, table, target, normalize = withoutDefaultSchema } = own;
  const isSameDatabase = other.stageType === "sink" && other.builtin === sink.builtin &&
    ["url", "path"].every((it) => other.config.get(it) === sink.config.get(it));
  if (!isSameDatabase) return false;
  const [ownTemplate = "", template = ""] = [sink, other].map((it) => it.config.get("table"));
  const wanted = normalize(render(ownTemplate, table) ?? target);
  return namesOf(source, table).some((it) => {
    const rendered = render(template, it);
    if (rendered !== undefined) return normalize(rendered) === wanted;
    return template === ownTemplate && it.name === table.name;
  });
}

function withoutDefaultSchema(name: string): string {
  return name.replace(/^public\./, "");
}

/** Undefined if it has other expressions. */
function render(template: string, { schema, name }: Name): string | undefined {
  if (template.replace(PART_OF_NAME, "").includes("${")) return undefined;
  return template.replace(PART_OF_NAME, (_, part) => part === "table" ? name : schema);
}

/** What the options of `source` leave open is taken to be as in `own`. */
function namesOf(source: Stage | undefined, own: Name): readonly Name[] {
  const listed = itemsOf(source?.config.get("tables") ?? "null");
  return listed?.flatMap(({ text }) => {
    const [name = "", schema] = String(JSON.parse(text)).split(".").reverse();
    const schemas = schema === undefined ? ["public", own.schema] : [schema];
    return schemas.map((schema) => ({ schema, name }));
  }) ?? [own];
}
