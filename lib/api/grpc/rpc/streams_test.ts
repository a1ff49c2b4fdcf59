import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { EventEmitter } from "node:events";
import { ADMIT_ALL, ConveyorError } from "../../../base/mod.ts";
import { systemClock, systemTimers } from "../../../base/system.ts";
import { silentLogger } from "../../../base/telemetry/mod.ts";
import { MemoryPlane } from "../../../../tests/support/memory_plane.ts";
import { NO_PROGRESS } from "./handler_context.ts";
import { AdmissionControl } from "./server/admission_control.ts";
import { CallGuard } from "./call_guard.ts";
import { UnreadLimit } from "./server/unread_limit.ts";
import { OpenStreams, type RawStream, ResponseStream } from "./streams.ts";

/** Records the operations on a grpc-js stream. */
class FakeStream extends EventEmitter {
  readonly operations: string[] = [];
  constructor() {
    super();
    this.on("error", ({ details }) => this.operations.push(`error ${details}`));
  }
  write(bytes: Buffer, onWritten: () => void): void {
    this.operations.push(`write ${bytes}`);
    onWritten();
  }
  end(): void {
    this.operations.push("end");
  }
  getDeadline(): number {
    return Infinity;
  }
}

function open() {
  const raw = new FakeStream();
  const reports: string[] = [];
  const streams = new OpenStreams();
  const context = {
    plane: new MemoryPlane(),
    clock: systemClock,
    timers: systemTimers,
    logger: silentLogger(),
    observer: { onCall: ({ code }: { code: string }) => reports.push(code) },
    progress: NO_PROGRESS,
    admission: new AdmissionControl(ADMIT_ALL, Infinity),
    guard: new CallGuard(undefined, new MemoryPlane()),
    audit: undefined,
    unreadEvents: new UnreadLimit(Infinity),
    unreadResponses: new UnreadLimit(Infinity),
  };
  const method = "conveyor_etl.registry.ServiceRegistry/WatchServices";
  const stream = new ResponseStream(context, method, raw as unknown as RawStream, streams);
  return { raw, reports, streams, stream };
}

Deno.test("messages sent in one turn are written together", async () => {
  const { raw, stream } = open();
  stream.send(Buffer.from("a"));
  stream.send(Buffer.from("b"));
  assert.deepEqual(raw.operations, []);
  await Promise.resolve();
  assert.deepEqual(raw.operations, ["write a\0\0\0\0\x01b"]);
  stream.send(Buffer.from("c"));
  stream.end();
  await Promise.resolve();
  assert.deepEqual(raw.operations.slice(1), ["write c", "end"]);
});

Deno.test("pending messages of a cancelled call are dropped", async () => {
  const { raw, stream } = open();
  stream.send(Buffer.from("a"));
  raw.emit("cancelled");
  await Promise.resolve();
  assert.deepEqual(raw.operations, []);
});

Deno.test("an ended stream sends nothing and does not end twice", () => {
  const { raw, reports, streams, stream } = open();
  assert.equal(streams.size, 1);
  stream.send(Buffer.from("a"));
  stream.end();
  stream.send(Buffer.from("b"));
  stream.end(new ConveyorError("not_found", "too late"));
  // grpc-js emits this after every normal end.
  raw.emit("cancelled");
  assert.deepEqual(raw.operations, ["write a", "end"]);
  assert.deepEqual(reports, ["OK"]);
  assert.equal(streams.size, 0);
  assert.equal(stream.signal.aborted, false);
});

Deno.test("a cancelled call ends the stream and aborts its signal", () => {
  const { raw, reports, streams, stream } = open();
  const { signal } = stream;
  raw.emit("cancelled");
  stream.end(new ConveyorError("not_found", "too late"));
  assert.deepEqual(raw.operations, []);
  assert.deepEqual(reports, ["CANCELLED"]);
  assert.equal(signal.aborted, true);
  assert.equal(streams.size, 0);
});

Deno.test("end listeners are called once, even if added after the end", () => {
  const { stream } = open();
  let calls = 0;
  stream.onEnd(() => calls++);
  stream.end();
  stream.end();
  assert.equal(calls, 1);
  stream.onEnd(() => calls++);
  assert.equal(calls, 2);
});

Deno.test("endAll ends all open streams", () => {
  const { raw, reports, streams } = open();
  streams.endAll(new ConveyorError("unavailable", "the node is stopping"));
  assert.deepEqual(raw.operations, ["error the node is stopping"]);
  assert.deepEqual(reports, ["UNAVAILABLE"]);
  assert.equal(streams.size, 0);
});
