import { encode } from "@msgpack/msgpack";
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { concatBytes, ConveyorError, FatalError, STATE_LIMITS } from "../../base/mod.ts";
import { assertProperty, at, command } from "./arbitraries_test.ts";
import type { CommitOffset } from "./checkpoints/commands.ts";
import type { StampedCommand } from "./command.ts";
import { FULL_SPEC, health, spec } from "./fixtures_test.ts";
import { decodeCommand, decodeProposal, encodeCommand, stampCommand } from "./command_codec.ts";

const COMMIT: CommitOffset = {
  type: "commit_offset",
  sourceId: "s",
  partition: 0,
  offset: 1n,
  timestamp: undefined,
  reset: false,
};

/** An encoded command with the given record. */
function withRecord(record: unknown): Uint8Array {
  const header = encodeCommand({ at: 1, command: COMMIT }).subarray(0, 9);
  return concatBytes([header, encode(record, { useBigInt64: true })]);
}

function hasCode(code: ConveyorError["code"]): (error: unknown) => boolean {
  return (error) => error instanceof ConveyorError && error.code === code;
}

Deno.test("every command survives encoding, including the order of maps", async () => {
  await assertProperty(fc.property(at, command, (at, command) => {
    const bytes = encodeCommand({ at, command });
    const decoded = decodeCommand(bytes);
    assert.deepEqual(decoded, { at, command });
    assert.deepEqual(encodeCommand(decoded), bytes);
    assert.deepEqual(decodeProposal(bytes), decoded);
  }));
});

Deno.test("stamping a command changes only its time", () => {
  const bytes = encodeCommand({ at: 1, command: { type: "register", service: FULL_SPEC } });
  const inLargerBuffer = concatBytes([Uint8Array.of(9, 9, 9), bytes]).subarray(3);
  stampCommand(inLargerBuffer, 1_700_000_000_000.25);
  const { at, command } = decodeCommand(inLargerBuffer);
  assert.equal(at, 1_700_000_000_000.25);
  assert.deepEqual(command, { type: "register", service: FULL_SPEC });
  for (const at of [-1, NaN, Infinity]) {
    assert.throws(() => stampCommand(bytes, at), RangeError);
  }
});

Deno.test("values that cannot be restored exactly are rejected", () => {
  const loneSurrogate = "\ud800";
  const register = (rest: Partial<typeof FULL_SPEC>) => () =>
    encodeCommand({ at: 1, command: { type: "register", service: { ...FULL_SPEC, ...rest } } });
  const commit = (rest: Partial<CommitOffset>) => () =>
    encodeCommand({ at: 1, command: { ...COMMIT, ...rest } });
  const bad = [
    register({ serviceId: loneSurrogate }),
    register({ labels: new Map([[loneSurrogate, ""]]) }),
    register({ labels: new Map([["", loneSurrogate]]) }),
    register({ capabilities: [loneSurrogate] }),
    register({ endpoint: { host: "h", port: 1.5, useTls: false } }),
    register({ weight: -1 }),
    register({ weight: 2 ** 53 }),
    register({ heartbeatInterval: NaN }),
    register({ heartbeatInterval: Infinity }),
    commit({ offset: -1n }),
    commit({ offset: 2n ** 64n }),
    commit({ partition: -1 }),
    commit({ timestamp: { seconds: 2n ** 63n, nanos: 0 } }),
    commit({ timestamp: { seconds: 0n, nanos: -1 } }),
  ];
  for (const encodeBad of bad) assert.throws(encodeBad, hasCode("invalid_argument"));
});

Deno.test("lists and commands over their size limits are rejected", () => {
  const labels = (count: number): StampedCommand => ({
    at: 1,
    command: {
      type: "register",
      service: spec("a", {
        labels: new Map(Array.from({ length: count }, (_, i) => [`${i}`, ""])),
      }),
    },
  });
  const maximum = labels(STATE_LIMITS.listItems / 2);
  assert.deepEqual(decodeCommand(encodeCommand(maximum)), maximum);
  const tooMany = labels(STATE_LIMITS.listItems / 2 + 1);
  assert.throws(() => encodeCommand(tooMany), hasCode("invalid_argument"));

  const report = (message: string): StampedCommand => {
    const ids = { serviceId: "", registrationId: "" };
    return {
      at: 1,
      command: { type: "report_health", ...ids, health: health("healthy", message) },
    };
  };
  const overhead = encodeCommand(report("x".repeat(70_000))).length - 70_000;
  const longest = "x".repeat(STATE_LIMITS.commandBytes - overhead);
  assert.equal(encodeCommand(report(longest)).length, STATE_LIMITS.commandBytes);
  assert.throws(() => encodeCommand(report(longest + "x")), hasCode("resource_exhausted"));
});

Deno.test("a log entry of a newer version is a fatal error", () => {
  const newer = encodeCommand({ at: 1, command: COMMIT });
  newer[0] = 2;
  assert.throws(() => decodeCommand(newer), {
    name: "FatalError",
    message:
      "cannot read a log entry: format version 2 is not supported; this node supports version 1",
  });
  assert.throws(() => decodeCommand(withRecord([99, "x"])), {
    name: "FatalError",
    message: "cannot read a log entry: command type 99 is unknown; a newer version wrote it",
  });
});

Deno.test("a forwarded command of a newer version is rejected", () => {
  assert.throws(() => decodeProposal(withRecord([99])), hasCode("invalid_argument"));
  assert.throws(() => decodeProposal(new Uint8Array()), hasCode("invalid_argument"));
});

Deno.test("invalid records are fatal errors", () => {
  const trailing = encode("x");
  const bad = [
    new Uint8Array(),
    encodeCommand({ at: 1, command: COMMIT }).subarray(0, 8),
    withRecord("x"),
    withRecord({ a: 1 }),
    withRecord([]),
    withRecord([1, "service"]),
    withRecord([1, "service", 5]),
    withRecord([1, "service", "registration", "one too many"]),
    withRecord([1, "\ud800", "ill-formed"]),
    withRecord([6, "s", -1, 1n, null, false]),
    withRecord([6, "s", 0, 1, null, false]),
    withRecord([6, "s", 0, 1n, [1n, 0, 0], false]),
    withRecord([2, "s", "r", [9, "", []]]),
    withRecord([2, "s", "r", [0, "", ["key"]]]),
    concatBytes([withRecord([1, "a", "b"]), trailing]),
    withRecord([1, new Date(0), "b"]),
  ];
  for (const bytes of bad) assert.throws(() => decodeCommand(bytes), FatalError);
  const badTime = encodeCommand({ at: 1, command: COMMIT });
  new DataView(badTime.buffer).setFloat64(1, NaN);
  assert.throws(() => decodeCommand(badTime), FatalError);
});

Deno.test("damaged bytes decode to a command or throw FatalError", async () => {
  const damage = fc.array(fc.tuple(fc.nat(), fc.nat({ max: 255 })), { minLength: 1, maxLength: 4 });
  await assertProperty(fc.property(command, damage, fc.nat(), (command, damage, cut) => {
    const bytes = encodeCommand({ at: 1, command });
    for (const [position, byte] of damage) bytes[position % bytes.length] = byte;
    for (const damaged of [bytes, bytes.subarray(0, cut % bytes.length)]) {
      try {
        encodeCommand(decodeCommand(damaged));
      } catch (error) {
        assert.ok(error instanceof FatalError, String(error));
      }
    }
  }));
});
