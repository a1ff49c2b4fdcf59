import assert from "node:assert/strict";
import { dirname, fromFileUrl, join } from "@std/path";
import { checkSource } from "./layers/check.ts";
import { findCycles } from "./layers/cycles.ts";
import { updateDocument } from "./layers/document.ts";
import { parseSource } from "./layers/imports.ts";
import { LAYERS } from "./layers/table/mod.ts";
import { checkTree } from "./lint_layers.ts";
import { placeOf } from "./layers/place.ts";
import { importProblem } from "./layers/import_rules.ts";

/** The problems of a source, each with its line. */
const problems = (file: string, code: string) =>
  checkSource(parseSource(file, code), new Map()).map(({ line, problem }) => `${line}: ${problem}`);

Deno.test("a folder may import only the folders listed for it", () => {
  const upward = 'import type { Driver } from "../node/mod.ts";';
  assert.deepEqual(problems("lib/cluster/raft/a.ts", upward), [
    "1: cluster/raft may not import cluster/node",
  ]);
  assert.deepEqual(problems("lib/cluster/node/a.ts", 'import { step } from "../raft/mod.ts";'), []);
  assert.deepEqual(problems("lib/base/a.ts", 'export * from "../cluster/raft/mod.ts";'), [
    "1: base may not import cluster/raft",
  ]);
});

Deno.test("every form of import is checked", () => {
  for (
    const code of [
      'import "../../api/grpc/mod.ts";',
      'import grpc from "../../api/grpc/mod.ts";',
      'export { x } from "../../api/grpc/mod.ts";',
      'type X = import("../../api/grpc/mod.ts").X;',
      'const x = () => import("../../api/grpc/mod.ts");',
    ]
  ) {
    assert.deepEqual(problems("lib/cluster/storage/a.ts", code), [
      "1: cluster/storage may not import api/grpc",
    ], code);
  }
  assert.deepEqual(problems("lib/cluster/storage/a.ts", "import(name);"), [
    "1: import() needs a string literal",
  ]);
});

Deno.test("local paths go through one module", () => {
  const inFormats = (code: string) => problems("lib/formats/files/a.ts", code);
  assert.deepEqual(inFormats('import { join } from "../../base/paths/mod.ts";'), []);
  assert.deepEqual(inFormats('import { join } from "@std/path";'), [
    "1: formats may not import @std/path",
  ]);
  assert.deepEqual(inFormats('import { join } from "node:path/posix";'), [
    "1: use base/paths in place of node:path/posix",
  ]);
  assert.deepEqual(inFormats("await Deno.realPath(name);"), [
    "1: Deno.realPath returns backslashes on Windows; use readRealPath of base/paths",
  ]);
  assert.deepEqual(problems("lib/cluster/raft/a.ts", 'import "../../base/paths/mod.ts";'), [
    "1: cluster/raft may not import base/paths",
  ]);
});

Deno.test("other folders are imported through mod.ts or a listed entry", () => {
  assert.deepEqual(problems("lib/cluster/node/a.ts", 'import "../raft/log.ts";'), [
    "1: cluster/node may import cluster/raft/mod.ts, not cluster/raft/log.ts",
  ]);
  assert.deepEqual(problems("lib/api/grpc/a.ts", 'import "../../cluster/node/api.ts";'), []);
  assert.deepEqual(problems("lib/cluster/node/a.ts", 'import "../../base/system.ts";'), []);
  assert.deepEqual(problems("lib/cluster/raft/a.ts", 'import "../../base/system.ts";'), [
    "1: cluster/raft may import base/mod.ts, not base/system.ts",
  ]);
});

