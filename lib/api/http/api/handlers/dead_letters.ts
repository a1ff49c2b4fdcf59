import { Buffer } from "node:buffer";
import type { RecordId } from "../../../../../proto/gen/conveyor_etl/common/RecordId.ts";
import type { DeadRecord__Output } from "../../../../../proto/gen/conveyor_etl/router/DeadRecord.ts";
import type { DiscardDeadRecordsResponse__Output } from "../../../../../proto/gen/conveyor_etl/router/DiscardDeadRecordsResponse.ts";
import type { ReplayDeadRecordsResponse__Output } from "../../../../../proto/gen/conveyor_etl/router/ReplayDeadRecordsResponse.ts";
import type { SearchDeadRecordsRequest } from "../../../../../proto/gen/conveyor_etl/router/SearchDeadRecordsRequest.ts";
import type { SearchDeadRecordsResponse__Output } from "../../../../../proto/gen/conveyor_etl/router/SearchDeadRecordsResponse.ts";
import { API_LIMITS, ConveyorError, invalidArgument } from "../../../../base/mod.ts";
import { loadProtos } from "../../../grpc/rpc/protos.ts";
import {
  addPart,
  type ChangeTally,
  type DeadLetterId,
  type DeadLetterSelection,
  describeChange,
  findDeadLetters,
  formatDeadLetterIds,
  type FoundDeadLetters,
  hasMark,
  ID_FORMAT,
  NO_DISCARDS,
  notFoundOn,
  parseDeadLetterId,
  pollReplay,
  requireFailedAt,
  startReplay,
} from "../../../operations/mod.ts";
import type { DeadLetter, Output } from "../contract.ts";
import { toRecord, toSearchCounts, toTime } from "../convert.ts";
import type { ApiCaller, Handlers, Parameters } from "../handler.ts";

const { pageSize, deadLettersPerRequest: limit } = API_LIMITS;

