import assert from "node:assert/strict";
import type { Listed } from "./bucket.ts";
import { CELLS, digestOf, type Finished, needOf, NOTHING_FINISHED, Survey } from "./finished.ts";
import type { ListedDigests } from "./listed_digests.ts";
import { decodePosition, encodePosition } from "./position.ts";
import { S3_LIMITS } from "./limits.ts";

/** Reads what is due, and goes through a stored position. `match` is the start of the wanted keys. */
function poll(
  from: Finished,
  objects: readonly Listed[],
  match = "",
  before: ListedDigests | undefined = undefined,
) {
  const survey = new Survey(from, Infinity, match, before);
  const isWanted = ({ key }: Listed): boolean => key.startsWith(match);
  for (const object of objects) {
    const wasWanted = object.key.startsWith(from.match ?? match);
    if (isWanted(object)) survey.add(object, wasWanted);
    else survey.addUnwanted(object, wasWanted);
  }
  const { pass, missedCount } = survey.plan();
  const read = objects.filter((it) => isWanted(it) && needOf(pass, it) !== "nothing");
  for (const it of read) if (it.timeMs > pass.upToMs) pass.known.add(digestOf(it));
  assert(pass.known.size <= S3_LIMITS.knownObjects);
  const bytes = encodePosition({ scope: "", pass }, pass.known.size);
  const stored = decodePosition(bytes)!.pass;
  return {
    read,
    missedCount,
    listed: survey.listed,
    bytes: bytes.length,
    finished: { ...stored, known: [...stored.known] },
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

Deno.test("objects that an edit of match has excluded stay finished, and no others", () => {
  const many = (key: string, count: number, fromMs: number): Listed[] =>
    Array.from({ length: count }, (_, i) => object(`${key}${i}`, fromMs + i));
  const objects = [...many("a", 3_000, 0), ...many("b", 3_000, 0)];
  const first = poll(NOTHING_FINISHED, objects);
  // These make the known objects old.
  objects.push(...many("a-new", 3_000, 10_000));
  const narrowed = poll(first.finished, objects, "a");
  assert.deepEqual([narrowed.read.length, narrowed.missedCount], [3_000, 0]);
  const later = poll(narrowed.finished, objects, "a").finished;
  const undone = poll(later, objects);
  assert.deepEqual([undone.read, undone.missedCount], [[], 0]);
  assert.equal(undone.finished.excluded, undefined);
  const others = poll(later, [...objects, ...many("c", 300, 0)], "c");
  assert.equal(others.read.length + others.missedCount, 300);
  const meanwhile = object("b-new", 9_000);
  const withNew = poll(later, [...objects, meanwhile]);
  assert(withNew.read.includes(meanwhile) || withNew.missedCount > 0);
});

Deno.test("a late object is found although old ones are removed", () => {
  const objects = Array.from({ length: 6_000 }, (_, i) => object(`k${i}`, i));
  const { finished, listed } = poll(NOTHING_FINISHED, objects);
  const late = object("long upload", 0);
  const running = poll(finished, [...objects.slice(3_000), late], "", listed);
  assert.deepEqual([running.read, running.missedCount], [[late], 0]);
  const twin = objects.find((it) => digestOf(it) % CELLS === digestOf(late) % CELLS);
  const restarted = poll(finished, [...objects.filter((it) => it !== twin), late]);
  assert.equal(restarted.missedCount, 1);
});
