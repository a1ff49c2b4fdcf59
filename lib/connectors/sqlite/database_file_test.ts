import assert from "node:assert/strict";
import { withTempDir } from "../../../tests/support/nodes.ts";
import { DatabaseFile } from "./database_file.ts";

Deno.test("a commit waits for the drive, also on macOS", () =>
  withTempDir(async (dir) => {
    const file = await DatabaseFile.open(`${dir}/a.db`, `${dir}/a.db`);
    const readPragma = (name: string): Promise<unknown> =>
      file.read((database) => database.prepare(`pragma ${name}`).get()?.[name]);
    try {
      assert.deepEqual([await readPragma("synchronous"), await readPragma("fullfsync")], [2, 1]);
    } finally {
      file.close();
    }
  }));
