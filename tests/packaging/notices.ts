import assert from "node:assert/strict";
import type { CommandResult } from "../support/nodes.ts";

/** Checks the result of the command `licenses`: the runtime, and packages of the program, the page and its editor. */
export function assertNotices({ code, stdout, stderr }: CommandResult): void {
  assert.deepEqual([code, stderr], [0, ""]);
  for (const name of ["Deno", "deno-std", "pg", "preact", "@dagrejs/dagre", "@codemirror/view"]) {
    assert.match(stdout, new RegExp(`^${name} \\d+\\.\\d+\\.\\d+ \\(MIT\\)$`, "m"));
  }
}
