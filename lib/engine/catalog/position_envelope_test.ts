import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { openPosition, sealPosition, stateFor } from "./position_envelope.ts";

const KAFKA = { builtin: "kafka", config: new Map([["topic", "orders"], ["password", "secret"]]) };
const STATE = Buffer.from("a\nb");
const textOf = (bytes: Uint8Array) => Buffer.from(bytes).toString("latin1");

Deno.test("a position names its source and input, and one without an envelope opens", () => {
  assert.equal(textOf(sealPosition(KAFKA, STATE, 8)), '\xff\x01["kafka","orders"]\na\nb');
  for (const bytes of [STATE, sealPosition(KAFKA, STATE, 8)]) {
    assert.equal(textOf(openPosition(bytes).state), "a\nb");
  }
});

Deno.test("a source does not resume at the position of another", () => {
  const generated = sealPosition({ builtin: "generate", config: new Map() }, new Uint8Array(), 8);
  const consumed = sealPosition(KAFKA, STATE, 8);
  assert.throws(() => stateFor({ name: "kafka" }, true, generated, "X"), /source generate;.* X$/);
  assert.throws(() => stateFor({ name: "s3" }, false, consumed, "X"), /source kafka with orders;/);
  assert.equal(stateFor({ name: "s3" }, false, generated, "X").length, 0);
  assert.equal(
    stateFor({ name: "file", edits: { ignoresOtherPositions: true } }, true, consumed, "X").length,
    0,
  );
});