Deno.test("a folder may import only the packages listed for it", () => {
  assert.deepEqual(problems("lib/base/config/a.ts", 'import { z } from "zod";'), []);
  assert.deepEqual(problems("lib/cluster/raft/a.ts", '\nimport { z } from "zod";'), [
    "2: cluster/raft may not import zod",
  ]);
  assert.deepEqual(problems("lib/cluster/storage/a.ts", 'import "node:zlib";'), []);
  assert.deepEqual(problems("lib/cluster/state/a.ts", 'import "node:zlib";'), [
    "1: cluster/state may not import node:zlib",
  ]);
  assert.deepEqual(problems("lib/cluster/node/a.ts", 'import "npm:left-pad";'), [
    "1: cluster/node may not import npm:left-pad",
  ]);
});

Deno.test("generated types need a permission, and nothing outside lib/ may be imported", () => {
  const generated = 'import type { X } from "../../../proto/gen/registry.ts";';
  assert.deepEqual(problems("lib/api/grpc/a.ts", generated), []);
  assert.deepEqual(problems("lib/cluster/node/a.ts", generated), [
    "1: cluster/node may not import generated types",
  ]);
  for (const target of ["../../../main.ts", "../../../scripts/files.ts", "../../../tests/x.ts"]) {
    assert.match(problems("lib/api/grpc/a.ts", `import "${target}";`)[0] ?? "", /outside lib/);
  }
});

Deno.test("a pure folder has no asynchronous code and no access to the system", () => {
  const code = `
async function f() {}
const g = (p: Promise<void>) => p;
setTimeout(g, 5);
const h = Deno.env;
const i = Date.parse("2030");
for await (const x of y) x;
await z;
`;
  assert.deepEqual(problems("lib/cluster/raft/a.ts", code), [
    "2: cluster/raft is pure: no async",
    "3: cluster/raft is pure: no Promise",
    "4: cluster/raft is pure: no setTimeout",
    "5: cluster/raft is pure: no Deno",
    "6: cluster/raft is pure: no Date",
    "7: cluster/raft is pure: no for await",
    "8: cluster/raft is pure: no await",
  ]);
  assert.deepEqual(problems("lib/cluster/storage/a.ts", code), []);
});

Deno.test("a pure folder may convert a given time to a Date", () => {
  assert.deepEqual(
    problems("lib/cluster/raft/a.ts", "const d = (at: number): Date => new Date(at);"),
    [],
  );
  assert.deepEqual(problems("lib/cluster/raft/a.ts", "const d = () => new Date();"), [
    "1: new Date() is not repeatable in tests; pass a Clock or Rng",
    "1: cluster/raft is pure: no Date",
  ]);
});

Deno.test("members, comments and strings with the names of impure globals are allowed", () => {
  const code = `
// Deno.open, await, Math.random()
const code = "Date.now()";
type T = { fetch: number; console(): void };
const o = { process: 1, ["x"]: 2 };
o.process;
rng.random();
`;
  assert.deepEqual(problems("lib/cluster/raft/a.ts", code), []);
});

Deno.test("only telemetry and base/system.ts may read the real clock and randomness", () => {
  const code = "Date.now(); Math.random(); performance.now(); new Date(); crypto.randomUUID();";
  for (const file of ["lib/cluster/node/a.ts", "lib/api/grpc/a.ts", "lib/cluster/storage/a.ts"]) {
    assert.equal(problems(file, code).length, 5, file);
  }
  assert.deepEqual(problems("lib/cluster/node/a.ts", "const read = Date.now; new Date(5);"), [
    "1: Date.now is not repeatable in tests; pass a Clock or Rng",
  ]);
  for (
    const file of ["lib/base/system.ts", "lib/base/telemetry/a.ts", "lib/cluster/node/a_test.ts"]
  ) {
    assert.deepEqual(problems(file, code), [], file);
  }
});

Deno.test("a folder that is missing in the table is an error", () => {
  assert.deepEqual(problems("lib/utils/a.ts", ""), [
    "1: lib/utils is not listed in scripts/layers/table/",
  ]);
});

