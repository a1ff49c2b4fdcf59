/** The JUnit XML that CI systems read: one suite per pipeline. */
import { escapeControlCharacters } from "../output/format.ts";
import type { CaseReport } from "./run_case.ts";

export function formatJunit(reports: readonly CaseReport[]): string {
  const suites = [...Map.groupBy(reports, ({ pipelineId }) => pipelineId)].flatMap(([id, own]) => [
    `  <testsuite name="${escape(id)}" ${totalsOf(own)}>`,
    ...own.map(formatCase),
    "  </testsuite>",
  ]);
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites ${totalsOf(reports)}>`,
    ...suites,
    "</testsuites>\n",
  ].join("\n");
}

function totalsOf(reports: readonly CaseReport[]): string {
  const count = (wanted: string): number => reports.filter((it) => it.result === wanted).length;
  const time = seconds(reports.reduce((sum, { durationMs }) => sum + durationMs, 0));
  return `tests="${reports.length}" failures="${count("failed")}" errors="${
    count("error")
  }" time="${time}"`;
}

function formatCase(
  { pipelineId, name, expected, result, details, durationMs }: CaseReport,
): string {
  const start = `    <testcase classname="${escape(pipelineId)}" name="${escape(name)}" ` +
    `file="${escape(expected)}" time="${seconds(durationMs)}"`;
  if (result === "passed" || result === "updated") return `${start}/>`;
  const tag = result === "failed" ? "failure" : "error";
  const lines = details.map(escape);
  return `${start}>\n      <${tag} message="${lines[0]}">${
    lines.join("\n")
  }</${tag}>\n    </testcase>`;
}

function seconds(ms: number): string {
  return (ms / 1_000).toFixed(3);
}

const ENTITIES: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
};

/** XML has no notation for control characters, U+FFFE and U+FFFF. */
function escape(text: string): string {
  return escapeControlCharacters(text.toWellFormed())
    .replaceAll(/[&<>"\uFFFE\uFFFF]/g, (character) => ENTITIES[character] ?? "\uFFFD");
}
