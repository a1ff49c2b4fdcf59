import assert from "node:assert/strict";
import { MIB } from "../../base/mod.ts";
import { choosePrefetch, FIRST_PREFETCH } from "./prefetch.ts";

const SMALL = { messageBytes: 100, isSingleActive: false };

Deno.test("the prefetch follows the room, and is never 0, which means no limit", () => {
  assert.equal(choosePrefetch(16, { ...SMALL, room: 2_000 }), 1_000);
  assert.equal(choosePrefetch(1_000, { ...SMALL, room: 1_000 }), 1_000);
  assert.equal(choosePrefetch(1_000, { ...SMALL, room: 100 }), 50);
  assert.equal(choosePrefetch(50, { ...SMALL, room: 0 }), 1);
});

Deno.test("only large messages take a single active consumer below the first prefetch", () => {
  const full = { ...SMALL, room: 0, isSingleActive: true };
  assert.equal(choosePrefetch(1_000, full), FIRST_PREFETCH);
  assert.equal(choosePrefetch(FIRST_PREFETCH, { ...full, messageBytes: MIB }), 2);
  assert.equal(choosePrefetch(FIRST_PREFETCH, { ...full, messageBytes: 9 * MIB }), 1);
});
