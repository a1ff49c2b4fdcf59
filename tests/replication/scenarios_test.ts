// Runs the scenarios of copies. `UPDATE_SCENARIOS=1` updates their expected output.

import assert from "node:assert/strict";
import { fromFileUrl, join } from "@std/path";
import { filesBelow } from "../../scripts/files.ts";
import { rewrite } from "./runner.ts";

const FOLDER = fromFileUrl(new URL(".", import.meta.url));
const UPDATE = Deno.env.get("UPDATE_SCENARIOS") === "1";
const HINT = "unexpected output; if it is correct, run again with UPDATE_SCENARIOS=1";

const files = filesBelow(FOLDER).filter((file) => file.endsWith(".txt"));

for (const file of files) {
  Deno.test(`scenario ${file}`, () => {
    const path = join(FOLDER, file);
    const expected = Deno.readTextFileSync(path);
    const actual = rewrite(expected);
    if (UPDATE) Deno.writeTextFileSync(path, actual);
    else assert.equal(actual, expected, HINT);
  });
}

Deno.test("scenario files are found", () => assert.ok(files.length > 10));
