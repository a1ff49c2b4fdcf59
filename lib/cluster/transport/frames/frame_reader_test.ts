import assert from "node:assert/strict";
import * as fc from "fast-check";
import { concatBytes } from "../../../base/mod.ts";
import { fillHeader, type FrameError, FrameReader, HEADER_BYTES } from "./frame_reader.ts";

const MAX = 1_000;

function frameOf(body: Uint8Array): Uint8Array {
  return fillHeader(concatBytes([new Uint8Array(HEADER_BYTES), body]));
}

/** Reads a stream that arrives in these chunks. */
function read(
  chunks: Iterable<Uint8Array>,
  max = MAX,
): { bodies: Uint8Array[]; fault?: FrameError } {
  const bodies: Uint8Array[] = [];
  const reader = new FrameReader(max, (body) => {
    bodies.push(body.slice());
    return true;
  });
  for (const chunk of chunks) {
    const fault = reader.push(chunk);
    if (fault !== undefined) return { bodies, fault };
  }
  return { bodies };
}

/** Splits `bytes` at these positions. */
function cut(bytes: Uint8Array, places: readonly number[]): Uint8Array[] {
  const ends = [...places.map((place) => place % (bytes.length + 1)), bytes.length].sort((a, b) =>
    a - b
  );
  return ends.map((end, i) => bytes.slice(ends[i - 1] ?? 0, end));
}

const bodyOf = (maxLength: number) => fc.uint8Array({ maxLength });
const places = fc.array(fc.nat(), { maxLength: 20 });

Deno.test("frames are read regardless of how the stream is split", async () => {
  await fc.assert(fc.property(fc.array(bodyOf(MAX), { maxLength: 8 }), places, (bodies, at) => {
    const stream = concatBytes(bodies.map(frameOf));
    assert.deepEqual(read(cut(stream, at)), { bodies });
  }));
});

Deno.test("frames are read from a stream that arrives byte by byte", () => {
  const bodies = [new Uint8Array(0), new Uint8Array(300).fill(7), Uint8Array.of(1)];
  const stream = concatBytes(bodies.map(frameOf));
  assert.deepEqual(read(cut(stream, Array.from(stream.keys()))), { bodies });
});

Deno.test("a frame above the size limit is rejected after its header", () => {
  const largest = new Uint8Array(MAX).fill(1);
  assert.deepEqual(read([frameOf(largest)]), { bodies: [largest] });
  const header = frameOf(new Uint8Array(MAX + 1)).subarray(0, HEADER_BYTES);
  assert.deepEqual(read([header]), { bodies: [], fault: "oversized" });
  assert.deepEqual(read(cut(header, [3, 5])), { bodies: [], fault: "oversized" });
});

Deno.test("a new size limit applies from the next frame on", () => {
  const bodies: number[] = [];
  const reader = new FrameReader(10, (body) => {
    bodies.push(body.length);
    reader.setMaxBytes(20);
    return true;
  });
  const stream = concatBytes([10, 20, 21].map((size) => frameOf(new Uint8Array(size))));
  assert.equal(reader.push(stream), "oversized");
  assert.deepEqual(bodies, [10, 20]);
});

Deno.test("reading stops when the callback returns false", () => {
  let taken = 0;
  const reader = new FrameReader(MAX, () => ++taken < 2);
  const frame = frameOf(Uint8Array.of(1, 2, 3));
  assert.equal(reader.push(concatBytes([frame, frame, frame])), undefined);
  assert.equal(taken, 2);
});

Deno.test("a damaged frame and everything after it is rejected", async () => {
  const input = fc.tuple(
    fc.array(bodyOf(60), { minLength: 1, maxLength: 4 }),
    fc.nat(),
    places,
  );
  await fc.assert(fc.property(input, ([bodies, bit, at]) => {
    const stream = concatBytes(bodies.map(frameOf));
    const flipped = bit % (stream.length * 8);
    stream[flipped >> 3]! ^= 1 << (flipped & 7);
    let end = 0;
    const intact = bodies.filter((body) => (end += HEADER_BYTES + body.length) * 8 <= flipped);
    assert.deepEqual(read(cut(stream, at)).bodies, intact);
  }));
});

Deno.test("random bytes are not accepted as frames", async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ minLength: 12, maxLength: 400 }), places, (garbage, at) => {
      // Eight zero bytes are a valid empty frame.
      fc.pre(garbage.subarray(0, 8).some((byte) => byte !== 0));
      assert.deepEqual(read(cut(garbage, at)).bodies, []);
    }),
  );
});

Deno.test("memory is allocated for received bytes, not for announced ones", () => {
  const promise = frameOf(new Uint8Array(64)).slice(0, HEADER_BYTES);
  new DataView(promise.buffer).setUint32(0, 1_000_000_000);
  const readers = Array.from({ length: 500 }, () => new FrameReader(2 ** 31, () => true));
  const before = Deno.memoryUsage().external + Deno.memoryUsage().heapUsed;
  for (const reader of readers) {
    assert.equal(reader.push(promise), undefined);
    assert.equal(reader.push(new Uint8Array(10)), undefined);
  }
  const grown = Deno.memoryUsage().external + Deno.memoryUsage().heapUsed - before;
  assert.ok(grown < 10_000_000, `500 readers use ${grown} bytes`);
});
