import { GRPC_LIMITS } from "../../../base/mod.ts";
import {
  type Backpressure,
  CREDIT_TTL_MS,
  type PushClient,
  type PushRouter,
  type RecordBatch,
  type ResultRange,
  type ResumedOffsets,
} from "../../../engine/mod.ts";
import type { PushResponse } from "../../../../proto/gen/conveyor_etl/source/PushResponse.ts";
import { encodeResponse, type Method } from "../rpc/encoding/codec.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { RequestFlow, RequestListener } from "../rpc/method_registrar.ts";
import type { ResponseStream } from "../rpc/streams.ts";
import type { PushBudget } from "./push_budget.ts";
import { toBackpressureSignal } from "./responses.ts";
import { encodeAck, type PushMessage } from "./source_codec.ts";

export type PushDependencies = {
  readonly method: Method<unknown, PushResponse>;
  readonly intake: PushRouter;
  readonly budget: PushBudget;
  readonly context: HandlerContext;
};

/**
 * One stream of SourceRouter.PushRecords. Batches that arrive during a push are queued for the next
 * one. If the queue is full, the stream isn't read, so that HTTP/2 flow control stops a source that
 * ignores backpressure signals.
 */
export class PushSession implements RequestListener<PushMessage>, PushClient {
  #queue: RecordBatch[] = [];
  #queuedBytes = 0;
  /** Bytes reserved in the budget: queued batches and those of the current push. */
  #reservedBytes = 0;
  #isProcessing = false;
  #isPaused = false;
  /** Set when the stream has to end after the queue is processed. */
  #end: { readonly error?: unknown } | undefined;
  #sourceIds: readonly string[] = [];
  #credits = { granted: 0, grantedAt: -Infinity, used: 0 };
  /** The last signal sent. */
  #backpressure: Backpressure | undefined;
  #isPolling = false;
  #hasWarned = false;
  resumedOffsets: ResumedOffsets | undefined;

