/** Every request about records that one node sends to another. The bytes of a released row never change. */
import { ConveyorError, NO_BYTES, type NodeId, type Revision } from "../base/mod.ts";
import type { CallOptions, ControlPlane } from "../cluster/node/api.ts";
import type { PartitionEpoch, PartitionId } from "../cluster/state/mod.ts";
import type { DeadLetterCount, DeadLetterKey } from "../cluster/storage/mod.ts";
import { decodeNodePage, encodeNodePage } from "./all_nodes/dead_letter_pages.ts";
import type * as all from "./all_nodes/messages.ts";
import type { RetireResponse } from "./all_nodes/node_removal.ts";
import type { PipelineProgress, PipelineSummary } from "./all_nodes/pipeline_progress.ts";
import type * as balance from "./balance/messages.ts";
import type { LetterDigests } from "./replication/letters/letter_digests.ts";
import * as copies from "./replication/nodes/messages.ts";
import { PUSH, PUSH_RESULT } from "./ownership/remote_push.ts";
import type {
  DeadLetterChange,
  DeadLetterRange,
  ReasonCounts,
} from "./dead_letters/dead_letter_manager.ts";
import type { SearchQuery, SearchResult } from "./dead_letters/dead_letter_search.ts";
import type { PipelineHistory } from "./history/mod.ts";
import type { TapFilter } from "./taps/tap.ts";
import { joinEvents, splitEvents } from "./taps/tap_event.ts";
import * as c from "./wire/peer_codecs.ts";

type Row<Request, Response> = {
  readonly request: c.RequestCodec<Request>;
  readonly response: c.Codec<Response>;
};

function row<In, Out>(request: c.RequestCodec<In>, response: c.Codec<Out>): Row<In, Out> {
  return { request, response };
}

/** A request about the copies that the receiver holds for the node `origin`. */
function withOrigin<T = unknown>(): c.RequestCodec<Readonly<T & { origin: NodeId }>> {
  return c.fields(c.encodeWithParts);
}

/** `isFull`: the file makes the older ones of its node and stage obsolete. */
type KeyFilePart = {
  readonly name: string;
  readonly at: number;
  readonly bytes: Uint8Array;
  readonly isFull: boolean;
};

const COPY_ROWS = {
  /** Returns the indexes of the copies whose epoch has ended. */
  records: row(copies.RECORDS, c.json<readonly number[]>()),
  keys: row(copies.KEYS, c.EMPTY),
  "letters/store": row(copies.LETTERS, c.NULL),
  "letters/remove": row(withOrigin<{ keys: readonly DeadLetterKey[] }>(), c.NULL),
  "letters/stages": row(withOrigin(), c.json<readonly DeadLetterCount[]>()),
  /** Returns the positions of which the holder has no copy. */
  "letters/compare": row(withOrigin<{ page: copies.LetterPage }>(), c.json<readonly number[]>()),
  /** Of the receiver's own dead letters. */
  "letters/digests": row(withOrigin<copies.StageCursor>(), c.json<LetterDigests>()),
  /** The holder has all, until `removalCount` rises; with null it no longer has. */
  "letters/complete": row(withOrigin<{ removalCount: number | null }>(), c.NULL),
  "letters/list": row(withOrigin<copies.StageCursor>(), copies.LISTED_LETTERS),
  inventory: row(
    withOrigin<{ partitions: readonly PartitionEpoch[] }>(),
    c.json<copies.Inventory>(),
  ),
  /** Deletes copies that an inventory has listed, unless the node has made a newer one for `origin`. */
  drop: row(withOrigin<{ token: string; partitions: readonly copies.PartitionSpans[] }>(), c.NULL),
  offer: row(c.fields<copies.Offer>(c.encodeWithParts), c.json<readonly copies.Holding[]>()),
  /** Returns the content of a copy that has the record; empty if there is none. */
  fetch: row(c.fields<PartitionId & { number: string }>(c.encodeWithParts), c.BYTES),
  room: row(c.fields<copies.RoomRequest>(c.encodeWithParts), c.json<copies.Room>()),
  /** Returns the `since` of its presence; null while it starts, or verifies its copies. */
  presence: row(c.fields(c.encodeWithParts), c.json<Revision | null>()),
};

const BALANCE_ROWS = {
  /** To the leader. Returns its term. */
  "balance/report": row(c.fields<balance.WorkloadReport>(), c.json<number>()),
  "balance/assign": row(c.fields<balance.AssignRequest>(), c.EMPTY),
  "balance/move": row(c.fields<balance.MoveRequest>(), c.EMPTY),
  /** Returns the sources whose partitions the node can take now. */
  "balance/offer": row(c.fields<balance.OfferRequest>(), c.json<readonly string[]>()),
};

