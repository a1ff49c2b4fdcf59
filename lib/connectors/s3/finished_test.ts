import assert from "node:assert/strict";
import type { Listed } from "./bucket.ts";
import { digestOf, type Finished, needOf, NOTHING_FINISHED, Survey } from "./finished.ts";
import { decodePosition, encodePosition } from "./position.ts";
import { S3_LIMITS } from "./limits.ts";

/** Reads what is due, and goes through a stored position. */
function poll(from: Finished, objects: readonly Listed[]) {
  const survey = new Survey(from, Infinity);
  for (const object of objects) survey.add(object);
  const { pass, missedCount } = survey.plan();
  const read = objects.filter((it) => needOf(pass, it) !== "nothing");
  for (const it of read) if (it.timeMs > pass.upToMs) pass.known.add(digestOf(it));
  assert(pass.known.size <= S3_LIMITS.knownObjects);
  const bytes = encodePosition({ scope: "", pass }, pass.known.size);
  const { upToMs, sketch, known } = decodePosition(bytes)!.pass;
  return {
    read,
    missedCount,
    bytes: bytes.length,
    finished: { upToMs, sketch, known: [...known] },
  };
}

const object = (key: string, timeMs: number): Listed => ({ key, timeMs, etag: "e", size: 1 });

Deno.test("many finished objects take a small position, and late ones are read or counted", () => {
  const objects = Array.from({ length: 10_000 }, (_, i) => object(`k${i}`, 1_000 * (i % 97)));
  const first = poll(NOTHING_FINISHED, objects);
  assert.equal(first.read.length, objects.length);
  assert(first.bytes < 20_000);
  const added = [object("long upload", 0), object("same second", 96_000), object("new", 99_000)];
  const second = poll(first.finished, [...objects, ...added]);
  assert.deepEqual([second.read, second.missedCount], [added, 0]);
  const kept = [...objects.slice(5_000), ...added];
  const third = poll(second.finished, kept);
  assert.deepEqual([third.read, third.missedCount], [[], 0]);
  const fourth = poll(third.finished, [
    ...kept,
    ...objects.slice(0, 300).map(({ key }) => object(key, 1)),
  ]);
  assert.equal(fourth.read.length + fourth.missedCount, 300);
});
