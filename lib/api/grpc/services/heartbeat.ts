import { setImmediate } from "node:timers";
import { GRPC_LIMITS } from "../../../base/mod.ts";
import type { Heartbeat, HeartbeatResult } from "../../../cluster/node/api.ts";
import type { HeartbeatCommands } from "../../../cluster/state/mod.ts";
import type { HeartbeatRequest__Output } from "../../../../proto/gen/conveyor_etl/registry/HeartbeatRequest.ts";
import type { HeartbeatResponse } from "../../../../proto/gen/conveyor_etl/registry/HeartbeatResponse.ts";
import { encodeResponse, type Method } from "../rpc/encoding/codec.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { BidiHandler, RequestFlow, RequestListener } from "../rpc/method_registrar.ts";
import type { ResponseStream } from "../rpc/streams.ts";
import { toDuration } from "../rpc/encoding/time.ts";
import { DeliveredCommands } from "./delivered_commands.ts";
import { HeartbeatBatcher } from "./heartbeat_batcher.ts";
import { parseHeartbeat } from "./requests.ts";
import { toRouterCommand } from "./responses.ts";
import type { Siblings } from "./siblings.ts";

type HeartbeatMethod = Method<HeartbeatRequest__Output, HeartbeatResponse>;

/** ServiceRegistry.Heartbeat: answers each request once, in order. */
export function heartbeatHandler(
  method: HeartbeatMethod,
  { plane }: HandlerContext,
  siblings: Siblings,
): BidiHandler<HeartbeatRequest__Output> {
  const batcher = new HeartbeatBatcher(plane);
  return (stream, flow) => {
    const { connection } = stream;
    // After a reconnect, only their heartbeats show which services belong to one process.
    const onAcknowledged = (serviceId: string): void => {
      const service = plane.localState.services.get(serviceId);
      if (service !== undefined) siblings.add(connection, serviceId, service.addressHash);
    };
    return new HeartbeatSession(method, batcher, stream, flow, onAcknowledged);
  };
}

/**
 * One heartbeat stream. Heartbeats that arrive in one event-loop turn, or while a batch is being
 * processed, form the next batch, so that a busy stream needs few control plane calls.
 */
class HeartbeatSession implements RequestListener<HeartbeatRequest__Output> {
  #queue: Heartbeat[] = [];
  #isProcessing = false;
  #isPaused = false;
  readonly #deliveredCommands = new DeliveredCommands();
  /** Set when the stream has to end after the queue is processed. */
  #end: { readonly error?: unknown } | undefined;

  constructor(
    private readonly method: HeartbeatMethod,
    private readonly batcher: HeartbeatBatcher,
    private readonly stream: ResponseStream,
    private readonly flow: RequestFlow,
    private readonly onAcknowledged: (serviceId: string) => void,
  ) {}

  next(request: HeartbeatRequest__Output): void {
    this.#queue.push(this.#deliveredCommands.acknowledge(parseHeartbeat(request)));
    if (this.#queue.length >= GRPC_LIMITS.pendingHeartbeats && !this.#isPaused) {
      this.#isPaused = true;
      this.flow.pause();
    }
    if (this.#queue.length === 1) setImmediate(() => this.#process());
  }

  complete(): void {
    this.#end ??= {};
    this.#process();
  }

  fail(error: unknown): void {
    this.#end ??= { error };
    this.#process();
  }

  async #process(): Promise<void> {
    if (this.#isProcessing) return;
    this.#isProcessing = true;
    try {
      while (this.#queue.length > 0 && !this.stream.hasEnded) {
        const batch = this.#takeBatch();
        this.#respond(batch, await this.batcher.submit(batch));
      }
      if (this.#end !== undefined) this.stream.end(this.#end.error);
    } catch (error) {
      this.stream.end(error);
    }
    this.#isProcessing = false;
  }

  #takeBatch(): Heartbeat[] {
    const batch = this.#queue;
    this.#queue = [];
    if (this.#isPaused) {
      this.#isPaused = false;
      this.flow.resume();
    }
    return batch;
  }

  #respond(heartbeats: readonly Heartbeat[], answers: readonly HeartbeatResult[]): void {
    for (const [i, answer] of answers.entries()) {
      const { registrationId } = heartbeats[i]!;
      if (answer.acknowledged) this.onAcknowledged(answer.serviceId);
      const commands = this.#deliveredCommands.selectUndelivered(
        registrationId,
        answer.pendingCommands,
      );
      this.stream.send(encodeResponse(this.method, toHeartbeatResponse(answer, commands)));
    }
  }
}

function toHeartbeatResponse(
  { serviceId, acknowledged, remainingTtlMs }: HeartbeatResult,
  commands: HeartbeatCommands | undefined,
): HeartbeatResponse {
  const response = {
    acknowledged,
    next_heartbeat_deadline: toDuration(remainingTtlMs),
    service_id: serviceId,
  };
  if (commands === undefined) return response;
  return {
    ...response,
    commands: commands.commands.map(toRouterCommand),
    generations: Object.fromEntries(commands.generations),
  };
}
