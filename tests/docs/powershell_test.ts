// The examples that a newcomer meets first can be pasted into PowerShell, or name their shell.

import assert from "node:assert/strict";
import { read } from "./commands.ts";
import { findObstacle, findPosixCommands } from "./powershell.ts";

/** The installation page is exempt, since it has separate commands for each system. */
const FIRST_GUIDES: readonly string[] = ["copy", "jobs", "pipelines", "control-plane", "concepts"]
  .map((name) => `docs/${name}.md`);

Deno.test("README and the first guides work in PowerShell, or ask for a POSIX shell", async () => {
  const found: string[] = [];
  for (const page of ["README.md", ...FIRST_GUIDES]) {
    found.push(...findPosixCommands(await read(page)).map((text) => `${page}:${text}`));
  }
  assert.deepEqual(found, []);
});

Deno.test("the first commands of README and the first job need no POSIX shell", async () => {
  const [introduction = ""] = (await read("README.md")).split(/^## /m);
  assert.doesNotMatch(introduction, /POSIX shell/);
  assert.doesNotMatch(await read("docs/copy.md"), /POSIX shell/);
});

Deno.test("what only a POSIX shell understands is found", () => {
  const tails = [
    "'*.csv'",
    "a \\",
    "a &",
    "a >> b",
    "$A",
    '"$A"',
    "a,b",
    "@a.json",
    '"{\\"a\\":1}"',
  ];
  for (const tail of tails) assert.ok(findObstacle(`npx x ${tail}`), tail);
  assert.ok(findObstacle("A=1 npx x"));
  assert.ok(findObstacle("sed -i s/a/b/ c"));
  assert.equal(findObstacle('npx x "a, b" app@db "$(npm pack --silent)"'), undefined);
});

Deno.test("a note covers the rest of its section, and in the introduction the whole page", () => {
  const block = "```console\n$ npx x &\n```\n";
  const page = `# A\n## B\nIn a POSIX shell:\n${block}## C\n${block}`;
  assert.deepEqual(findPosixCommands(page), ["9: & or &&"]);
  assert.deepEqual(findPosixCommands(`Use a POSIX shell.\n${page}`), []);
});
