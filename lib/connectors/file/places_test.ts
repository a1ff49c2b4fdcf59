import assert from "node:assert/strict";
import { withFolder } from "../../steps/fixtures_test.ts";
import { readFiles } from "./fixtures_test.ts";
import { FILE_PLACES } from "./places.ts";

Deno.test("the files of a folder that are not read are named, except lock files and markers", () =>
  withFolder(async (folder) => {
    for (const name of ["jan.xls", "feb.xlsx", "~$feb.xlsx", ".~lock.feb.xlsx#", "_SUCCESS"]) {
      await Deno.writeTextFile(`${folder}/${name}`, "");
    }
    const origin = await FILE_PLACES.origin({ text: folder, written: folder, env: {} });
    assert.ok(origin?.kind === "files");
    assert.match(origin.warning ?? "", /^only \*\.xlsx of the folder is read, not jan\.xls;/);
  }));

Deno.test("a pattern skips the lock file of a workbook", async () => {
  const { rows, error } = await readFiles({ "a.csv": "n\n1\n", "~$a.xlsx": "\x05Alice" });
  assert.deepEqual([rows, error], [['{"n":1}'], ""]);
});
