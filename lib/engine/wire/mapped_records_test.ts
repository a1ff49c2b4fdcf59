import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { integerBetween, RECORD_LIMITS, seededRng } from "../../base/mod.ts";
import { ProtobufWriter } from "../../base/protobuf/mod.ts";
import { encodeRecord } from "../fixtures_test.ts";
import { transformResults } from "../services/service_results.ts";
import { readMappedRecords } from "./mapped_records.ts";
import { encodedIdOf } from "./record.ts";
import { decodeProcessBatch } from "./service_messages.ts";

const INPUTS = [1, 2, 3].map((sequence) => encodeRecord({ sequence }));
const [SUCCESS, ERROR] = [1, 3];

type Result = {
  readonly input: number;
  readonly status?: number;
  readonly outputs?: readonly Uint8Array[];
};

const outputOf = (input: number) => encodeRecord({ sequence: input + 1, payload: "mapped" });

function responseOf(...results: Result[]): Buffer {
  const writer = new ProtobufWriter();
  writer.string(1, "batch");
  for (const { input, status = SUCCESS, outputs = [outputOf(input)] } of results) {
    writer.message(2, () => {
      writer.bytes(1, encodedIdOf(INPUTS[input]!));
      writer.number(2, status);
      for (const output of outputs) writer.bytes(3, output);
    });
  }
  return writer.finish();
}

const withLast = (last: Partial<Result>) =>
  responseOf({ input: 0 }, { input: 1 }, { input: 2, ...last });

Deno.test("one output per input is read in one pass", () => {
  const outputs = readMappedRecords(withLast({}), INPUTS);
  assert.deepEqual(outputs?.map((output) => Buffer.from(output)), [0, 1, 2].map(outputOf));
});

Deno.test("every other response is left to the decoder", () => {
  const tooLarge = encodeRecord({ sequence: 3, payload: "x".repeat(RECORD_LIMITS.recordBytes) });
  const responses = {
    "missing result": responseOf({ input: 0 }, { input: 1 }),
    "extra result": responseOf({ input: 0 }, { input: 1 }, { input: 2 }, { input: 2 }),
    "other order": responseOf({ input: 1 }, { input: 0 }, { input: 2 }),
    "error": withLast({ status: ERROR }),
    "no output": withLast({ outputs: [] }),
    "two outputs": withLast({ outputs: [outputOf(2), outputOf(2)] }),
    "output without id": withLast({ outputs: [Uint8Array.of(0x22, 1, 7)] }),
    "invalid output": withLast({ outputs: [Buffer.from([...outputOf(2), 0x12, 1, 255])] }),
    "output above the limit": withLast({ outputs: [tooLarge] }),
    "truncated": withLast({}).subarray(0, -1),
  };
  for (const [name, response] of Object.entries(responses)) {
    assert.equal(readMappedRecords(response, INPUTS), undefined, name);
  }
});

Deno.test("a damaged response that is read in one pass has the results of the decoder", () => {
  const rng = seededRng(1);
  const sent = INPUTS.map((input) => ({ id: encodedIdOf(input) }));
  let readCount = 0;
  for (let i = 0; i < 10_000; i++) {
    const response = withLast({});
    response[integerBetween(rng, 0, response.length - 1)]! ^= 1 << integerBetween(rng, 0, 7);
    const outputs = readMappedRecords(response, INPUTS);
    if (outputs === undefined) continue;
    readCount++;
    assert.deepEqual(transformResults(sent, decodeProcessBatch(response)), {
      results: outputs.map((output) => ({ kind: "outputs", records: [output] })),
      unmatchedCount: 0,
    });
  }
  assert.ok(readCount > 1_000 && readCount < 9_000, `${readCount} responses were read`);
});