export const DEAD_LETTER_HANDLERS = {
  "GET /api/dead-letters": async (parameters, { grpc }) => {
    const { pipeline_id, stage_id = "", reason = "", limit = pageSize, after = "" } = parameters;
    const request = { pipeline_id, stage_id, reason, limit, after };
    const { ListDeadRecords } = loadProtos().admin;
    const { records, next, unreachable_nodes } = await grpc.call(ListDeadRecords, request);
    return {
      dead_letters: toList(records),
      next: next || null,
      unreachable_nodes: unreachable_nodes.map(Number),
    };
  },
  "GET /api/dead-letters/reasons": async ({ pipeline_id = "" }, { grpc }) => {
    const { ListDeadLetterReasons } = loadProtos().admin;
    const { reasons, incomplete, unreachable_nodes } = await grpc.call(ListDeadLetterReasons, {
      pipeline_id,
    });
    return {
      reasons: reasons.map((one) => ({ ...one, count: Number(one.count) })),
      is_complete: !incomplete,
      unreachable_nodes: unreachable_nodes.map(Number),
    };
  },
  "GET /api/dead-letters/{pipeline_id}/{id}": async (parameters, { grpc }) => {
    const { pipeline_id, id, stage_id = "" } = parameters;
    const selection = { pipeline_id, stage_id, reason: "", ids: [parseId(id)] };
    const { letters: [found], unreachableNodes } = await findDeadLetters(grpc, selection);
    if (found !== undefined) return toDeadLetter(id, found);
    if (unreachableNodes.size > 0) {
      throw new ConveyorError("unavailable", `dead letter ${id} ${notFoundOn(unreachableNodes)}`);
    }
    const message = `pipeline ${JSON.stringify(pipeline_id)} has no dead letter ${id}`;
    throw new ConveyorError("not_found", message);
  },
  "GET /api/dead-letters/count": async (search, { grpc }) => {
    const request = { ...toSearchRequest(search), count_only: true };
    const response = await grpc.call(loadProtos().admin.SearchDeadRecords, request);
    const { matched, mark } = response;
    return { count: Number(matched), mark: mark || null, ...toSearchProgress(response) };
  },
  "POST /api/dead-letters/replay": async (selection, { grpc }) => {
    if (isMarked(selection)) return withoutSearch(await replayMatching(selection, grpc));
    const { pipeline_id, ids = [], corrected = [], after = "", force = false } = selection;
    const exact = await findShown(grpc, selection, ids);
    const records: Correction[] = [];
    for (const { id, payload: { encoding, value } } of corrected) {
      const payload = Buffer.from(value, encoding === "text" ? "utf8" : encoding);
      const exact = await findShown(grpc, selection, [id]);
      records.push(
        ...exact.ids.map((id, i) => ({ id, payload, checksum: exact.id_checksums[i]! })),
      );
    }
    const request = {
      ...toFilter(selection),
      ...exact,
      limit,
      force,
      committed: selection.committed ?? false,
      records: records.map(({ id, payload }) => ({ id, payload })),
      replaced_checksums: records.map(({ checksum }) => checksum),
    };
    const tally = selection.tally ?? (await startReplay(grpc, pipeline_id, force)).tally;
    const response = await untilChanged(
      after,
      (after) => grpc.call(loadProtos().admin.ReplayDeadRecords, { ...request, after }),
    );
    const replayed = Number(response.replayed);
    return { replayed, ...toChange(tally, replayed, response) };
  },
  "POST /api/dead-letters/outcome": async ({ pipeline_id, tally }, { grpc }) =>
    toResult(tally.state === "requeued" ? await pollReplay(grpc, pipeline_id, tally) : tally),
  "POST /api/dead-letters/discard": async (selection, { grpc }) => {
    if (isMarked(selection)) return withoutSearch(await discardMatching(selection, grpc));
    const { ids = [], after = "", tally = NO_DISCARDS } = selection;
    const request = { ...toFilter(selection), ...await findShown(grpc, selection, ids), limit };
    const response = await untilChanged(
      after,
      (after) => grpc.call(loadProtos().admin.DiscardDeadRecords, { ...request, after }),
    );
    const discarded = Number(response.discarded);
    return { discarded, ...toChange(tally, discarded, response) };
  },
  "GET /api/dead-letters/search": async ({ limit = 0, ...search }, { grpc }) => {
    const request = { ...toSearchRequest(search), limit };
    const response = await grpc.call(loadProtos().admin.SearchDeadRecords, request);
    return { dead_letters: toList(response.records), ...toSearchProgress(response) };
  },
  "POST /api/dead-letters/replay-matching": (input, { grpc }) => replayMatching(input, grpc),
  "POST /api/dead-letters/discard-matching": (input, { grpc }) => discardMatching(input, grpc),
} satisfies Partial<Handlers>;

type Selection = Parameters<"POST /api/dead-letters/replay">;
type Search = Parameters<"GET /api/dead-letters/count">;
type Matching = Search & Pick<Selection, "tally" | "force" | "committed">;
type Part = { readonly next: string; readonly unreachable_nodes: readonly string[] };
type Progress = { next: string | null; unreachable_nodes: number[] };
type Result = Output<"POST /api/dead-letters/outcome">;

/** The methods that take ids refuse a mark. */
function isMarked({ after = "", ids, corrected }: Selection): boolean {
  return hasMark(after) && ids === undefined && corrected === undefined;
}

function withoutSearch<T extends { search: unknown }>(
  { search: _, ...rest }: T,
): Omit<T, "search"> {
  return rest;
}

async function replayMatching(
  input: Matching,
  grpc: ApiCaller,
): Promise<Output<"POST /api/dead-letters/replay-matching">> {
  const { pipeline_id, force = false, committed = false } = input;
  const tally = input.tally ?? (await startReplay(grpc, pipeline_id, force)).tally;
  const request = { ...toSearchRequest(input), force, committed };
  const response = await grpc.call(loadProtos().admin.ReplayMatchingDeadRecords, request);
  const replayed = Number(response.matched);
  const search = toSearchCounts(response.counts);
  return { replayed, search, ...toChange(tally, replayed, response) };
}

