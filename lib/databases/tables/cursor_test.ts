import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { STEP_LIMITS } from "../../base/mod.ts";
import { decodePosition, type Origin, positionEncoder } from "./cursor.ts";

const ORIGIN: Origin = { name: "db.public.t", oid: "7", files: ["8", null] };

Deno.test("a position has the cursor, the names of its columns and its origin", () => {
  const columns = ["updated_at", 'i"d', "2024"];
  const cursor = ["2026-12-17", "7", "8"];
  const position = positionEncoder(columns, ORIGIN)(cursor)!;
  assert.deepEqual(decodePosition(position, columns, []), { cursor, origin: ORIGIN });
  assert.throws(() => decodePosition(position, ["id"], []), /the cursor columns have changed from/);
});

Deno.test("a release that knows no origin reads the same cursor", () => {
  const position = positionEncoder(["u", "id"], ORIGIN)(["x", "7"])!;
  const entries = Object.entries(JSON.parse(Buffer.from(position).toString()));
  assert.deepEqual(entries, [["u", "x"], ["id", "7"]]);
});

Deno.test("positions of earlier releases stay valid", () => {
  const decode = (text: string, columns: string[], included: string[] = []) =>
    decodePosition(Buffer.from(text), columns, included);
  assert.deepEqual(decode('{"2024":"1","u":"x"}', ["u", "2024"]), {
    cursor: ["x", "1"],
    origin: undefined,
  });
  assert.deepEqual(decode('{"id":"4","note":null}', ["id"], ["note"]).cursor, ["4"]);
  assert.deepEqual(decode('{"u":"x","n":null,"id":"4"}', ["u", "n", "id"]).cursor, ["x"]);
});

Deno.test("the origin does not count towards the limit", () => {
  const encode = positionEncoder(["a"], ORIGIN);
  const { positionBytes } = STEP_LIMITS;
  const longest = "x".repeat(positionBytes - '{"a":""}'.length);
  assert.equal(encode([longest])?.length, positionBytes);
  assert.equal(encode([`${longest}x`]), undefined);
});
