// Every row of the tables in guarantees.yaml has a test that CI runs.

import assert from "node:assert/strict";
import { basename } from "@std/path";
import { parse } from "@std/yaml";
import { suitesOf } from "../../scripts/test/suites.ts";
import { read } from "./commands.ts";

type Citation = { readonly file: string; readonly name: string; readonly runBy?: string };
type Table = Readonly<Record<string, readonly Citation[] | null>>;
type Pages = Readonly<Record<string, Readonly<Record<string, Table>>>>;

const PAGES = parse(await read("tests/docs/guarantees.yaml")) as Pages;
const CI_FILES = new Set(
  suitesOf("test", "test:slow", "test:full").flatMap(({ files }) => files),
);

/** The first cell of each table row between a heading and the next one. */
function rowsOf(page: string, heading: string): string[] {
  const sections = page.replaceAll(/^```[^]*?^```/gm, "").split(/^#+ /m);
  const section = sections.find((it) => it.startsWith(`${heading}\n`)) ?? "";
  const tables = section.match(/(^\|.*\n)+/gm) ?? [];
  return tables.flatMap((table) => table.trim().split("\n").slice(2))
    .map((row) => row.split("|")[1]!.trim());
}

async function checkCitation({ file, name, runBy = file }: Citation): Promise<string | undefined> {
  if (!CI_FILES.has(runBy)) return `CI does not run ${runBy}`;
  const text = await read(file).catch(() => "");
  if (!text.includes(`"${name}"`) && !text.includes(`\`${name}\``)) {
    return `${file} has no test "${name}"`;
  }
  if (runBy !== file && !(await read(runBy)).includes(`/${basename(file)}"`)) {
    return `${runBy} does not import ${file}`;
  }
  return undefined;
}

for (const [page, tables] of Object.entries(PAGES)) {
  for (const [heading, table] of Object.entries(tables)) {
    Deno.test(`every row of "${heading}" in ${page} has a test in CI`, async () => {
      const rows = rowsOf(await read(page), heading);
      const errors = rows.filter((row) => !table[row]?.length)
        .map((row) => `${row}: no test is listed`);
      for (const [row, citations] of Object.entries(table)) {
        if (!rows.includes(row)) errors.push(`${row}: the table has no such row`);
        for (const citation of citations ?? []) {
          const error = await checkCitation(citation);
          if (error !== undefined) errors.push(`${row}: ${error}`);
        }
      }
      assert.ok(errors.length === 0, `update tests/docs/guarantees.yaml:\n${errors.join("\n")}`);
    });
  }
}
