import assert from "node:assert/strict";
import { testContext } from "../../steps/fixtures_test.ts";
import { decodeOrigin } from "./file_position.ts";
import { UnreadInput } from "./unread_input.ts";

Deno.test("the origin of an empty log is stored only once all nodes know it", () => {
  const origin = { inode: 7, modifiedMs: 1_000 };
  for (const [version, expected] of [[5, []], [6, [origin]]] as const) {
    const marks: Uint8Array[] = [];
    const unread = new UnreadInput(0, undefined, testContext({ featureVersion: () => version }), {
      usedUpTo: 0n,
      rebase: () => {},
      committed: () => ({ offset: 0n, position: undefined }),
      mark: (position) => void marks.push(position),
    });
    unread.onEmpty(origin);
    assert.deepEqual(marks.map(decodeOrigin), expected);
  }
});