const ROWS = {
  ...BALANCE_ROWS,
  ...COPY_ROWS,
  push: row(PUSH, PUSH_RESULT),
  progress: row(c.fields<{ pipelineId: string }>(), c.json<PipelineProgress>()),
  summaries: row(
    c.fields<all.SummaryRequest>(),
    c.json<readonly (readonly [pipelineId: string, PipelineSummary])[]>(),
  ),
  usage: row(c.fields(), c.json<all.NodeUsage>()),
  copied_letters: row(c.fields<{ origin: NodeId }>(), c.json<all.CopiedLetters>()),
  copied_positions: row(c.fields<{ origin: NodeId; stage: copies.StageKey }>(), c.json<number[]>()),
  /** Returns the sources of which it holds copies for that node. */
  copied_sources: row(c.fields<{ owner: NodeId }>(), c.json<readonly string[]>()),
  /** Returns why no node takes its copies; "" if one does. */
  copy_problem: row(c.fields(), c.TEXT),
  /** Returns the removed nodes whose dead letters it has yet to adopt. */
  unadopted: row(c.fields(), c.json<readonly NodeId[]>()),
  reasons: row(c.fields<{ pipelineId: string }>(), c.json<ReasonCounts>()),
  in_flight: row(c.fields<{ serviceId: string }>(), c.json<number>()),
  list: row(c.fields<all.ListRequest>(), { encode: encodeNodePage, decode: decodeNodePage }),
  replay: row(c.fields<all.ChangeRequest>(), c.json<DeadLetterChange>()),
  discard: row(c.fields<all.ChangeRequest>(), c.json<DeadLetterChange>()),
  search: row(c.fields<{ query: SearchQuery; range: DeadLetterRange }>(), c.json<SearchResult>()),
  history: row(c.fields<{ pipelineId: string; from: number }>(), c.json<PipelineHistory>()),
  adopt_history: row(c.fields<{ pipelineId: string; history: PipelineHistory }>(), c.EMPTY),
  /** Returns the size of the receiver's copy of the file. */
  dedupe_keys: row(
    c.packed(
      c.encodeWithParts,
      ({ bytes, ...fields }: KeyFilePart) => ({ fields, parts: [bytes] }),
      ({ fields, parts: [bytes = NO_BYTES] }) => ({ ...fields, bytes }),
    ),
    c.json<number>(),
  ),
  waiting: row(c.fields<{ pipelineId: string; limit: number }>(), c.json<all.WaitingRecord[]>()),
  search_waiting: row(
    c.fields<{ pipelineId: string; limit: number; where: string }>(),
    c.json<all.WaitingMatches>(),
  ),
  tap: row(c.fields<{ id: string; filter: TapFilter }>(), {
    encode: joinEvents,
    decode: splitEvents,
  }),
  release: row(c.fields<{ sourceId: string; partitions: readonly number[] }>(), c.EMPTY),
  retire: row(c.fields<{ successors: readonly NodeId[] }>(), c.json<RetireResponse>()),
  /** The offset is a decimal. Returns the revision of the reset. */
  reset_offset: row(
    c.fields<PartitionId & { offset: string }>(),
    c.converted(c.TEXT, (revision: Revision) => `${revision}`, Number),
  ),
};

export type RequestType = keyof typeof ROWS;
export type CopyRequestType = keyof typeof COPY_ROWS;
export type BalanceRequestType = keyof typeof BALANCE_ROWS;
export type RequestOf<T extends RequestType> = ReturnType<typeof ROWS[T]["request"]["decode"]>;
export type ResponseOf<T extends RequestType> = ReturnType<typeof ROWS[T]["response"]["decode"]>;

export type PeerHandlers<Types extends RequestType = RequestType> = {
  readonly [T in Types]: (request: RequestOf<T>) => ResponseOf<T> | Promise<ResponseOf<T>>;
};

/** As a mapped type, so that a generic `T` selects the request and response of one row. */
export const PEER_REQUESTS: { readonly [T in RequestType]: Row<RequestOf<T>, ResponseOf<T>> } =
  ROWS;

/** Encodes a request once. The returned function sends it to a node, and fails with ConveyorError. */
export function prepareCall<T extends RequestType>(
  plane: Pick<ControlPlane, "callMember">,
  type: T,
  request: RequestOf<T>,
): (id: NodeId, options?: CallOptions) => Promise<ResponseOf<T>> {
  const codecs = PEER_REQUESTS[type];
  const bytes = codecs.request.encode(type, request);
  return (id, options) => plane.callMember(id, bytes, options).then(codecs.response.decode);
}

/** Answers the request of another node. */
export async function answerPeer(
  handlers: Partial<PeerHandlers>,
  bytes: Uint8Array,
): Promise<Uint8Array> {
  try {
    const frame = c.decodeFrame(bytes);
    return await answer(handlers, frame.type as RequestType, frame);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw new ConveyorError("invalid_argument", "malformed request from another node");
  }
}

async function answer<T extends RequestType>(
  handlers: Partial<PeerHandlers>,
  type: T,
  frame: c.Frame,
): Promise<Uint8Array> {
  const handle: PeerHandlers[T] | undefined = handlers[type];
  if (handle === undefined || !Object.hasOwn(PEER_REQUESTS, type)) {
    // Sent by a newer version.
    throw new ConveyorError("unimplemented", `unknown request ${JSON.stringify(type)}`);
  }
  const { request, response } = PEER_REQUESTS[type];
  return response.encode(await handle(request.decode(frame)));
}
