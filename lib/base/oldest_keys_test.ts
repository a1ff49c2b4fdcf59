import assert from "node:assert/strict";
import * as fc from "fast-check";
import { OldestKeys } from "./oldest_keys.ts";

Deno.test("take returns the oldest key while others are added and deleted", async () => {
  const command = fc.oneof(
    fc.record({ type: fc.constant("add" as const), key: fc.nat(20) }),
    fc.record({ type: fc.constant("delete" as const), key: fc.nat(20) }),
    fc.record({ type: fc.constant("take" as const), key: fc.constant(0) }),
  );
  await fc.assert(fc.property(fc.array(command, { maxLength: 200 }), (commands) => {
    const keys = new Set<number>();
    const oldest = new OldestKeys(keys);
    for (const { type, key } of commands) {
      if (type === "add") keys.add(key);
      else if (type === "delete") {
        keys.delete(key);
        oldest.onDelete();
      } else {
        const expected = [...keys][0];
        const taken = oldest.take();
        assert.equal(taken, expected);
        if (taken !== undefined) keys.delete(taken);
      }
    }
  }));
});

Deno.test("deleted keys are not visited again", () => {
  let iterators = 0;
  const keys = new Map<number, string>();
  const counted = {
    keys: () => {
      iterators++;
      return keys.keys();
    },
  };
  const oldest = new OldestKeys(counted);
  for (let i = 0; i < 1_000; i++) {
    keys.set(i, "");
    if (keys.size > 10) keys.delete(oldest.take() ?? -1);
  }
  assert.deepEqual([...keys.keys()], Array.from({ length: 10 }, (_, i) => 990 + i));
  assert.equal(iterators, 1);
});
