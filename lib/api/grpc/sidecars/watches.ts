import type { Buffer } from "node:buffer";
import { ConveyorError } from "../../../base/mod.ts";
import type { SidecarItem } from "../../../cluster/node/api.ts";
import type { AssignmentChange } from "../../../cluster/state/mod.ts";
import type { PipelineAssignmentEvent } from "../../../../proto/gen/conveyor_etl/sidecar/PipelineAssignmentEvent.ts";
import type { WatchAssignmentsRequest__Output } from "../../../../proto/gen/conveyor_etl/sidecar/WatchAssignmentsRequest.ts";
import { encodeResponse, type Method } from "../rpc/encoding/codec.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { StreamHandler } from "../rpc/method_registrar.ts";
import type { ResponseStream } from "../rpc/streams.ts";
import { requireId } from "../rpc/validation.ts";
import { withoutPool } from "../rpc/send_queue.ts";
import { YieldingQueue } from "../rpc/yielding_queue.ts";
import { toAssignmentEvent } from "./responses.ts";
import type { SidecarEvent } from "../../../../proto/gen/conveyor_etl/sidecar/SidecarEvent.ts";
import { toSidecarInfo } from "./sidecar_list.ts";

type WatchMethod = Method<WatchAssignmentsRequest__Output, PipelineAssignmentEvent>;

/** SidecarCoordinator.WatchPipelineAssignments. */
export function assignmentWatchHandler(
  method: WatchMethod,
  context: HandlerContext,
): StreamHandler<WatchAssignmentsRequest__Output> {
  return (request, stream) => {
    const sidecarId = requireId("sidecar_id", request.sidecar_id);
    const encode = (change: AssignmentChange) => encodeResponse(method, toAssignmentEvent(change));
    const session = new WatchSession(encode, context, stream, "assignments");
    session.stopWith(context.plane.watchAssignments(sidecarId, stream.readOptions(), session));
  };
}

/** SidecarCoordinator.WatchSidecars. */
export function sidecarWatchHandler(
  method: Method<unknown, SidecarEvent>,
  context: HandlerContext,
): StreamHandler<unknown> {
  // All watches get the same item for a change, and so share its message.
  const messages = new WeakMap<SidecarItem, Buffer>();
  const encode = (item: SidecarItem): Buffer => {
    return messages.getOrInsertComputed(item, () =>
      withoutPool(encodeResponse(method, {
        sidecar: item.type === "changed" ? toSidecarInfo(item.sidecar, item.assignments) : null,
        removed_id: item.type === "removed" ? item.sidecarId : "",
        revision: item.revision,
      })));
  };
  return (_request, stream) => {
    const session = new WatchSession(encode, context, stream, "sidecars");
    session.stopWith(context.plane.watchSidecars(stream.readOptions(), session));
  };
}

/** One watch stream. These changes have no history, so they wait in the stream while its client does not read. */
class WatchSession<Change> {
  readonly #queue: YieldingQueue<Change>;

  constructor(
    private readonly encode: (change: Change) => Buffer,
    private readonly context: HandlerContext,
    private readonly stream: ResponseStream,
    private readonly subject: string,
  ) {
    this.#queue = new YieldingQueue({
      timers: context.timers,
      deliver: (change) => this.#deliver(change),
      end: (error) => stream.end(error),
    });
    context.unreadEvents.add(stream, () => this.#endUnread());
  }

  next(change: Change): void {
    this.#queue.push(change);
  }

  end(error: Error): void {
    this.#queue.end(error);
  }

  stopWith(stop: () => void): void {
    this.stream.onEnd(() => {
      this.#queue.close();
      stop();
    });
  }

  #deliver(change: Change): number {
    const message = this.encode(change);
    this.stream.send(message);
    return message.length;
  }

  #endUnread(): void {
    if (this.stream.hasEnded) return;
    this.context.observer.onWatchLimitReached?.();
    const message = "unread events exceed grpc.max_unread_bytes; watch again: " +
      `the new stream starts with all current ${this.subject}`;
    this.stream.end(new ConveyorError("resource_exhausted", message));
  }
}
