import assert from "node:assert/strict";
import manifest from "../../deno.json" with { type: "json" };

const README = new URL("../../lib/base/runtime/README.md", import.meta.url);

Deno.test("a library whose internals are used has an exact version", async () => {
  const sections = (await Deno.readTextFile(README)).split("\n## ");
  const section = sections.find((it) => it.startsWith("Internals of libraries")) ?? "";
  const names = Array.from(section.matchAll(/^\| `([^`]+)`/gm), ([, name = ""]) => name);
  assert.ok(names.length > 0, "the table is missing");
  const imports: Readonly<Record<string, string>> = manifest.imports;
  for (const name of names) assert.match(imports[name] ?? "", /@\d+\.\d+\.\d+$/, name);
});
