import assert from "node:assert/strict";
import { exampleOf } from "./example.ts";
import { findMethod, loadMethods } from "./methods.ts";
import { encodeRequest } from "./request.ts";
import { plainValue } from "./response.ts";

const METHODS = loadMethods();

function sent(name: string, json: string) {
  const { request } = findMethod(METHODS, name);
  return plainValue(request, encodeRequest(request, json)) as Record<string, unknown>;
}

Deno.test("numbers, times and bytes of a request arrive exactly", () => {
  const commit = sent(
    "CommitOffset",
    '{"offset": 18446744073709551615, "timestamp": "1970-01-01T01:00:01.000000007+01:00"}',
  );
  assert.equal(commit.offset, "18446744073709551615");
  assert.deepEqual(commit.timestamp, { seconds: "1", nanos: 7 });
  assert.deepEqual(sent("Register", '{"heartbeat_interval": "1.5s"}').heartbeat_interval, {
    seconds: "1",
    nanos: 5e8,
  });
  assert.equal(sent("SaveCheckpoint", '\ufeff{"data": "_wA"}\r\n').data, "/wA=");
});

Deno.test("a value that would change is refused, and a wrong name gets the nearest one", () => {
  const cases = [
    ["CommitOffset", '{"offset": -1}', /offset: must be an integer from 0 to 18446744073709551615/],
    ["CommitOffset", '{"offset": 18446744073709551616}', /offset: must be an integer/],
    ["CommitOffset", '{"partition": 4294967296}', /partition: must be an integer/],
    [
      "CommitOffset",
      '{"timestamp": "2026-02-30T00:00:00Z"}',
      /timestamp: must be a string such as/,
    ],
    ["CommitOffset", '{"timestamp": "2026-02-01T00:00:00"}', /timestamp: must be a string such as/],
    ["CommitOffset", '{"sourceId": "a"}', /sourceId: unknown field; did you mean source_id\?/],
    ["CommitOffset", '{"constructor": 1}', /constructor: unknown field; CommitOffsetRequest has/],
    ["SaveCheckpoint", '{"data": "hello"}', /data: must be bytes in base64/],
    [
      "SaveCheckpoint",
      '{"source_offsets": {"a": {"offsets": {"x": 1}}}}',
      /offsets\[x\]: the key must be/,
    ],
    ["Register", '{"identity": {"service_type": "sink"}}', /did you mean SERVICE_TYPE_SINK\?/],
    ["RouterAdmin/Regster", "{}", /did you mean ServiceRegistry\/Register\?/],
  ] as const;
  for (const [method, json, message] of cases) assert.throws(() => sent(method, json), message);
});

Deno.test("the example of every method is a request that can be sent", () => {
  assert.ok(METHODS.length > 60);
  for (const { name, request } of METHODS) {
    const example = exampleOf(request) as object;
    assert.deepEqual(Object.keys(sent(name, JSON.stringify(example))), Object.keys(example), name);
  }
});
