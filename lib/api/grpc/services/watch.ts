import type { Buffer } from "node:buffer";
import { ARRAY_BYTES, GRPC_LIMITS, OldestKeys, type Revision } from "../../../base/mod.ts";
import type { WatchItem, WatchListener } from "../../../cluster/node/api.ts";
import type { WatchServicesRequest__Output } from "../../../../proto/gen/conveyor_etl/registry/WatchServicesRequest.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { StreamHandler } from "../rpc/method_registrar.ts";
import { ResumableError } from "../rpc/status.ts";
import type { ResponseStream } from "../rpc/streams.ts";
import { parseRevision } from "../rpc/validation.ts";
import type { WatchStream } from "../rpc/server/unread_budget.ts";
import { YieldingQueue } from "../rpc/yielding_queue.ts";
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
    stream.onEnd(() => {
      session.close();
      stop();
    });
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

/** One watch stream. If all watches together hold too much, it can end, and the client resumes it. */
class WatchSession implements WatchListener, WatchStream {
  readonly #queue: YieldingQueue<WatchItem>;
  #isInitialState: boolean;
  /** All events up to this revision have been sent. */
  #resumeRevision: Revision;
  #isEnding = false;

  constructor(
    private readonly encoder: EventEncoder,
    private readonly context: HandlerContext,
    private readonly stream: ResponseStream,
    startRevision: Revision,
    private readonly sendsBookmarks: boolean,
  ) {
    this.#isInitialState = startRevision === 0;
    this.#resumeRevision = startRevision;
    this.#queue = new YieldingQueue({
      timers: context.timers,
      deliver: (item) => this.#deliver(item),
      end: (error) => stream.end(error),
    });
  }

  isBehind(): boolean {
    const { unread } = this.context;
    if (this.#queue.hasWaiting) return true;
    if (!this.stream.isClientBehind) return !unread.maySendInitialState(this);
    unread.pauseInitialState(this);
    return true;
  }

  get canResume(): boolean {
    return !this.#isInitialState;
  }

  next(item: WatchItem): void {
    this.#queue.push(item);
  }

  end(error: Error): void {
    this.#queue.end(error);
  }

  close(): void {
    this.#queue.close();
    if (!this.#isEnding) this.context.unread.close(this);
  }

  #deliver(item: WatchItem): number {
    const bytes = item.type === "event" || this.sendsBookmarks ? this.#send(item) : 0;
    // The initial state isn't in order of all changes, so it can only be resumed after its end.
    if (item.type === "bookmark") this.#isInitialState = false;
    if (!this.#isInitialState) this.#resumeRevision = item.revision;
    this.context.unread.add(this, bytes);
    return bytes;
  }

  #send(item: WatchItem): number {
    const message = this.encoder.encode(item);
    this.stream.send(message);
    return message.length;
  }

  endAtLimit(): void {
    this.#queue.close();
    const { observer, timers, unread } = this.context;
    observer.onWatchLimitReached?.();
    const message = `${unread.limitMessage}; resume with ` +
      `start_revision=${this.#resumeRevision}, or with the revision of the last event received`;
    const error = new ResumableError("resource_exhausted", message, this.#resumeRevision);
    this.#isEnding = true;
    timers.after(GRPC_LIMITS.endDelayMs, () => {
      this.stream.endOrDisconnect(error, timers, () => unread.close(this));
    });
  }
}
