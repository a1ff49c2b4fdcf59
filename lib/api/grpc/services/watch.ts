import type { Buffer } from "node:buffer";
import {
  ARRAY_BYTES,
  ConveyorError,
  GRPC_LIMITS,
  OldestKeys,
  type Revision,
} from "../../../base/mod.ts";
import type { WatchFlow, WatchItem, WatchListener } from "../../../cluster/node/api.ts";
import type { WatchServicesRequest__Output } from "../../../../proto/gen/conveyor_etl/registry/WatchServicesRequest.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { StreamHandler } from "../rpc/method_registrar.ts";
import { ResumableError } from "../rpc/status.ts";
import type { ResponseStream } from "../rpc/streams.ts";
import { parseRevision } from "../rpc/validation.ts";
import { parseServiceFilter } from "./requests.ts";
import { encodeServiceEvent } from "./service_writer.ts";

/** ServiceRegistry.WatchServices. */
export function watchHandler(
  context: HandlerContext,
): StreamHandler<WatchServicesRequest__Output> {
  const encoder = new EventEncoder(context);
  return (request, stream) => {
    const filter = parseServiceFilter(request, true);
    const startRevision = parseRevision("start_revision", request.start_revision);
    const options = stream.readOptions();
    const session = new WatchSession(encoder, context, stream, startRevision, request.bookmarks);
    const stop = context.plane.watchServices(
      // The first bookmark marks the end of the initial state, so the session always needs them.
      { ...options, filter, startRevision, sendBookmarks: true },
      session,
    );
    stream.onEnd(stop);
    context.unreadEvents.add(stream, () => session.endUnread());
  };
}

/** Caches encoded events, so that an event is encoded once for all watches. */
class EventEncoder {
  /** By revision, oldest first. */
  readonly #cache = new Map<Revision, EncodedItem>();
  readonly #oldestKeys = new OldestKeys(this.#cache);
  #cachedBytes = 0;

  constructor(private readonly context: HandlerContext) {}

  encode(item: WatchItem): Buffer {
    const cached = this.#cache.get(item.revision);
    if (cached !== undefined && isSameItem(cached.item, item)) return cached.message;
    const message = this.#encode(item);
    this.#store({ item, message }, cached);
    return message;
  }

  #store(encoded: EncodedItem, replaced: EncodedItem | undefined): void {
    this.#cache.set(encoded.item.revision, encoded);
    this.#cachedBytes += sizeOf(encoded) - (replaced === undefined ? 0 : sizeOf(replaced));
    while (this.#cachedBytes > GRPC_LIMITS.encodedEventBytes) {
      const oldest = this.#oldestKeys.take();
      if (oldest === undefined) return;
      const evicted = this.#cache.get(oldest);
      if (evicted !== undefined) this.#cachedBytes -= sizeOf(evicted);
      this.#cache.delete(oldest);
    }
  }

  #encode(item: WatchItem): Buffer {
    const { revision } = item;
    if (item.type === "bookmark") return encodeServiceEvent("bookmark", revision, undefined);
    const { kind, service } = item;
    const lastHeartbeat = this.context.plane.lastHeartbeat(service);
    return encodeServiceEvent(kind, revision, { service, lastHeartbeat });
  }
}

type EncodedItem = { readonly item: WatchItem; readonly message: Buffer };

function sizeOf({ message }: EncodedItem): number {
  return message.length + ARRAY_BYTES;
}

/** A revision alone doesn't identify an event: its kind depends on the watch's filter. */
function isSameItem(a: WatchItem, b: WatchItem): boolean {
  if (a.revision !== b.revision) return false;
  if (a.type === "bookmark" || b.type === "bookmark") return a.type === b.type;
  return a.kind === b.kind && a.service === b.service;
}

/** One watch stream. While its client does not read, its events wait in the history of the node. */
class WatchSession implements WatchListener {
  readonly flow: WatchFlow;
  /** All events up to this revision have been sent. Undefined during the initial state. */
  #resumeRevision: Revision | undefined;

  constructor(
    private readonly encoder: EventEncoder,
    private readonly context: HandlerContext,
    private readonly stream: ResponseStream,
    startRevision: Revision,
    private readonly sendsBookmarks: boolean,
  ) {
    this.#resumeRevision = startRevision === 0 ? undefined : startRevision;
    this.flow = {
      buffer: stream.unsent,
      maxUnreadBytes: context.unreadEvents.limitBytes,
      onTooFarBehind: () => this.endUnread(),
    };
  }

  next(item: WatchItem): void {
    if (item.type === "event" || this.sendsBookmarks) this.stream.send(this.encoder.encode(item));
    // The initial state isn't in order of all changes, so it can only be resumed after its end.
    if (item.type === "bookmark" || this.#resumeRevision !== undefined) {
      this.#resumeRevision = item.revision;
    }
  }

  end(error: Error): void {
    this.stream.end(error);
  }

  endUnread(): void {
    if (this.stream.hasEnded) return;
    this.context.observer.onWatchLimitReached?.();
    this.stream.end(tooFarBehind(this.#resumeRevision));
  }
}

function tooFarBehind(revision: Revision | undefined): ConveyorError {
  const cause = "unread events exceed grpc.max_unread_bytes or the history of changes";
  if (revision === undefined) {
    return new ConveyorError("out_of_range", `${cause} during the initial state; list again`);
  }
  const remedy =
    `resume with start_revision=${revision}, or with the revision of the last event received`;
  return new ResumableError("resource_exhausted", `${cause}; ${remedy}`, revision);
}
