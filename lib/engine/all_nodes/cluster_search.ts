import { Buffer } from "node:buffer";
import { type NodeId, SEARCH_LIMITS } from "../../base/mod.ts";
import type { CallOptions } from "../../cluster/node/api.ts";
import { ProtobufWriter } from "../../base/protobuf/mod.ts";
import { writeTimestamp } from "../../model/record/mod.ts";
import { decodeDeadRecord } from "../dead_letters/dead_letter_reader.ts";
import type { DeadLetterRange } from "../dead_letters/dead_letter_manager.ts";
import type { RouterParts } from "../record_router.ts";
import {
  searchedRecord,
  type SearchQuery,
  type SearchResult,
} from "../dead_letters/dead_letter_search.ts";
import {
  compileWhere,
  NO_COUNTS,
  RecordSearch,
  sumCounts,
  writeCounts,
} from "../search/record_search.ts";
import { listCopiedLetters } from "./copied_letters.ts";
import { decodeCursor, encodeCursor } from "./dead_letter_pages.ts";
import { isUnreachable, type MemberCalls } from "./member_calls.ts";
import type { WaitingMatches } from "./messages.ts";
import { findUnadopted } from "./pending_adoptions.ts";
import type { WaitingQuery } from "./waiting_records.ts";

const NOTHING: SearchResult = { records: [], matched: 0, counts: NO_COUNTS };

export type ClusterSearchOptions = Pick<RouterParts, "clock" | "records">;

/** Finds records on all nodes. */
export class ClusterSearch {
  constructor(
    private readonly calls: MemberCalls,
    private readonly options: ClusterSearchOptions,
  ) {}

  /** Searches a part of one node's dead letters. Returns a `router.SearchDeadRecordsResponse`. */
  async searchDeadLetters(
    query: SearchQuery,
    cursor: string,
    limit: number,
    options: CallOptions,
  ): Promise<Buffer> {
    compileWhere(query.where);
    const [first, after, end = null] = cursor === "" ? [0, null] : decodeCursor(cursor);
    const [id, nextId] = (await this.calls.nodeIds(false)).filter((id) => id >= first);
    if (id === undefined) return encodeSearchResult(NOTHING, "", []);
    const range = id === first ? { after, end, limit } : { after: null, end: null, limit };
    const [result, unreachable] = await this.#searchNode(id, query, range, options);
    const next = result.next !== undefined
      ? encodeCursor([id, result.next.after, result.next.end])
      : nextId === undefined
      ? ""
      : encodeCursor([nextId, null]);
    return encodeSearchResult(result, next, unreachable);
  }

  async #searchNode(
    id: NodeId,
    query: SearchQuery,
    range: DeadLetterRange,
    options: CallOptions,
  ): Promise<readonly [result: SearchResult, unreachable: readonly NodeId[]]> {
    const { calls, options: { records, clock } } = this;
    try {
      const unadopted = await findUnadopted(calls, records, id, options);
      return [await calls.call(id, "search", { query, range }, options), unadopted];
    } catch (error) {
      if (!isUnreachable(error)) throw error;
    }
    if (query.action !== "list") return [NOTHING, [id]];
    const { after, limit, end } = range;
    const request = { filter: query.filter, after, limit, records: null };
    const page = await listCopiedLetters(calls, records, { ...request, origin: id }, [], options);
    const search = new RecordSearch(query.where, clock);
    const found = page.records.filter((encoded) => {
      const { record, ...failure } = decodeDeadRecord(encoded);
      return search.matches(searchedRecord(record, failure));
    }).map((encoded) => Buffer.from(encoded).toString("base64"));
    const next = page.next && { after: page.next, end };
    const { counts } = search;
    return [{ records: found, matched: found.length, counts, next }, page.isComplete ? [] : [id]];
  }

  /** Returns a `router.ListWaitingRecordsResponse`. */
  async listWaitingRecords(query: WaitingQuery): Promise<Buffer> {
    const { responses, unreachable } = await this.#findWaiting(query);
    const all = responses.flatMap(({ records }) => records);
    const writer = new ProtobufWriter();
    let bytes = 0;
    for (const waiting of all.sort((a, b) => a.since - b.since).slice(0, query.limit)) {
      const record = Buffer.from(waiting.record, "base64");
      if ((bytes += record.length) > SEARCH_LIMITS.waitingBytes) break;
      writer.message(1, () => {
        writer.bytes(1, record);
        writer.number(2, waiting.nodeId);
        writeTimestamp(writer, 3, waiting.since);
        writer.number(4, Number(waiting.isTruncated));
        writer.string(5, waiting.stageId);
      });
    }
    writer.numbers(2, unreachable);
    if (query.where !== "") writeCounts(writer, 3, sumCounts(responses.map((it) => it.counts)));
    return writer.finish();
  }

  async #findWaiting(
    query: WaitingQuery,
  ): Promise<{ responses: readonly WaitingMatches[]; unreachable: readonly NodeId[] }> {
    const { pipelineId, limit, where } = query;
    if (where !== "") {
      compileWhere(where);
      const timeoutMs = 2 * SEARCH_LIMITS.waitingSearchMs;
      return await this.calls.callAll("search_waiting", query, undefined, timeoutMs);
    }
    const { responses, unreachable } = await this.calls.callAll("waiting", { pipelineId, limit });
    return { responses: responses.map((records) => ({ records, counts: NO_COUNTS })), unreachable };
  }
}

/** `router.SearchDeadRecordsResponse`. */
export function encodeSearchResult(
  result: SearchResult,
  next: string,
  unreachable: readonly NodeId[],
): Buffer {
  const writer = new ProtobufWriter();
  for (const record of result.records) writer.bytes(1, Buffer.from(record, "base64"));
  writer.string(2, next);
  writer.number(3, result.matched);
  writeCounts(writer, 4, result.counts);
  writer.numbers(5, unreachable);
  return writer.finish();
}
