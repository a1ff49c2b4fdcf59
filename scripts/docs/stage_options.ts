// Writes the table of stage options into docs/pipelines.md. `deno task fix` runs it.

import { fromFileUrl } from "@std/path";
import {
  defaultOf,
  describeBatch,
  manifestNameOf,
  type OptionField,
  STAGE_OPTIONS,
  type StageOption,
} from "../../lib/model/pipeline/mod.ts";
import { STEPS } from "../../lib/engine/catalog/mod.ts";
import { markdownTable, replaceSection } from "./markdown.ts";

export const PIPELINES_PAGE = "docs/pipelines.md";

/** Fields of a manifest that place the step in the graph. */
const GRAPH_ROWS = [
  ["`id`", "see below", "name of the step in this pipeline"],
  ["`from`", "step before", "ids of the steps whose records it gets; not for sources"],
  [
    "`when`",
    "all records",
    "[expression](expressions.md) that chooses among these records; not for sources",
  ],
];

/** Returns the page with the current table. */
export function updatePipelinesPage(page: string): string {
  const rows = Object.entries<StageOption>(STAGE_OPTIONS).map(([name, option]) => {
    const description = name === "batch" ? describeBatch(STEPS) : option.description;
    const meaning = `${description}${option.isForSources ? "" : "; not for sources"}`;
    if (option.kind !== "group") return [`\`${name}\``, formatDefault(option), meaning];
    const defaults = Object.values(option.fields).map(formatDefault).join(", ");
    const names = Object.entries(option.fields).map((entry) => manifestNameOf(...entry));
    return [`\`${name}: { ${names.join(", ")} }\``, defaults, meaning];
  });
  const table = markdownTable(["Option", "Default", "Meaning"], [...GRAPH_ROWS, ...rows]);
  return replaceSection(page, "stage options", table);
}

function formatDefault(field: OptionField): string {
  if (field.kind === "integer" && field.durationName) return "`0s`";
  return field.kind === "enum" ? `\`${defaultOf(field)}\`` : String(defaultOf(field));
}

if (import.meta.main) {
  Deno.chdir(fromFileUrl(new URL("../..", import.meta.url)));
  Deno.writeTextFileSync(
    PIPELINES_PAGE,
    updatePipelinesPage(Deno.readTextFileSync(PIPELINES_PAGE)),
  );
}
