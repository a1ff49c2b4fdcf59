// JetStream drops a message whose id it has seen, so two records with one id are a loss.

import assert from "node:assert/strict";
import type { StepRecord } from "../../model/record/mod.ts";
import { Headers } from "./headers.ts";

const MESSAGE = {
  index: 0,
  sourceId: "orders/source",
  partition: 0,
  sequenceNumber: 1n,
  idempotencyKey: new Uint8Array(),
  branch: "",
  subject: "orders",
  text: "{}",
};

type Change = Partial<typeof MESSAGE>;

function formatIds(changes: readonly Change[], headers = new Headers("sink")): string[] {
  return changes.map((change) => {
    const { subject, text, ...fields } = { ...MESSAGE, ...change, metadata: new Map() };
    const block = headers.format(fields as unknown as StepRecord, subject, text);
    return /^Nats-Msg-Id: (.*)/m.exec(block)?.[1] ?? assert.fail("the message has no id");
  });
}

Deno.test("messages of separate calls have the same id only if all their parts are equal", () => {
  const changes: Change[] = [
    {},
    { sourceId: "orders/other" },
    { partition: 1 },
    { sequenceNumber: 2n },
    { idempotencyKey: Uint8Array.of(0xfe) },
    { idempotencyKey: Uint8Array.of(0xff) },
    { branch: "left" },
    { subject: "other" },
    { text: "[]" },
  ];
  const ids = changes.flatMap((it) => formatIds([it]));
  assert.equal(new Set([...ids, ...formatIds([{}], new Headers("other"))]).size, ids.length + 1);
  assert.deepEqual(formatIds(changes), ids);
});

Deno.test("equal outputs of one record have different ids, which a retry repeats", () => {
  for (const texts of ["ab", "aa", "aaa", "aba", "abb", "abbab"]) {
    const outputsOf = (index: number): Change[] =>
      [...texts].map((text) => ({ index, sequenceNumber: BigInt(index), text }));
    const headers = new Headers("sink");
    const ids = formatIds([1, 2].flatMap(outputsOf), headers);
    assert.equal(new Set(ids).size, ids.length, texts);
    assert.equal(headers.hasTwins, texts !== "ab");
    assert.deepEqual(formatIds(outputsOf(2)), ids.slice(texts.length));
  }
});
