import { MockS3, s3Error } from "../../support/s3/mock.ts";
import {
  type Fault,
  type Open,
  payloadOf,
  type SinkSystem,
  testSink,
  testSource,
} from "./contract.ts";
import { assertPauseRepeatsNothing } from "./pause.ts";

function open() {
  const s3 = new MockS3();
  const failing = (isHanging: boolean): Fault => () => {
    const { promise, resolve } = Promise.withResolvers<void>();
    s3.intercept = () =>
      (isHanging ? promise : Promise.resolve()).then(() => s3Error(503, "SlowDown"));
    return Promise.resolve(() => Promise.resolve(resolve(s3.intercept = undefined)));
  };
  return {
    s3,
    outage: failing(false),
    hang: failing(true),
    close: () => s3[Symbol.asyncDispose](),
  };
}

const openSink: Open<SinkSystem> = () => {
  const { s3, ...system } = open();
  const read = () => Promise.resolve(s3.lines());
  return Promise.resolve({ ...system, options: s3.options, read, badPayload: "two\nlines" });
};

await testSink("s3", openSink, Deno.test);

Deno.test("sink s3: a pause repeats nothing", () =>
  assertPauseRepeatsNothing("s3", openSink, { maxBytes: 2_000 }));

await testSource("s3", () => {
  const { s3, ...system } = open();
  const add = (ids: readonly (number | "bad")[]) => {
    const lines = ids.map((id) => `${id === "bad" ? '{"id":"' : payloadOf(id)}\n`);
    return Promise.resolve(s3.put(`${s3.objects.size}.jsonl`, lines.join("")));
  };
  return Promise.resolve({
    ...system,
    options: { ...s3.options, follow: true, interval: "20ms" },
    add,
  });
}, Deno.test);
