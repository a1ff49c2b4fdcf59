import { type ErrorCode, NODE_LIMITS, nodeId, type NodeLimits, type Term } from "../../base/mod.ts";
import { ConveyorError } from "../../base/mod.ts";
import type { RaftStatus } from "../raft/mod.ts";
import type { BasicLogger } from "../../base/telemetry/mod.ts";

export { ALL_SERVICES, health, Replica, spec } from "../state/fixtures_test.ts";

export function limits(overrides: Partial<NodeLimits>): NodeLimits {
  return { ...NODE_LIMITS, ...overrides };
}

/** A predicate for `assert.rejects` and `assert.throws`. */
export function fails(code: ErrorCode, message = /./): (error: unknown) => boolean {
  return (error) =>
    error instanceof ConveyorError && error.code === code && message.test(error.message);
}

/** Node 1 as the leader. */
export function leading(term: Term, ready = true): RaftStatus {
  return { role: "leader", term, leader: nodeId(1), ready };
}

/** Node 1 as a follower of `leader`; undefined if there is none. */
export function following(leader: number | undefined, term: Term = 1): RaftStatus {
  const leaderId = leader === undefined ? undefined : nodeId(leader);
  return { role: "follower", term, leader: leaderId, ready: false };
}

/** Records log lines, except for debug messages. */
export class RecordingLogger implements BasicLogger {
  readonly lines: string[] = [];

  debug(): void {}

  info(message: string, fields?: Record<string, unknown>): void {
    this.lines.push(fields === undefined ? message : `${message} ${JSON.stringify(fields)}`);
  }

  warn(message: string, fields?: Record<string, unknown>): void {
    this.info(message, fields);
  }
}

/** The current state of a promise. */
export class Outcome<T> {
  state: "pending" | "resolved" | "rejected" = "pending";
  value: T | undefined;
  error: unknown;

  constructor(promise: Promise<T>) {
    promise.then(
      (value) => {
        this.state = "resolved";
        this.value = value;
      },
      (error) => {
        this.state = "rejected";
        this.error = error;
      },
    );
  }

  /** The code of the ConveyorError that the promise was rejected with. */
  get code(): ErrorCode | undefined {
    return this.error instanceof ConveyorError ? this.error.code : undefined;
  }
}

/**
 * A received message: part of a larger buffer that is reused for the next message. Decoders must
 * copy what they keep.
 */
export function receivedBytes(bytes: Uint8Array): { view: Uint8Array; reuse: () => void } {
  const buffer = new Uint8Array(bytes.length + 32);
  buffer.set(bytes, 17);
  const view = buffer.subarray(17, 17 + bytes.length);
  return { view, reuse: () => buffer.fill(0xff) };
}