async function discardMatching(
  input: Matching,
  grpc: ApiCaller,
): Promise<Output<"POST /api/dead-letters/discard-matching">> {
  const { DiscardMatchingDeadRecords } = loadProtos().admin;
  const response = await grpc.call(DiscardMatchingDeadRecords, toSearchRequest(input));
  const discarded = Number(response.matched);
  const search = toSearchCounts(response.counts);
  return { discarded, search, ...toChange(input.tally ?? NO_DISCARDS, discarded, response) };
}

async function findShown(
  grpc: ApiCaller,
  selection: Selection,
  ids: readonly string[],
): Promise<FoundDeadLetters["exact"]> {
  const wanted = { ...toFilter(selection), ids: ids.map(parseId) };
  const found = await findDeadLetters(grpc, wanted);
  if (selection.failed_at !== undefined) requireFailedAt(found, wanted.ids, selection.failed_at);
  return found.exact;
}

function toFilter(
  { pipeline_id, stage_id = "", reason = "" }: Search,
): Omit<DeadLetterSelection, "ids"> {
  return { pipeline_id, stage_id, reason };
}

function toSearchRequest(search: Search): SearchDeadRecordsRequest {
  return { ...toFilter(search), where: search.where ?? "", after: search.after ?? "" };
}

function toChange(before: ChangeTally, count: number, part: Part): Progress & Result {
  return { ...toProgress(part), ...toResult(addPart(before, count, part.unreachable_nodes)) };
}

function toResult(tally: ChangeTally): Result {
  return { tally, message: Object.values(describeChange(tally)).filter(Boolean).join("; ") };
}

function toSearchProgress(response: SearchDeadRecordsResponse__Output) {
  return { search: toSearchCounts(response.counts), ...toProgress(response) };
}

function toList(records: readonly DeadRecord__Output[]): DeadLetter[] {
  const ids = formatDeadLetterIds(records);
  return records.map((it, i) => toDeadLetter(ids[i]!, it, API_LIMITS.listedPayloadBytes));
}

type Correction = { readonly id: RecordId; readonly payload: Buffer; readonly checksum: number };

function parseId(text: string): DeadLetterId {
  const id = parseDeadLetterId(text);
  if (id !== undefined) return id;
  const message = `must be ${ID_FORMAT}, got ${JSON.stringify(text)}`;
  throw invalidArgument([{ path: "id", message }]);
}

/** A node that searches many dead letters for ids can answer before it has found one. */
async function untilChanged<
  Response extends ReplayDeadRecordsResponse__Output | DiscardDeadRecordsResponse__Output,
>(start: string, change: (after: string) => Promise<Response>): Promise<Response> {
  for (let after = start;;) {
    const response = await change(after);
    const count = "replayed" in response ? response.replayed : response.discarded;
    if (Number(count) > 0 || response.next === "") return response;
    after = response.next;
  }
}

function toProgress({ next, unreachable_nodes }: Part): Progress {
  return { next: next || null, unreachable_nodes: unreachable_nodes.map(Number) };
}

function failedAtOf({ failed_at }: DeadRecord__Output): string {
  return toTime(failed_at) ?? new Date(0).toISOString();
}

function toDeadLetter(
  id: string,
  deadRecord: DeadRecord__Output,
  payloadLimit?: number,
): DeadLetter {
  const { record, pipeline_id, stage_id, node_id, error, attempts } = deadRecord;
  return {
    ...{ id, pipeline_id, stage_id, error, attempts },
    node_id: Number(node_id),
    failed_at: failedAtOf(deadRecord),
    record: toRecord(record, payloadLimit),
  };
}