Deno.test("the layer table has no cycles", () => {
  const importsOf = (folders: Readonly<Record<string, { folders: readonly string[] }>>) =>
    new Map(Object.entries(folders).map(([name, { folders }]) => [name, folders]));
  assert.deepEqual(findCycles(importsOf(LAYERS)), []);
  for (const { subfolders } of Object.values(LAYERS)) {
    assert.deepEqual(findCycles(importsOf(subfolders)), []);
  }
});

Deno.test("files that import each other are reported as a cycle", () => {
  const imports = { a: ["b", "c"], b: ["c"], c: ["d"], d: ["b"], e: ["a"] };
  assert.deepEqual(findCycles(new Map(Object.entries(imports))), [["b", "c", "d", "b"]]);
});

Deno.test("the table in a README is replaced between its markers only", () => {
  const document = "before\n<!-- generated: layers -->\nold\n<!-- end -->\nafter\n";
  const updated = updateDocument(document, "cluster", new Map());
  assert.match(
    updated,
    /^before\n<!--.*-->\n\n\| Folder [^]*\| \*\*`cluster\/raft`\*\* +\|[^]*\n\n<!-- end -->\nafter\n$/,
  );
  assert.equal(updateDocument(updated, "cluster", new Map()), updated);
  assert.equal(updateDocument("no markers", "cluster", new Map()), "no markers");
});

Deno.test("the script prints file and line of each problem and exits with 1", async () => {
  const root = await Deno.makeTempDir({ prefix: "layers-" });
  try {
    const file = join(root, "lib/cluster/raft/bad.ts");
    await Deno.mkdir(dirname(file), { recursive: true });
    await Deno.writeTextFile(file, '\n\nconst now = Date.now();\nexport * from "./bad.ts";\n');
    await Deno.writeTextFile(
      join(root, "lib/cluster/README.md"),
      "<!-- generated: layers -->\n<!-- end -->",
    );
    assert.equal(checkTree(root).length, 4);
    const script = fromFileUrl(new URL("./lint_layers.ts", import.meta.url));
    const args = ["run", "--quiet", "--allow-read", "--allow-env", script, root];
    const { code, stderr } = await new Deno.Command(Deno.execPath(), { args }).output();
    assert.equal(code, 1);
    const output = new TextDecoder().decode(stderr);
    assert.match(output, /^lib\/cluster\/raft\/bad\.ts:3: /);
    assert.match(output, /^lib\/cluster\/raft\/bad\.ts:1: import cycle: /m);
    assert.match(output, /^lib\/cluster\/README\.md:1: layer table is outdated/m);
  } finally {
    await Deno.remove(root, { recursive: true });
  }
});

Deno.test("a later top folder cannot be imported, even if the table lists it", () => {
  const place = placeOf("lib/steps/a.ts");
  assert.ok(place);
  const from = { ...place, layer: { ...place.layer, folders: ["cluster/raft", "engine"] } };
  assert.equal(importProblem("../cluster/raft/mod.ts", from, undefined), undefined);
  assert.equal(importProblem("../engine/mod.ts", from, undefined), "steps may not import engine");
});

Deno.test("a component or sub-folder within another has its own rules", () => {
  assert.deepEqual(problems("lib/engine/dispatch/core/a.ts", 'import "../plan.ts";\nawait x;'), [
    "1: engine/dispatch/core may not import engine",
    "2: engine/dispatch/core is pure: no await",
  ]);
  assert.deepEqual(problems("lib/engine/dispatch/a.ts", 'import "./core/lane.ts";'), [
    "1: engine may import engine/dispatch/core/mod.ts, not engine/dispatch/core/lane.ts",
  ]);
  assert.deepEqual(problems("lib/engine/ownership/a.ts", 'import "../replication/upkeep.ts";'), [
    "1: engine/ownership may not import engine/replication",
  ]);
  assert.match(problems("lib/databases/other/a.ts", "").join(), /other is not listed/);
});
