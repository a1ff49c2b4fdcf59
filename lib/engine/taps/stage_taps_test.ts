import assert from "node:assert/strict";
import type { Buffer } from "node:buffer";
import { ConveyorError, nodeId, TAP_LIMITS } from "../../base/mod.ts";
import { PROTOS } from "../../../tests/support/nodes.ts";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { RecordList, StepRecord } from "../../model/record/mod.ts";
import { encodeRecord, sequences } from "../fixtures_test.ts";
import { StageTaps } from "./stage_taps.ts";
import type { TappedResult } from "./tap_event.ts";

function setUp() {
  const time = new VirtualTime();
  const taps = new StageTaps({ nodeId: nodeId(1), clock: time, timers: time });
  const read = async (stageId = "", recordsPerSecond = 10, id = "1") => {
    const reading = taps.read(id, { pipelineId: "p", stageId, recordsPerSecond });
    await time.advance(TAP_LIMITS.waitMs);
    return (await reading).map((event) =>
      PROTOS.admin.TapPipeline.responseDeserialize(event as Buffer)
    );
  };
  const pass = (
    stageId: string,
    count: number,
    result: TappedResult = { kind: "written" },
    { batch = {}, payload = undefined as string | undefined, isSource = false } = {},
  ) => {
    const records = RecordList.of(
      sequences(1, count).map((record, index) =>
        new StepRecord(encodeRecord(payload === undefined ? record : { ...record, payload }), index)
      ),
    );
    taps.add(batch, { pipelineId: "p", stageId, isSource, records, resultOf: () => result });
  };
  return { time, taps, read, pass };
}

Deno.test("a tap follows the same records through all stages, within its rate", async () => {
  const { time, read, pass } = setUp();
  await read();
  const batch = {};
  pass("src", 1_000, { kind: "sent" }, { batch, isSource: true });
  pass("mask", 1_000, { kind: "sent" }, { batch });
  pass("sink", 1_000, { kind: "written" }, { batch });
  pass("sink", 1_000);
  const events = await read();
  const of = (stage: string) =>
    events.filter(({ stage_id }) => stage_id === stage).map(({ input }) =>
      input?.id?.sequence_number
    );
  assert.deepEqual(of("mask"), [
    "1",
    "101",
    "201",
    "301",
    "401",
    "501",
    "601",
    "701",
    "801",
    "901",
  ]);
  assert.deepEqual(of("sink"), of("mask"));
  assert.equal(events.length, 20);
  await time.advance(1_000);
  pass("sink", 20);
  const later = await read();
  assert.equal(later.length, 10);
  assert.equal(later[0]?.skipped, String(1_000 + 10), "the batch without a sample counts too");
});

Deno.test("a tap of a source shows it; a tap of all stages only what ends there", async () => {
  const { time, read, pass } = setUp();
  await read("src");
  await read("", 10, "2");
  pass("src", 1, { kind: "sent", nextStages: ["sink"] }, { isSource: true });
  await time.advance(1_000);
  pass("src", 1, { kind: "dead", error: "no such key" }, { isSource: true });
  assert.deepEqual((await read("src")).map(({ result }) => result), [
    "TAP_RESULT_SENT",
    "TAP_RESULT_DEAD",
  ]);
  const [event, ...more] = await read("", 10, "2");
  assert.deepEqual([event?.result, event?.error, more], ["TAP_RESULT_DEAD", "no such key", []]);
});

Deno.test("large payloads are cut off, and what isn't read is bounded", async () => {
  const { read, pass } = setUp();
  await read("", 1_000);
  const payload = "x".repeat(TAP_LIMITS.recordBytes + 1);
  pass("sink", 1_000, { kind: "written" }, { payload });
  const events = await read("", 1_000);
  const [first] = events;
  assert.deepEqual([first?.input?.payload.length, first?.truncated], [
    TAP_LIMITS.recordBytes,
    true,
  ]);
  assert.equal(first?.input?.id?.sequence_number, "1");
  assert.equal(events.length, Math.ceil(TAP_LIMITS.waitingBytes / (TAP_LIMITS.recordBytes + 20)));
  pass("sink", 1);
  const [next] = await read("", 1_000);
  assert.equal(next?.skipped, String(1_000 - events.length));
});

Deno.test("a tap closes when it isn't read, and their number is limited", async () => {
  const { time, taps, read } = setUp();
  assert.equal(taps.isOpen, false);
  for (let i = 0; i < TAP_LIMITS.taps; i++) void read("", 10, `${i}`);
  await assert.rejects(
    taps.read("one more", { pipelineId: "p", stageId: "", recordsPerSecond: 1 }),
    (error) => error instanceof ConveyorError && error.code === "resource_exhausted",
  );
  await time.advance(TAP_LIMITS.idleMs - 1);
  assert.equal(taps.isOpen, true);
  await time.advance(TAP_LIMITS.waitMs + 1);
  assert.equal(taps.isOpen, false);
});

Deno.test("a tap with an expression follows only matches, and counts failures", async () => {
  const { time, taps, pass } = setUp();
  const where = "record.json.n == 1 && record.sequence_number == 777";
  const read = async () => {
    const reading = taps.read("1", { pipelineId: "p", stageId: "", recordsPerSecond: 10, where });
    await time.advance(TAP_LIMITS.waitMs);
    return (await reading).map((it) => PROTOS.admin.TapPipeline.responseDeserialize(it as Buffer));
  };
  await read();
  const batch = {};
  pass("mask", 1_000, { kind: "sent" }, { batch, payload: '{"n":1}' });
  pass("sink", 1_000, { kind: "written" }, { batch, payload: '{"n":"masked"}' });
  pass("mask", 1_000, { kind: "sent" }, { payload: "{}" });
  const events = await read();
  assert.deepEqual(
    events.map(({ stage_id, input, search }) => {
      return [stage_id, input?.id?.sequence_number, search?.searched, search?.failed];
    }),
    [["mask", "777", "1000", "0"], ["sink", "777", "0", "0"], ["", undefined, "1000", "1"]],
  );
  assert.match(events[2]?.search?.first_error ?? "", /has no "n"/);
});
