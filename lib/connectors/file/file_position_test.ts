import assert from "node:assert/strict";
import {
  encodeFilePosition,
  type FilePosition,
  isReadToEnd,
  markReadToEnd,
} from "./file_position.ts";

Deno.test("only the mark of its end says that a file is finished, since a short row can follow a record", () => {
  const file = { inode: 1, size: 7, modifiedMs: 2, changedMs: 3 };
  const beforeLastRow: FilePosition = {
    base: 0n,
    mark: { offset: 5, lineBreaks: 2, checksum: 9 },
    file,
    isSettled: true,
    openBytes: 0,
    detected: "",
    failedOptions: 0,
  };
  const ofRecord = encodeFilePosition(beforeLastRow);
  assert.equal(isReadToEnd(ofRecord, file, 0), false);
  const ended = markReadToEnd(ofRecord, beforeLastRow)!;
  assert.equal(isReadToEnd(ended, file, 0), true);
  assert.equal(isReadToEnd(ended, { ...file, size: 9 }, 0), false);
});
