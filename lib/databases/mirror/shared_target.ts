/** Which other pipeline writes to the table of a copy. */
import type { Stage } from "../../model/pipeline/mod.ts";
import { itemsOf } from "../../model/record/mod.ts";
import type { MirroredTable } from "../../steps/capabilities/mirror_ports.ts";

type Name = Pick<MirroredTable, "schema" | "name">;

/** `target`: the table to which `sink` writes the rows of `table`. */
type Own = {
  readonly sink: Stage;
  readonly table: Name;
  readonly target: string;
  readonly normalize: ((name: string) => string) | undefined;
};

/** A sink of the same kind in another pipeline. */
export type OtherSink = {
  readonly pipelineId: string;
  readonly sink: Stage;
  /** The source of changes in its pipeline. */
  readonly source: Stage | undefined;
  /** The tables that it has filled in our database; undefined if the database does not record them. */
  readonly filled: readonly string[] | undefined;
};

const PART_OF_NAME = /\$\{\s*record\.metadata\.(table|schema)\s*\}/g;

/** `unknown`: neither the database nor its options say which tables it writes. */
export function sharesTarget(own: Own, other: OtherSink): boolean | "unknown" {
  const { sink, table, target, normalize = withoutDefaultSchema } = own;
  const ownTemplate = sink.config.get("table") ?? "";
  const template = other.sink.config.get("table") ?? "";
  const wanted = normalize(render(ownTemplate, table) ?? target);
  if (other.filled?.some((it) => [wanted, normalize(target)].includes(normalize(it)))) return true;
  // The options also show the tables that it has yet to fill.
  if (["url", "path"].some((it) => other.sink.config.get(it) !== sink.config.get(it))) return false;
  const writesTo = (name: Name) => {
    const rendered = render(template, name);
    if (rendered !== undefined) return normalize(rendered) === wanted;
    return template === ownTemplate && name.name === table.name;
  };
  const listed = namesOf(other.source, table);
  if (listed !== undefined || !template.includes("${")) return (listed ?? [table]).some(writesTo);
  return other.filled === undefined && writesTo(table) ? "unknown" : false;
}

function withoutDefaultSchema(name: string): string {
  return name.replace(/^public\./, "");
}

/** Undefined if it has other expressions. */
function render(template: string, { schema, name }: Name): string | undefined {
  if (template.replace(PART_OF_NAME, "").includes("${")) return undefined;
  return template.replace(PART_OF_NAME, (_, part) => part === "table" ? name : schema);
}

/** Undefined unless `source` lists its tables by name. A schema that it leaves open can be that of `own`. */
function namesOf(source: Stage | undefined, own: Name): readonly Name[] | undefined {
  const listed = itemsOf(source?.config.get("tables") ?? "null");
  if (listed?.some(({ text }) => text.includes("*"))) return undefined;
  return listed?.flatMap(({ text }) => {
    const [name = "", schema] = String(JSON.parse(text)).split(".").reverse();
    const schemas = schema === undefined ? ["public", own.schema] : [schema];
    return schemas.map((schema) => ({ schema, name }));
  });
}
