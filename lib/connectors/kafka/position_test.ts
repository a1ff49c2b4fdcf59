import assert from "node:assert/strict";
import { decodePosition, encodePosition, withoutNext } from "./position.ts";

Deno.test("a position is the name of the topic until all nodes can read more", () => {
  const position = { topic: "orders", topicId: "a-1", lostCount: 3 };
  assert.deepEqual(decodePosition(encodePosition(position, 2)), position);
  assert.equal(new TextDecoder().decode(encodePosition(position, 1)), "orders");
  assert.deepEqual(decodePosition(encodePosition(position, 1)), { topic: "orders", lostCount: 0 });
});

Deno.test("a rewind forgets the offset that was to be read next", () => {
  const position = { topic: "orders", lostCount: 2 };
  assert.deepEqual(
    withoutNext(encodePosition({ ...position, next: "9" })),
    encodePosition(position),
  );
});
