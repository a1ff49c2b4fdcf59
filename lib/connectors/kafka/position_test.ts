import assert from "node:assert/strict";
import { decodePosition, encodePosition, withoutNext } from "./position.ts";

Deno.test("a position is read back, also version 1, which is the name of the topic", () => {
  const position = { topic: "orders", topicId: "a-1", lostCount: 3 };
  assert.deepEqual(decodePosition(encodePosition(position)), position);
  assert.deepEqual(decodePosition(new TextEncoder().encode("orders")), {
    topic: "orders",
    lostCount: 0,
  });
});

Deno.test("a rewind forgets the offset that was to be read next", () => {
  const position = { topic: "orders", lostCount: 2 };
  assert.deepEqual(
    withoutNext(encodePosition({ ...position, next: "9" })),
    encodePosition(position),
  );
});
