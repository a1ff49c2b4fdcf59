// A step remembers results by the layout of its records. A new step has none, and so is the reference.

import assert from "node:assert/strict";
import { seededRng } from "../base/mod.ts";
import { RecordList } from "../model/record/mod.ts";
import { call, record, testContext } from "../steps/fixtures_test.ts";
import { CsvOutput } from "../formats/csv/csv_output.ts";
import { inSlices } from "../steps/in_slices.ts";
import { findStep, openStep } from "../engine/catalog/mod.ts";

const VALUES = [
  ...["0", "-1.50", "12345678901234567890", "1E+3", "null", "true", '""', '"é\\u00e9😀"'],
  ...['"a\\"b\\\\"', '"}, \\"x\\": ["', '"=1+1"'],
];
const UNUSUAL = [
  ...[
    "null",
    "7",
    '"x"',
    "{}",
    '[{"x":1},{"x":2}]',
    '{"x":1,"x":2}',
    '{"inner.y":1,"inner":{"y":2}}',
  ],
  ...['{"\\u0078":1}', '{"x":{"y":1},"inner":[{"y":3}]}', '{"x":tru}'],
];

/** One in ten differs from the others. */
function payloadsOf(seed: number): string[] {
  const rng = seededRng(seed);
  const pick = (items: string[]) => items[Math.floor(rng.next() * items.length)];
  const [colon, comma] = seed % 2 === 0 ? [":", ","] : [": ", ", "];
  const object = (fields: object) =>
    `{${Object.entries(fields).map(([name, text]) => `"${name}"${colon}${text}`).join(comma)}}`;
  return Array.from({ length: 120 }, (_, id) => {
    const dotted = seed === 3 && { "inner.y": 5 };
    const usual = object({ x: pick(VALUES), inner: object({ y: pick(VALUES) }), ...dotted });
    return object({
      id,
      a: rng.next() < 0.1 ? pick(UNUSUAL) : usual,
      ...seed === 4 && { "a.x": 6 },
    });
  });
}

const SEEDS = [1, 2, 3, 4];
const STEPS = [
  ["set", { z: "record.json.a.x" }],
  ["set", { z: "record.json.a.inner.y", w: "record.json.a.?none.orValue(1)" }],
  ["filter", { where: "record.json.a.?x.orValue(1) == null" }],
  ["remove", { fields: ["a.x", "a.none"] }],
  ["remove", { fields: ["a.inner.y"] }],
  ["mask", { fields: ["a.x", "a.inner.y"] }],
] as const;

for (const [name, options] of STEPS) {
  Deno.test(`a learned layout changes no result of ${name} ${JSON.stringify(options)}`, async () => {
    const run = (payloads: string[]) =>
      call(
        openStep(findStep("transform", name)!, options, testContext()),
        payloads.map((it) => record(it)),
      );
    for (const payloads of SEEDS.map(payloadsOf)) {
      const alone = await Promise.all(payloads.map((it) => run([it])));
      assert.deepEqual(await run(payloads), alone.flat());
    }
  });
}

Deno.test("a learned layout changes no row of CSV", async () => {
  for (const columns of [undefined, ["a.inner.y", "id", "a.x", "none"]]) {
    const run = async (payloads: string[]) => {
      const work = new CsvOutput({ columns }).toRows(
        RecordList.of(payloads.map((it) => record(it))),
      );
      return (await inSlices(testContext(), work)).rows.toString();
    };
    for (const payloads of SEEDS.map(payloadsOf)) {
      const alone = await Promise.all(payloads.map((it) => run([it])));
      assert.equal(await run(payloads), alone.join(""));
    }
  }
});
