// The bundler inlines a variable that is read only once, even that of a `using`. Its value is then never disposed.

import assert from "node:assert/strict";
import { join, resolve } from "@std/path";
import { filesBelow } from "../../scripts/files.ts";
import { ROOT } from "../../scripts/program.ts";
import { buildProgram } from "../../scripts/test/programs.ts";

function countMatches(folder: string, isCode: (file: string) => boolean, pattern: RegExp): number {
  return filesBelow(folder).filter(isCode)
    .flatMap((file) => Deno.readTextFileSync(join(folder, file)).match(pattern) ?? [])
    .length;
}

Deno.test("the bundle keeps every using declaration", async () => {
  const bundle = Deno.env.get("NODE_BUNDLE") ?? (await buildProgram("bundle"))["NODE_BUNDLE"] ?? "";
  const isSource = (file: string) => file.endsWith(".ts") && !file.endsWith("_test.ts");
  const isChunk = (file: string) => file.endsWith(".js");
  assert.equal(
    countMatches(resolve(ROOT, bundle), isChunk, /\busing [\w$]+=/g),
    countMatches(join(ROOT, "lib"), isSource, /^ *(await )?using \w+/gm),
    "a using is lost; if its variable is read only once, close it in a finally block",
  );
});
