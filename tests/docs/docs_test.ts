// Every link leads somewhere, and the commands of README do what it says.

import assert from "node:assert/strict";
import { dirname, join } from "@std/path";
import { filesBelow } from "../../scripts/files.ts";
import { ROOT } from "../../scripts/program.ts";
import { PAGES, read, testCommands } from "./commands.ts";
import { anchorsOf, linksOf } from "./page.ts";

const ARCHITECTURE_WORDS = 1_200;

const READMES: readonly string[] = ["lib", "tests"]
  .flatMap((folder) => filesBelow(join(ROOT, folder), ROOT))
  .filter((file) => file.endsWith("/README.md"));

Deno.test("links between pages lead to files and headings that exist", async () => {
  const broken: string[] = [];
  for (const page of [...PAGES, ...READMES]) {
    for (const { target, line } of linksOf(await read(page))) {
      const [file = "", anchor] = target.split("#");
      const path = file === "" ? page : join(dirname(page), file);
      const text = await read(path).catch(() => undefined);
      const isFound = text !== undefined && (anchor === undefined || anchorsOf(text).has(anchor));
      if (!isFound) broken.push(`${page}:${line}: ${target}`);
    }
  }
  assert.deepEqual(broken, []);
});

Deno.test("the pages on copies and jobs come first, and need no terms of a cluster", async () => {
  const [, start = ""] = (await read("docs/README.md")).split(/^## /m);
  const pages = linksOf(start).map(({ target }) => `docs/${target.replace(/#.*/, "")}`);
  assert.ok(pages.includes("docs/copy.md") && pages.includes("docs/jobs.md"));
  for (const page of pages) assert.doesNotMatch(await read(page), /raft|voter|leader/i, page);
});

Deno.test("ARCHITECTURE.md stays within its word limit", async () => {
  const words = (await read("ARCHITECTURE.md")).trim().split(/\s+/).length;
  assert.ok(
    words <= ARCHITECTURE_WORDS,
    `it has ${words} words; the limit is ${ARCHITECTURE_WORDS}; move details to a README in lib/`,
  );
});

Deno.test("the paths in ARCHITECTURE.md and in the READMEs of lib/ exist", async () => {
  const missing: string[] = [];
  for (const page of ["ARCHITECTURE.md", ...READMES.filter((it) => it.startsWith("lib/"))]) {
    for (const [, path = ""] of (await read(page)).matchAll(/`(lib\/[\w/.]+|[\w/]+\.ts)`/g)) {
      // Every component has one.
      if (path === "mod.ts") continue;
      await Promise.any([read(path), read(join(dirname(page), path))])
        .catch(() => missing.push(`${page}: ${path}`));
    }
  }
  assert.deepEqual(missing, []);
});

Deno.test("README starts its cluster and registers with the commands that the guide runs", async () => {
  const commands =
    (await read("README.md")).match(/^conveyor-etl-router (--node-id[^&]*|call .*)/gm) ?? [];
  const guide = await read("docs/control-plane.md");
  assert.equal(commands.length, 4);
  for (const command of commands) assert.ok(guide.includes(command), command);
});

await testCommands("README.md");
