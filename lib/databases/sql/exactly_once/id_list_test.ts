import assert from "node:assert/strict";
import { encodeIds, rangeOf, WrittenIds } from "./id_list.ts";

const id = (number: bigint, part = "") => ({ number, part });

Deno.test("ids keep their 64 bits and their parts, in any order", () => {
  const ids = [
    id(2n ** 64n - 1n),
    id(7n, "/2"),
    id(7n, "/10>1"),
    id(2n ** 53n + 9n),
    id(0n, "#a-_"),
  ];
  const written = new WrittenIds([encodeIds(ids)]);
  assert.ok(ids.every((it) => written.has(it)));
  assert.ok(
    ![id(7n), id(7n, "/1"), id(7n, "/10"), id(2n ** 53n + 8n)].some((it) => written.has(it)),
  );
  assert.deepEqual(rangeOf(ids), { first: 0n, last: 2n ** 64n - 1n });
});

Deno.test("a written record includes its parts, but not its other branch", () => {
  const written = new WrittenIds([encodeIds([id(1n), id(2n, "/1")])]);
  const asked = [id(1n, "/3"), id(2n, "/1/4"), id(2n, "/11"), id(1n, ">1"), id(1n, ">1/1")];
  assert.deepEqual(asked.map((it) => written.has(it)), [true, true, false, false, false]);
});

Deno.test("other text is no list of ids", () => {
  for (const text of ["", "1,,2", "x", "1".repeat(30)]) {
    assert.throws(() => new WrittenIds([text]), SyntaxError);
  }
});

Deno.test("a part is known by its index in the same version, and by its content in another", () => {
  const has = (written: string, part: string) =>
    new WrittenIds([encodeIds([{ number: 7n, part: written }])]).has({ number: 7n, part });
  assert.ok(has("/1=v1.second", "/1=v1.later"));
  assert.ok(!has("/1=v1.second", "/2=v1.second"));
  assert.ok(!has("/1=v1.second", "/1=v2.first"));
  assert.ok(has("/1=v1.second", "/2=v2.second"));
  assert.ok(has("/1=v1.second", "/2=v2.second/1=v2.inner"));
  // 0.4.0 has written only indexes.
  assert.ok(has("/1", "/1=v1.first") && has("/1=v1.first", "/1") && !has("/1", "/2=v1.first"));
});