  constructor(
    private readonly dependencies: PushDependencies,
    private readonly stream: ResponseStream,
    private readonly flow: RequestFlow,
  ) {
    stream.onEnd(() => this.#close());
  }

  get signal(): AbortSignal {
    return this.stream.signal;
  }

  next(message: PushMessage): void {
    if (this.#end !== undefined) return;
    if (message.resumed !== undefined) {
      this.resumedOffsets = new Map([...this.resumedOffsets ?? [], ...message.resumed]);
    }
    switch (message.kind) {
      case "batch":
        this.#enqueue(message.batch);
        break;
      case "heartbeat":
        // Renews the credits.
        this.#credits.grantedAt = -Infinity;
        break;
      default: {
        const rest: never = message;
        return rest;
      }
    }
    void this.#process();
  }

  complete(): void {
    this.#end ??= {};
    void this.#process();
  }

  fail(error: unknown): void {
    this.#end ??= { error };
    void this.#process();
  }

  onBackpressure(backpressure: Backpressure): void {
    this.#sendBackpressure(backpressure);
  }

  #enqueue(batch: RecordBatch): void {
    this.dependencies.budget.reserve(batch.bytes);
    this.#reservedBytes += batch.bytes;
    this.#queue.push(batch);
    this.#queuedBytes += batch.bytes;
    const { queuedPushBytes, queuedPushBatches } = GRPC_LIMITS;
    const isFull = this.#queuedBytes >= queuedPushBytes || this.#queue.length >= queuedPushBatches;
    if (!isFull || this.#isPaused) return;
    this.#isPaused = true;
    this.flow.pause();
  }

  async #process(): Promise<void> {
    if (this.#isProcessing) return;
    this.#isProcessing = true;
    try {
      while (this.#queue.length > 0 && !this.stream.hasEnded) await this.#push();
      if (!this.stream.hasEnded) await this.#renewCredits();
      if (this.#end !== undefined && this.#queue.length === 0) this.stream.end(this.#end.error);
    } catch (error) {
      this.stream.end(error);
    }
    this.#isProcessing = false;
    if (this.#queue.length > 0 && !this.stream.hasEnded) void this.#process();
  }

  /** Such a source has probably lost its position, or two sources have the same id. */
  #warnOfDuplicates(results: readonly ResultRange[]): void {
    const [first] = results;
    if (this.#hasWarned || first?.result.status !== "duplicate") return;
    const { reason } = first.result;
    const isFinished = ({ result }: ResultRange) =>
      result.status === "duplicate" && result.reason !== undefined;
    if (!results.every(isFinished)) return;
    this.#hasWarned = true;
    const fields = { source: this.#sourceIds.join(", "), reason };
    this.dependencies.context.logger.warn("a source pushes only finished records", fields);
  }

  async #push(): Promise<void> {
    const batches = this.#queue;
    const bytes = this.#queuedBytes;
    this.#queue = [];
    this.#queuedBytes = 0;
    if (this.#isPaused) {
      this.#isPaused = false;
      this.flow.resume();
    }
    const { results, sourceIds } = await this.dependencies.intake.push(batches, this);
    // `#close` has released the bytes if the stream ended meanwhile.
    if (this.stream.hasEnded) return;
    this.#release(bytes);
    if (sourceIds.length > 0) this.#sourceIds = sourceIds;
    this.#warnOfDuplicates(results.flat());
    batches.forEach((batch, i) => {
      this.#credits.used += batch.records.length;
      this.stream.send(encodeAck(batch, results[i] ?? []));
    });
  }

  /**
   * Grants new credits when half of them are used or half of their time is over. Under backpressure,
   * this runs after every push to detect its end.
   */
  async #renewCredits(): Promise<void> {
    const { intake, context: { clock } } = this.dependencies;
    const { granted, grantedAt, used } = this.#credits;
    const now = clock.monotonic();
    const areFresh = used * 2 < granted && now - grantedAt < CREDIT_TTL_MS / 2;
    const hasBackpressure = this.#backpressure !== undefined && this.#backpressure.level !== "none";
    if (areFresh && !hasBackpressure) return;
    const [sourceId] = this.#sourceIds;
    if (sourceId === undefined) return;
    const grant = await intake.grant(sourceId, Number.MAX_SAFE_INTEGER, "normal").catch(() => {});
    // No pipeline accepts this source any more. The acks of its records say so.
    if (grant === undefined) return;
    const { credits, backpressure } = grant;
    if (credits !== granted || !areFresh) {
      const expiresAt = Math.round(clock.wall() + CREDIT_TTL_MS);
      this.#respond({ credits: { credits, expires_at_ms: expiresAt } });
    }
    this.#credits = { granted: credits, grantedAt: now, used: 0 };
    this.#sendBackpressure(backpressure);
    if (credits === 0) this.#pollWhilePaused();
  }

  /** Sends a signal if it differs from the last one. */
  #sendBackpressure(backpressure: Backpressure): void {
    const { level, pause, stage } = backpressure;
    const last = this.#backpressure ?? { level: "none", pause: false, stage: undefined };
    const isSameStage = stage?.stageId === last.stage?.stageId &&
      stage?.pipelineId === last.stage?.pipelineId;
    if (level === last.level && pause === last.pause && isSameStage) return;
    this.#backpressure = backpressure;
    this.#respond({ backpressure: toBackpressureSignal(backpressure) });
    if (pause) this.#pollWhilePaused();
  }

  /** A source that is paused or has no credits sends nothing, so only polling detects that it can resume. */
  #pollWhilePaused(): void {
    if (this.#isPolling) return;
    this.#isPolling = true;
    this.dependencies.context.timers.after(GRPC_LIMITS.backpressurePollMs, () => {
      this.#isPolling = false;
      const isWaiting = this.#backpressure?.pause === true || this.#credits.granted === 0;
      if (this.stream.hasEnded || !isWaiting) return;
      void this.#process();
      this.#pollWhilePaused();
    });
  }

  #respond(response: PushResponse): void {
    this.stream.send(encodeResponse(this.dependencies.method, response));
  }

  #release(bytes: number): void {
    this.#reservedBytes -= bytes;
    this.dependencies.budget.release(bytes);
  }

  #close(): void {
    this.#queue = [];
    this.#release(this.#reservedBytes);
  }
}
