import assert from "node:assert/strict";
import { crc32 } from "node:zlib";
import { DELIVERY_LIMITS } from "../../base/mod.ts";
import { patchValue } from "../../../tests/simulation/mutants/mutant.ts";
import type { RecordId } from "../../model/record/mod.ts";
import { STATUS } from "../buffer/mod.ts";
import { encodeRecord, sequences, TestNode, type TestRecord } from "../fixtures_test.ts";
import type { DeadLetterChange, DeadLetterRange } from "./dead_letter_manager.ts";
import { RecordSelection, type SelectedRecord } from "./record_selection.ts";

Deno.test("dead letters are not replayed into the files of another node than the pipeline's", async () => {
  const node = await TestNode.start(["src", "sink"]);
  await node.push(sequences(1, 2));
  await node.finish(node.take()!, STATUS.dead);
  const moveTo = (nodeId: number) => {
    const { spec } = node.plane.state.pipelines.get("p")!;
    const file = { builtin: "file", config: new Map([["path", "out.jsonl"]]) };
    const stages = spec.stages.map((it) => it.id === "sink" ? { ...it, ...file } : it);
    const moved = { ...spec, stages, nodeId };
    return node.plane.propose({ type: "update_pipeline", spec: moved, expectedVersion: 0n });
  };
  const replay = () =>
    node.router.deadLetters.replay(
      { pipelineId: "p", stageId: "" },
      new RecordSelection(undefined),
      { after: null, end: null, limit: 10 },
    );
  await moveTo(2);
  await assert.rejects(replay, /writes files on node 2, but these dead letters are on node 1; set/);
  await moveTo(1);
  assert.equal((await replay()).count, 2);
  await node.router.stop();
});

const FILTER = { pipelineId: "p", stageId: "" };
const WHOLE = { after: null, end: null, limit: Infinity };

async function addDeadLetters(node: TestNode, records: readonly TestRecord[]): Promise<void> {
  for (let at = 0; at < records.length; at += 100) {
    await node.push(records.slice(at, at + 100));
    for (let slice; (slice = node.take()) !== undefined;) await node.finish(slice, STATUS.dead);
  }
}

type IdKind = "numbers" | "keys" | "checksums";

function correctionOf(record: TestRecord, kind: IdKind): SelectedRecord<RecordId> {
  const { sequence = 0, payload = "" } = record;
  const key = new TextEncoder().encode(kind === "keys" ? record.key : "");
  return {
    id: { sourceId: "src", partition: 0, sequence: BigInt(sequence), key },
    record: encodeRecord({ ...record, payload: `corrected ${payload}` }),
    checksum: kind === "checksums" ? crc32(payload) : undefined,
  };
}

/** Replays every fourth of the records with a correction, the last first, in requests of five. */
async function countReadsOfReplay(length: number, kind: IdKind): Promise<number> {
  const records = Array.from({ length }, (_, i) => ({
    ...kind === "numbers" ? { sequence: i + 1 } : { key: `key ${i}` },
    payload: `${i}`,
  }));
  const node = await TestNode.start(["src", "sink"]);
  await addDeadLetters(node, records);
  let readCount = 0;
  const list = node.store.listDeadLetters.bind(node.store);
  node.store.listDeadLetters = async (query) => {
    const letters = await list(query);
    readCount += 1 + letters.length;
    return letters;
  };
  const selected = records.filter((_, i) => i % 4 === 0).reverse();
  for (let at = 0; at < selected.length; at += 5) {
    const some = selected.slice(at, at + 5);
    await node.router.deadLetters.replay(
      FILTER,
      new RecordSelection(some.map((it) => correctionOf(it, kind))),
      WHOLE,
    );
    const expected = some.map(({ payload }) => `corrected ${payload}`).reverse();
    assert.deepEqual(await node.deliver(), expected);
  }
  await node.router.stop();
  return readCount;
}

for (const kind of ["numbers", "keys", "checksums"] as const) {
  Deno.test(`ten times the corrections read ten times the dead letters, by ${kind}`, async () => {
    const few = await countReadsOfReplay(80, kind);
    const many = await countReadsOfReplay(800, kind);
    assert.ok(many <= 11 * few, `${few} and ${many} reads`);
  });
}

Deno.test("ids find dead letters that are newer than their index, or beyond its limit", async () => {
  const undo = patchValue(DELIVERY_LIMITS, "indexedLetters", 30);
  const node = await TestNode.start(["src", "sink"]);
  const discard = async (...numbers: number[]): Promise<number> => {
    const ids = numbers.map((sequence) => ({ id: correctionOf({ sequence }, "numbers").id }));
    return (await node.router.deadLetters.discard(FILTER, new RecordSelection(ids), WHOLE)).count;
  };
  try {
    await addDeadLetters(node, sequences(1, 10));
    assert.equal(await discard(1, 10, 11), 2);
    await addDeadLetters(node, sequences(11, 80));
    assert.equal(await discard(1, 2, 11, 30, 31, 80, 81), 5);
  } finally {
    undo();
    await node.router.stop();
  }
});

Deno.test("a request that has indexed for too long returns, and the next continues", async () => {
  const undoScan = patchValue(DELIVERY_LIMITS, "deadLettersPerScan", 30);
  const undoTime = patchValue(DELIVERY_LIMITS, "letterScanMs", 0);
  const node = await TestNode.start(["src", "sink"]);
  try {
    await addDeadLetters(node, sequences(1, 80));
    const selection = new RecordSelection([correctionOf({ sequence: 75 }, "numbers")]);
    const counts: number[] = [];
    let next: DeadLetterChange["next"] = WHOLE;
    while (next !== undefined) {
      const range: DeadLetterRange = { ...next, limit: 500 };
      const change = await node.router.deadLetters.replay(FILTER, selection, range);
      counts.push(change.count);
      next = change.next;
    }
    assert.deepEqual(counts, [0, 0, 1]);
  } finally {
    undoScan();
    undoTime();
    await node.router.stop();
  }
});
