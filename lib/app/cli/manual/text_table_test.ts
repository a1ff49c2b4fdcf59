import assert from "node:assert/strict";
import { layOutTable } from "./text_table.ts";

const HEAD = ["Option", "Default", "Meaning"];
const ROWS = [["path", "", "Path of the file, or a pattern of paths"], [
  "follow",
  "false",
  "A log",
]];

Deno.test("cells are wrapped within their columns", () => {
  assert.deepEqual(layOutTable(HEAD, ROWS, 40), [
    "Option  Default  Meaning",
    "------  -------  -----------------------",
    "path             Path of the file, or a",
    "                 pattern of paths",
    "",
    "follow  false    A log",
  ]);
});

Deno.test("rows become lists if the columns do not fit", () => {
  assert.deepEqual(layOutTable(HEAD, ROWS, 33), [
    "Option: path",
    "  Meaning: Path of the file, or",
    "    a pattern of paths",
    "",
    "Option: follow",
    "  Default: false",
    "  Meaning: A log",
  ]);
});
