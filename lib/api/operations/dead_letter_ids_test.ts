import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import type { DeadRecord__Output } from "../../../proto/gen/conveyor_etl/router/DeadRecord.ts";
import { formatDeadLetterIds, formatRecordId, parseDeadLetterId } from "./dead_letter_ids.ts";
import { findDeadLetters } from "./find_dead_letters.ts";

function letter(sequence: number, key: string, payload: string, stage_id = "sink") {
  const id = {
    ...{ source_id: "web/source", partition: 0, sequence_number: String(sequence) },
    idempotency_key: Buffer.from(key),
  };
  return { stage_id, record: { id, payload: Buffer.from(payload) } } as DeadRecord__Output;
}

const LETTERS = [
  ...[letter(0, "a/0", "posted 1"), letter(0, "b/0", "posted 2")],
  ...[letter(1, "", "one stage"), letter(1, "", "another stage", "other")],
  ...[letter(2, "", "output 1"), letter(2, "", "output 2")],
  ...[letter(3, "", "whole", "other"), letter(3, "0", "part")],
  letter(4, "key", "alone"),
];

async function find(text: string): Promise<string[]> {
  const page = { records: LETTERS, next: "", unreachable_nodes: [] };
  const caller = { call: () => Promise.resolve(page) } as never;
  const selection = {
    pipeline_id: "web",
    stage_id: "",
    reason: "",
    ids: [parseDeadLetterId(text)!],
  };
  const { letters, exact } = await findDeadLetters(caller, selection);
  assert.equal(exact.ids.length, Math.max(1, letters.length));
  return letters.map(({ record }) => String(record?.payload));
}

Deno.test("an id can have slashes in its source, a key and a checksum", () => {
  for (const text of ["a/b/0/7", "a/0/0#AP8", "a/0/7~0000002a", "a/0/7#AP8~ffffffff"]) {
    const { id, checksum } = parseDeadLetterId(text)!;
    assert.equal(formatRecordId(id, checksum), text);
  }
  assert.deepEqual([...parseDeadLetterId("a/0/0#AP8")!.id.idempotency_key], [0, 0xff]);
  for (const wrong of ["", "a", "a/1", "/0/7", "a/x/7", "a/0/123456789012345678901", "a/0/7~1"]) {
    assert.equal(parseDeadLetterId(wrong), undefined);
  }
});

Deno.test("each listed id names one record", async () => {
  const found = await Promise.all(formatDeadLetterIds(LETTERS).map(find));
  const inTwoStages = ["one stage", "another stage"];
  assert.deepEqual(found, [
    ...[["posted 1"], ["posted 2"], inTwoStages, inTwoStages],
    ...[["output 1"], ["output 2"], ["whole"], ["part"], ["alone"]],
  ]);
});

Deno.test("a short id works for one record, and is refused with the full ids of several", async () => {
  assert.deepEqual(await find("web/source/0/4"), ["alone"]);
  assert.deepEqual(await find("web/source/0/5"), []);
  await assert.rejects(find("web/source/0/0"), {
    code: "failed_precondition",
    message: /names several dead letters.*: web\/source\/0\/0#YS8w, web\/source\/0\/0#Yi8w$/,
  });
  await assert.rejects(find("web/source/0/2"), /0\/2~[\da-f]{8}, web\/source\/0\/2~[\da-f]{8}$/);
});

Deno.test("a dead letter without a number is not compared with each of many ids", async () => {
  const letters = Array.from({ length: 300 }, (_, i) => letter(0, `key ${i}`, "posted"));
  let readCount = 0;
  const records = letters.map(({ record, ...rest }) => ({
    ...rest,
    get record() {
      readCount++;
      return record;
    },
  }));
  const page = { records, next: "", unreachable_nodes: [] };
  const ids = formatDeadLetterIds(letters).map((text) => parseDeadLetterId(text)!);
  const found = await findDeadLetters(
    { call: () => Promise.resolve(page) } as never,
    { pipeline_id: "web", stage_id: "", reason: "", ids },
  );
  assert.equal(found.letters.length, letters.length);
  assert.ok(readCount <= 10 * letters.length, `${readCount} reads`);
});
