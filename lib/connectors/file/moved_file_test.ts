import assert from "node:assert/strict";
import { findCandidates } from "./moved_file.ts";

Deno.test("a compressed log comes before an unrelated file that has got its inode", () => {
  const file = (path: string, inode: number) => ({
    path,
    inode,
    size: 1,
    modifiedMs: 5,
    changedMs: 5,
  });
  const firstBeside = (name: string) =>
    findCandidates("a.log", [file(name, 1), file("a.log.2.gz", 2)], file("a.log", 1))[0]?.path;
  assert.equal(firstBeside("b.log"), "a.log.2.gz");
  assert.equal(firstBeside("a.log.1"), "a.log.1");
});
