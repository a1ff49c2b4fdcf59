import assert from "node:assert/strict";
import { fromFileUrl } from "@std/path";
import {
  DEFAULT_CONFIG_FILE,
  resolveConfig,
  SETTINGS,
  variableOf,
} from "../../lib/base/config/mod.ts";
import { markdownTable, replaceSection } from "./markdown.ts";
import { configFile, PAGE, updatePage } from "./settings.ts";

function read(path: string): string {
  return Deno.readTextFileSync(fromFileUrl(new URL(`../../${path}`, import.meta.url)));
}

const OUTDATED = "outdated; run `deno task fix`";

Deno.test(`${PAGE} has all settings and flags`, () => {
  const page = read(PAGE);
  assert.match(page, /<!-- generated: settings -->/);
  assert.ok(updatePage(page) === page, `${PAGE} is ${OUTDATED}`);
});

Deno.test(`every variable follows the rule in ${PAGE}`, () => {
  for (const setting of SETTINGS) {
    assert.equal(variableOf(setting), `CONVEYOR_${setting.path.replace(".", "__").toUpperCase()}`);
  }
});

Deno.test(`${DEFAULT_CONFIG_FILE} has all settings with their defaults`, () => {
  assert.ok(read(DEFAULT_CONFIG_FILE) === configFile(), `${DEFAULT_CONFIG_FILE} is ${OUTDATED}`);
  const resolve = (file: string | undefined) =>
    resolveConfig({ args: ["--node-id", "1"], env: {}, readFile: () => file });
  assert.deepEqual(resolve(configFile()), resolve(undefined));
});

Deno.test("a generated section is replaced between its markers", () => {
  const document = "a\n<!-- generated: x -->\nold\n<!-- end -->\nb\n";
  const updated = "a\n<!-- generated: x -->\n\nnew\n\n<!-- end -->\nb\n";
  assert.equal(replaceSection(document, "x", "new"), updated);
  assert.equal(replaceSection(document, "y", "new"), document);
});

Deno.test("table columns are aligned, and pipes are escaped", () => {
  assert.equal(
    markdownTable(["Name", "N"], [["a|b", "1"]]),
    "| Name | N   |\n| ---- | --- |\n| a\\|b | 1   |",
  );
});
