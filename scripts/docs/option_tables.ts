/** The tables of the steps' options. An option that several steps share is described once. */

import { annotatedSchema, type JsonSchema, type StepKind, typesOf } from "../../lib/steps/mod.ts";
import { STEPS } from "../../lib/engine/catalog/mod.ts";
import { markdownTable } from "./markdown.ts";

export const SHARED_PAGE = "options.md";

const REQUIRED = "required";

/** A step that has more options of a group names the few that it lacks. */
const MAX_LISTED_OPTIONS = 9;

type Row = readonly [name: string, value: string, byDefault: string, description: string];

type Group = { readonly title: string; readonly rows: readonly Row[] };

const LOGIN = ["`username`", "`password`", "`tls`"];

const LOGINS: Group = {
  title: "Logins",
  rows: repeatedRows(STEPS).filter(([name]) => LOGIN.includes(name)),
};

/** The groups of each step, beside `LOGINS`. Its typical options select the steps of a group. */
const GROUPS: readonly (Group & { readonly steps: readonly StepKind[] })[] = [
  groupOf("Reading files", [...stepsWith("source", "header"), ...stepsWith("transform", "header")]),
  groupOf("Writing files", stepsWith("sink", "quoteEmpty")),
  groupOf("SQL sources", stepsWith("source", "cursor", "tables")),
  groupOf("SQL sinks", stepsWith("sink", "keepRow")),
];

export function sharedPage(): string {
  const sections = [...GROUPS, LOGINS].map(({ title, rows }) => `## ${title}\n\n${tableOf(rows)}`);
  const introduction = "The page of each [step](README.md) says which of these options it has.";
  return `${["# Shared options", introduction, ...sections].join("\n\n")}\n`;
}

/** Returns the table of the step's own options, and a list that names the others. */
export function optionsOf(step: StepKind): string[] {
  const places = [...GROUPS.filter(({ steps }) => steps.includes(step)), LOGINS].map((group) => ({
    link: `[${group.title}](${SHARED_PAGE}#${group.title.toLowerCase().replaceAll(" ", "-")})`,
    rows: group.rows,
  }));
  if (step.role === "sink") {
    const rows = STEPS.filter(({ role, name }) => role === "source" && name === step.name).flatMap(
      rowsOf,
    );
    places.push({ link: "As in the [source](#source)", rows });
  }
  const byPlace = Map.groupBy(
    rowsOf(step),
    (row) => places.find(({ rows }) => rows.some((it) => isSame(it, row))),
  );
  const own = byPlace.get(undefined);
  const lines = places.flatMap((place) => {
    const names = byPlace.get(place)?.map((row) =>
      isOptional(row) ? row[0] : `${row[0]} (${REQUIRED})`
    );
    if (names === undefined) return [];
    const lacking = place.rows.map(([name]) => name).filter((name) => !names.includes(name));
    if (names.length <= MAX_LISTED_OPTIONS || lacking.length > names.length / 2) {
      return `- ${place.link}: ${names.join(", ")}`;
    }
    const exceptions = lacking.filter((name) => !own?.some((row) => row[0] === name));
    const but = exceptions.length === 0 ? "" : ` but ${exceptions.join(", ")}`;
    return `- ${place.link}: all options${but}`;
  });
  return [
    ...(own === undefined ? [] : [tableOf(own)]),
    ...(lines.length === 0 ? [] : [lines.join("\n")]),
  ];
}

function stepsWith(role: StepKind["role"], ...options: readonly string[]): StepKind[] {
  return STEPS.filter((step) => {
    const { properties = {} } = annotatedSchema(step);
    return step.role === role && options.every((name) => name in properties);
  });
}

function groupOf(title: string, steps: readonly StepKind[]) {
  return { title, steps, rows: repeatedRows(steps).filter(([name]) => !LOGIN.includes(name)) };
}

/** Returns the most frequent row of each name, if it repeats. A required option stays with its step. */
function repeatedRows(steps: readonly StepKind[]): Row[] {
  const byName = Map.groupBy(steps.flatMap(rowsOf).filter(isOptional), ([name]) => name);
  return [...byName.values()].flatMap((rows) => {
    const variants = [...Map.groupBy(rows, (row) => row.join("|")).values()];
    const [mostFrequent = []] = variants.toSorted((a, b) => b.length - a.length);
    return mostFrequent.slice(1, 2);
  });
}

function isOptional([, , byDefault]: Row): boolean {
  return byDefault !== REQUIRED;
}

function isSame(a: Row, b: Row): boolean {
  return a.every((cell, i) => cell === b[i]);
}

function tableOf(rows: readonly Row[]): string {
  return markdownTable(["Option", "Value", "Default", "Description"], rows);
}

function rowsOf(step: StepKind): Row[] {
  const { properties = {}, required = [] } = annotatedSchema(step);
  return Object.entries(properties).map(([name, schema]) => [
    `\`${name}\``,
    valueOf(schema),
    required.includes(name) ? REQUIRED : defaultOf(schema),
    linkTemplates(schema.description ?? ""),
  ]);
}

/** Links `${…}` to its rules. */
export function linkTemplates(description: string): string {
  return description.replace("`${…}`", "[$&](README.md#a-target-per-record)");
}

function defaultOf({ default: value }: JsonSchema): string {
  const isEmpty = value === undefined || value === "" || JSON.stringify(value).length === 2;
  return isEmpty ? "" : `\`${typeof value === "string" ? value : JSON.stringify(value)}\``;
}

function valueOf(schema: JsonSchema): string {
  const { type, anyOf, minimum, maximum, items } = schema;
  if (schema.holds === "expression" || anyOf?.some(({ holds }) => holds === "expression")) {
    return typesOf(schema).includes("array") ? "field, expression or list" : "expression";
  }
  if (schema.holds === "duration") return `duration ${schema.range ?? ""}`.trim();
  if (Array.isArray(schema.enum)) return schema.enum.map((value) => `\`${value}\``).join(", ");
  // YAML reads the word `null` as no value.
  if (anyOf !== undefined) {
    return [...new Set(anyOf.filter(({ type }) => type !== "null").map(valueOf))].join(" or ");
  }
  switch (type) {
    case "array":
      return `list of ${valueOf(items as JsonSchema)}s`.replace(/`s$/, "`");
    case "boolean":
      return "boolean";
    case "integer":
      return maximum === Number.MAX_SAFE_INTEGER ? `from ${minimum}` : `${minimum} to ${maximum}`;
    case "object":
      return "map";
    default:
      return [type ?? "any"].flat().join(" or ");
  }
}
