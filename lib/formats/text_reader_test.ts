import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { crc32 } from "node:zlib";
import { seededRng } from "../base/mod.ts";
import { JsonObject, toSourceBatch } from "../model/record/mod.ts";
import { fileOf, type Mark } from "./input.ts";
import { openReader } from "./record_reader.ts";

Deno.test("the fields that a reader has found are those of each line, whatever lies between", async () => {
  for (const name of ["name", "größe"]) {
    const odd = ['{"id":1,"other":2}', '{"id":1,"x":}', `{"id": 1, "${name}": "a"}`, "[1]"];
    const lines = Array.from(
      { length: 8_000 },
      (_, id) => id % 97 === 96 ? odd[id % odd.length]! : JSON.stringify({ id, [name]: `é${id}` }),
    );
    const file = fileOf(Buffer.from(`${lines.join("\n")}\n`));
    const reader = await openReader(file, { name: "a.jsonl", skipRows: 0, readBytes: 500 });
    const origin = { name: "a", base: 0n, detected: "", positionAt: () => new Uint8Array() };
    let [count, foundCount] = [0, 0];
    for (let records; (records = await reader.read("final")).length > 0;) {
      const batch = toSourceBatch(records.toSourceRecords(origin));
      for (let i = 0; i < batch.length; i++, count++) {
        const [line, object] = [lines[count]!, JsonObject.parse(batch.utf8At(i)!)];
        assert.deepEqual([batch.textAt(i), batch.parts.failed.has(i)], [line, line === odd[1]]);
        if (object === undefined) continue;
        foundCount++;
        const scanned = JsonObject.parse(line)!;
        assert.deepEqual([object.names, object.get(name)], [scanned.names, scanned.get(name)]);
      }
    }
    assert.deepEqual([count, foundCount > 7_900], [lines.length, true]);
  }
});

Deno.test("text, bytes and position of a line are right between any endings, characters and errors", async () => {
  const rng = seededRng(1);
  const pick = <T>(items: T[]) => items[Math.floor(rng.next() * items.length)]!;
  for (const words of [["a"], ["a", "é"], ["€", "😀", "\ufeff", "\u2028", "\ufffd"]]) {
    const odd = [Buffer.from(`{"${words.at(-1)}":}`), Buffer.from('{"a":"\xff"}', "latin1")];
    const lines = Array.from(
      { length: 3_000 },
      (_, id) =>
        id > 0 && rng.next() < 0.04
          ? pick(odd)
          : Buffer.from(JSON.stringify({ id, a: pick(words) })),
    );
    const endings = ["\n", "\n", "\r\n", "\r", "\n \n"].map((it) => Buffer.from(it));
    const bytes = Buffer.concat(lines.flatMap((line) => [line, pick(endings)]));
    const reader = await openReader(fileOf(bytes), {
      name: "a.jsonl",
      skipRows: 0,
      readBytes: 333,
    });
    const positionAt = ({ offset, checksum }: Mark) => Buffer.from(`${offset} ${checksum}`);
    let count = 0;
    for (let records; (records = await reader.read("final")).length > 0;) {
      const batch = toSourceBatch(
        records.toSourceRecords({ name: "a", base: 0n, detected: "", positionAt }),
      );
      for (let i = 0; i < batch.length; i++) {
        const [line, { payload, sequence, position, error }] = [lines[count++]!, batch.at(i)!];
        assert.deepEqual([Buffer.from(payload), error !== undefined], [line, odd.includes(line)]);
        assert.equal(`${position}`, `${sequence} ${crc32(bytes.subarray(0, Number(sequence)))}`);
        if (error !== undefined) continue;
        assert.equal(batch.textAt(i), `${line}`);
        for (const text of batch.linesOf(i, i + 1) ?? []) assert.equal(`${text}`, `${line}\n`);
      }
    }
    assert.equal(count, lines.length);
  }
});
