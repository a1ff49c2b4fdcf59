import { Buffer } from "node:buffer";
import type { RecordId } from "../../../../../proto/gen/conveyor_etl/common/RecordId.ts";
import type { DeadRecord__Output } from "../../../../../proto/gen/conveyor_etl/router/DeadRecord.ts";
import type { DiscardDeadRecordsResponse__Output } from "../../../../../proto/gen/conveyor_etl/router/DiscardDeadRecordsResponse.ts";
import type { ReplayDeadRecordsResponse__Output } from "../../../../../proto/gen/conveyor_etl/router/ReplayDeadRecordsResponse.ts";
import type { SearchDeadRecordsResponse__Output } from "../../../../../proto/gen/conveyor_etl/router/SearchDeadRecordsResponse.ts";
import { API_LIMITS, ConveyorError, invalidArgument } from "../../../../base/mod.ts";
import { loadProtos } from "../../../grpc/rpc/protos.ts";
import {
  type DeadLetterId,
  findDeadLetters,
  formatDeadLetterIds,
  ID_FORMAT,
  parseDeadLetterId,
} from "../../../operations/mod.ts";
import type { DeadLetter } from "../contract.ts";
import { toRecord, toSearchCounts, toTime } from "../convert.ts";
import type { Handlers, Parameters } from "../handler.ts";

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
    const { letters: [found] } = await findDeadLetters(grpc, selection);
    if (found !== undefined) return toDeadLetter(id, found);
    const message = `pipeline ${JSON.stringify(pipeline_id)} has no dead letter ${id}`;
    throw new ConveyorError("not_found", message);
  },
  "POST /api/dead-letters/replay": async (selection, { grpc }) => {
    const { pipeline_id, stage_id = "", reason = "", ids = [], corrected = [], after = "" } =
      selection;
    const filter = { pipeline_id, stage_id, reason };
    const { exact } = await findDeadLetters(grpc, { ...filter, ids: ids.map(parseId) });
    const records: Correction[] = [];
    for (const { id, payload: { encoding, value } } of corrected) {
      const payload = Buffer.from(value, encoding === "text" ? "utf8" : encoding);
      const { exact } = await findDeadLetters(grpc, { ...filter, ids: [parseId(id)] });
      records.push(
        ...exact.ids.map((id, i) => ({ id, payload, checksum: exact.id_checksums[i]! })),
      );
    }
    const request = {
      ...filter,
      ...exact,
      limit,
      force: selection.force ?? false,
      committed: selection.committed ?? false,
      records: records.map(({ id, payload }) => ({ id, payload })),
      replaced_checksums: records.map(({ checksum }) => checksum),
    };
    const response = await untilChanged(
      after,
      (after) => grpc.call(loadProtos().admin.ReplayDeadRecords, { ...request, after }),
    );
    return { replayed: Number(response.replayed), ...toProgress(response) };
  },
  "POST /api/dead-letters/discard": async (selection, { grpc }) => {
    const { pipeline_id, stage_id = "", reason = "", ids = [], after = "" } = selection;
    const filter = { pipeline_id, stage_id, reason };
    const { exact } = await findDeadLetters(grpc, { ...filter, ids: ids.map(parseId) });
    const request = { ...filter, ...exact, limit };
    const response = await untilChanged(
      after,
      (after) => grpc.call(loadProtos().admin.DiscardDeadRecords, { ...request, after }),
    );
    return { discarded: Number(response.discarded), ...toProgress(response) };
  },
  "GET /api/dead-letters/search": async ({ limit = 0, ...search }, { grpc }) => {
    const request = { ...toSearchRequest(search), limit };
    const response = await grpc.call(loadProtos().admin.SearchDeadRecords, request);
    return { dead_letters: toList(response.records), ...toSearchProgress(response) };
  },
  "POST /api/dead-letters/replay-matching": async (input, { grpc }) => {
    const { force = false, committed = false, ...search } = input;
    const request = { ...toSearchRequest(search), force, committed };
    const response = await grpc.call(loadProtos().admin.ReplayMatchingDeadRecords, request);
    return { replayed: Number(response.matched), ...toSearchProgress(response) };
  },
  "POST /api/dead-letters/discard-matching": async (search, { grpc }) => {
    const { DiscardMatchingDeadRecords } = loadProtos().admin;
    const response = await grpc.call(DiscardMatchingDeadRecords, toSearchRequest(search));
    return { discarded: Number(response.matched), ...toSearchProgress(response) };
  },
} satisfies Partial<Handlers>;

function toSearchRequest(search: Parameters<"POST /api/dead-letters/discard-matching">) {
  const { pipeline_id, stage_id = "", reason = "", where, after = "" } = search;
  return { pipeline_id, stage_id, reason, where, after };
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

function toProgress(
  { next, unreachable_nodes }:
    | SearchDeadRecordsResponse__Output
    | ReplayDeadRecordsResponse__Output
    | DiscardDeadRecordsResponse__Output,
) {
  return { next: next || null, unreachable_nodes: unreachable_nodes.map(Number) };
}

function toDeadLetter(
  id: string,
  deadRecord: DeadRecord__Output,
  payloadLimit?: number,
): DeadLetter {
  const { record, pipeline_id, stage_id, node_id, error, attempts, failed_at } = deadRecord;
  return {
    ...{ id, pipeline_id, stage_id, error, attempts },
    node_id: Number(node_id),
    failed_at: toTime(failed_at) ?? new Date(0).toISOString(),
    record: toRecord(record, payloadLimit),
  };
}
