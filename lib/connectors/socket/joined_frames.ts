import { Buffer, isAscii } from "node:buffer";
import type { Millis } from "../../base/mod.ts";
import { type Joining, type Line, LineJoiner } from "../../formats/lines/line_joiner.ts";
import { findDueTime } from "../../formats/lines/multiline.ts";
import type { SyslogMessage } from "../../formats/syslog/message.ts";
import type { Frame } from "./frames.ts";

/** `header` and `body` have one character per byte, which keeps bytes that are not UTF-8. */
type FrameLine = Line & {
  readonly header: string;
  readonly body: string;
  /** The host, program and process of a syslog message. */
  readonly sender: string | undefined;
  /** Whether the line, or the last header before it, has a priority. */
  readonly hasPriority: boolean;
};

const BYTE_ORDER_MARK = /^\xef\xbb\xbf/;

/** Applies `multiline` to the messages of a connection. A syslog record keeps the header of its first line. */
export class JoinedFrames {
  readonly #joiner: LineJoiner<FrameLine>;
  /** The first line of the waiting record, and when it began to wait. */
  #waiting: { readonly line: FrameLine; readonly sinceAt: Millis } | undefined;

  constructor(
    joining: Joining,
    private readonly timeoutMs: Millis,
    /** Undefined unless the format is `syslog`. */
    private readonly parseSyslog: ((text: string) => SyslogMessage) | undefined,
  ) {
    this.#joiner = new LineJoiner(joining);
  }

  *add(frames: Iterable<Frame>): Generator<Frame> {
    const joiner = this.#joiner;
    for (const frame of frames) {
      if (frame.error !== undefined) {
        yield* this.end();
        yield frame;
        continue;
      }
      const line = this.#toLine(frame.bytes);
      if (line.sender !== joiner.last?.sender) yield* this.end();
      joiner.add(line);
      while (joiner.hasRecord) yield this.#take();
    }
  }

  /** Returns the waiting lines as records. */
  *end(): Generator<Frame> {
    while (this.#joiner.first !== undefined) yield this.#take();
  }

  /** Call when all input is added. Returns the time until `end` is due, or undefined if no line waits. */
  startWait(now: Millis): Millis | undefined {
    const line = this.#joiner.first;
    if (line === undefined) return undefined;
    if (this.#waiting?.line !== line) this.#waiting = { line, sinceAt: now };
    return Math.max(0, findDueTime(this.timeoutMs, this.#waiting.sinceAt, now) - now);
  }

  #take(): Frame {
    const lines = this.#joiner.take();
    const bodies = lines.map(({ body }) => body);
    while (bodies.at(-1) === "") bodies.pop();
    return { bytes: Buffer.from(lines[0].header + bodies.join("\n"), "latin1") };
  }

  #toLine(bytes: Buffer): FrameLine {
    const chars = bytes.toString("latin1");
    const message = this.parseSyslog?.(chars);
    const parsed = message?.facility || message?.time ? message : undefined;
    const { last } = this.#joiner;
    const hasPriority = parsed ? parsed.facility !== null : last?.hasPriority === true;
    const body = parsed?.message.replace(BYTE_ORDER_MARK, "") ?? chars;
    const headerBytes = chars.length - body.length;
    const sender = parsed ? `${parsed.host} ${parsed.app} ${parsed.process_id}` : last?.sender;
    return {
      text: isAscii(bytes) ? body : bytes.toString("utf8", headerBytes),
      byteCount: bytes.length,
      // A handler that frames by line breaks sends the further lines of a message without a header.
      isContinuation: parsed === undefined && hasPriority,
      header: chars.slice(0, headerBytes),
      body,
      sender,
      hasPriority,
    };
  }
}
