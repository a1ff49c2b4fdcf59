/** The result of `cutover` as text. What can break the application comes first, and the verdict last. */
import { type Cutover, formatMissing, harmlessOf, onOneLine } from "../../../api/operations/mod.ts";
import { formatCount } from "./format.ts";

type Line = { readonly topic: string; readonly text: string };

/** A topic with more lines is cut to the first ones. */
const FULL_TOPIC_LINES = 3;
const CUT_TOPIC_LINES = 2;

export function formatPrepared(
  id: string,
  { strict, incremental, keep_schema, accept }: {
    readonly strict: boolean;
    readonly incremental: boolean;
    readonly keep_schema: boolean;
    readonly accept: readonly string[];
  },
  result: Cutover,
): string {
  const flags = [
    ...strict ? ["--strict"] : [],
    ...incremental ? ["--incremental"] : [],
    ...keep_schema ? ["--keep-schema"] : [],
    ...accept.map((it) => `--accept ${quote(it)}`),
  ];
  const command = ["cutover", id, ...flags].join(" ");
  return paragraphs([
    ...findingsOf(result),
    [`pipeline ${id} is prepared; ${describeNextSteps(result)}, then run "${command}"`],
  ]);
}

function describeNextSteps(result: Cutover): string {
  const missing = result.missing.filter((it) => !it.accepted);
  if (missing.length === 0) return "stop the application";
  // A result has this topic only if triggers would fire for the mirror.
  const wouldFire = result.difference_topics.includes("downtime");
  return wouldFire && missing.some(({ topic }) => topic === "triggers")
    ? "stop the application, let the mirror catch up, create what is missing"
    : "create what is missing, stop the application";
}

export function formatFinished(id: string, result: Cutover): string {
  const { tables, advice, compared, whole_tables: whole } = result;
  const describe = (some: Cutover["tables"], noun: string): string => {
    const rows = some.reduce((sum, it) => sum + it.rows, 0);
    return `${formatCount(some.length, "table")} with ${formatCount(rows, noun)}`;
  };
  const isWhole = ({ table }: Cutover["tables"][number]): boolean => whole.includes(table);
  const verified = compared === "changes"
    ? describe(tables.filter((it) => !isWhole(it)), "changed row")
    : describe(tables, "row");
  return paragraphs([...findingsOf(result), [
    ...whole.length > 0
      ? [`${describe(tables.filter(isWhole), "row")} verified whole: ${whole.join(", ")}`]
      : [],
    `${verified} verified, and pipeline ${id} disabled`,
    ...compared === "changes" ? ["the other rows were verified by --prepare, and not again"] : [],
    ...verdictOf(result),
    `then ${advice}`,
  ]]);
}

export function formatRefusal({ problems, missing, notes }: Cutover): string {
  const open = missing.filter((it) => !it.accepted);
  const flags = open.map(({ name }, i) =>
    `--accept ${quote(name)}${i < open.length - 1 ? " \\" : ""}`
  );
  return paragraphs([
    section("Missing:", collapse(open.map(toLine))),
    section("To accept them:", flags),
    section("Notes:", notes),
    problems,
    ["the cut-over has stopped; the pipeline is unchanged"],
  ]);
}

function findingsOf(result: Cutover): string[][] {
  const { missing, differences, difference_topics: topics, notes } = result;
  const harmless = harmlessOf(result);
  const lines = differences.map((text, i) => ({ topic: topics[i] ?? "differences", text }));
  const [open = [], accepted = []] = [false, true].map((is) =>
    missing.filter((it) => it.accepted === is)
  );
  return [
    section("Missing:", [open, accepted].flatMap((some) => collapse(some.map(toLine)))),
    section("Differences:", collapse(lines)),
    section("Left out:", collapse(harmless.map((text) => ({ topic: "left out", text })))),
    section("Notes:", notes),
  ];
}

function verdictOf({ missing, schema_origin: origin }: Cutover): string[] {
  const doubts = [
    ...origin === "source" || origin === "own" ? [] : [
      origin === "translated"
        ? "the schema is a translation from MySQL; test it with the application before you start that"
        : "test the application on the target before you start it",
    ],
    ...missing.length === 0 ? [] : [
      `the target lacks ${
        formatCount(missing.length, "object")
      } of the source; the application can fail without ${missing.length === 1 ? "it" : "them"}`,
    ],
  ];
  return doubts.length > 0 ? doubts : ["the application can start on the target"];
}

function toLine(missing: Cutover["missing"][number]): Line {
  return { topic: missing.topic, text: formatMissing(missing) };
}

function collapse(lines: readonly Line[]): string[] {
  return [...Map.groupBy(lines, ({ topic }) => topic)].flatMap(([topic, all]) => {
    const texts = all.map(({ text }) => text);
    if (texts.length <= FULL_TOPIC_LINES) return texts;
    const more = `and ${texts.length - CUT_TOPIC_LINES} more (${topic}); --plan lists all`;
    return [...texts.slice(0, CUT_TOPIC_LINES), more];
  });
}

/** Quotes a name for a POSIX shell. A wildcard replaces each control character. */
function quote(name: string): string {
  return `'${name.replaceAll(/[\p{Cc}\u2028\u2029]/gu, "*").replaceAll("'", `'\\''`)}'`;
}

function section(title: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [title, ...lines.map((it) => `  ${it}`)];
}

function paragraphs(all: readonly (readonly string[])[]): string {
  return all.filter((lines) => lines.length > 0).map((lines) => lines.map(onOneLine).join("\n"))
    .join("\n\n");
}
