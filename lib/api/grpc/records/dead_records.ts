import { Buffer } from "node:buffer";
import { ConveyorError, DELIVERY_LIMITS, equalBytes, RECORD_LIMITS } from "../../../base/mod.ts";
import {
  type ClusterDeadLetters,
  encodeFullRecordId,
  type SelectedRecord,
} from "../../../engine/mod.ts";
import type { Record__Output } from "../../../../proto/gen/conveyor_etl/common/Record.ts";
import type { RecordId__Output } from "../../../../proto/gen/conveyor_etl/common/RecordId.ts";
import type { RouterAdminDefinition } from "../../../../proto/gen/conveyor_etl/router/RouterAdmin.ts";
import { type MethodRegistrar, singleChunk } from "../rpc/method_registrar.ts";
import { withoutPayload } from "../rpc/record_texts.ts";
import { checkCount, checkId, checkName, checkPageSize, RequestErrors } from "../rpc/validation.ts";
import { encodeRecord } from "./encode_record.ts";

/** Selects dead letters. An empty `stageId` selects all stages. */
type DeadLetterFilter = {
  readonly pipelineId: string;
  readonly stageId: string;
  readonly reason?: string;
};

/** The dead letters of all nodes. */
export type DeadRecordAccess = Pick<
  ClusterDeadLetters,
  "listDeadLetters" | "deadLetterReasons" | "replayDeadLetters" | "discardDeadLetters"
>;

/** RouterAdmin.ListDeadRecords, ReplayDeadRecords and DiscardDeadRecords. */
export function addDeadRecords(
  methods: MethodRegistrar,
  definition: RouterAdminDefinition,
  deadRecords: DeadRecordAccess,
): void {
  const { ListDeadRecords, ReplayDeadRecords, DiscardDeadRecords } = definition;
  methods.unary(definition.ListDeadLetterReasons, async (request, call) => {
    const errors = new RequestErrors();
    checkName(errors, "pipeline_id", request.pipeline_id);
    errors.throwIfAny();
    const { reasons, isComplete, unreachable } = await deadRecords.deadLetterReasons(
      request.pipeline_id,
    );
    const readable = reasons.filter(({ pipelineId }) => call.access.mayUse(pipelineId));
    return {
      reasons: (call.access.seesRecords ? readable : countByStage(readable)).map(
        ({ pipelineId, stageId, reason, count }) => {
          return { pipeline_id: pipelineId, stage_id: stageId, reason, count };
        },
      ),
      incomplete: !isComplete,
      unreachable_nodes: [...unreachable],
    };
  });

  methods.unaryChunked(ListDeadRecords, async (request, call) => {
    const { pipeline_id: pipelineId, stage_id: stageId, limit, after } = request;
    const { deadLetterPageSize } = DELIVERY_LIMITS;
    const errors = new RequestErrors();
    checkName(errors, "pipeline_id", pipelineId);
    checkName(errors, "stage_id", stageId);
    checkPageSize(errors, limit, deadLetterPageSize);
    checkCount(errors, "ids", request.ids.length, DELIVERY_LIMITS.replayIds);
    errors.throwIfAny();
    const { seesRecords } = call.access;
    // A checksum or a reason would confirm a guess of the payload.
    if (!seesRecords && (request.ids.length > 0 || request.reason !== "")) {
      const message =
        "this client may see no payload, so it can list dead letters but not select them";
      throw new ConveyorError("permission_denied", message);
    }
    const { consistency, ...options } = call.readOptions();
    const page = await deadRecords.listDeadLetters(
      { pipelineId, stageId, ...reasonIn(request) },
      after,
      limit || deadLetterPageSize,
      { ...options, local: consistency === "stale", selected: selectedIds(request) },
    );
    if (seesRecords) return singleChunk(page);
    const { records, ...rest } = ListDeadRecords.responseDeserialize(Buffer.from(page));
    const hidden = { ...rest, records: records.map(withoutPayload), payloads_hidden: true };
    return singleChunk(ListDeadRecords.responseSerialize(hidden));
  });

  methods.unary(ReplayDeadRecords, async (request, call) => {
    const errors = new RequestErrors();
    const filter = checkSelection(errors, request);
    const corrected = checkCorrections(errors, request.records, request.replaced_checksums);
    errors.throwIfAny();
    const selected = [...corrected, ...selectedIds(request) ?? []];
    // Without any id, all dead letters are replayed.
    const records = selected.length > 0 ? selected : undefined;
    const options = changeOptions(request, call);
    const { count, next, unreachable } = await deadRecords.replayDeadLetters(
      {
        ...filter,
        ...(request.force && { isForced: true }),
        ...(request.committed && { needsCommit: true }),
      },
      records,
      options,
    );
    return { replayed: count, next, unreachable_nodes: [...unreachable] };
  });

  methods.unary(DiscardDeadRecords, async (request, call) => {
    const errors = new RequestErrors();
    const filter = checkSelection(errors, request);
    errors.throwIfAny();
    const options = changeOptions(request, call);
    const records = selectedIds(request);
    const { count, next, unreachable } = await deadRecords.discardDeadLetters(
      filter,
      records,
      options,
    );
    return { discarded: count, next, unreachable_nodes: [...unreachable] };
  });
}

type ReasonCount = Awaited<ReturnType<DeadRecordAccess["deadLetterReasons"]>>["reasons"][number];

/** A reason can have a value of a record without quotes, so these counts have none. */
function countByStage(reasons: readonly ReasonCount[]): ReasonCount[] {
  const stages = new Map<string, ReasonCount>();
  for (const one of reasons) {
    const key = JSON.stringify([one.pipelineId, one.stageId]);
    stages.set(key, { ...one, reason: "", count: one.count + (stages.get(key)?.count ?? 0) });
  }
  return [...stages.values()];
}

/** Without any id, all dead letters are selected. */
function selectedIds({ ids, id_checksums = [] }: RequestIds): SelectedRecord[] | undefined {
  if (ids.length === 0) return undefined;
  return ids.map((id, i) => ({ id: toEncodedId(id), checksum: id_checksums[i] }));
}

type RequestIds = {
  readonly ids: readonly RecordId__Output[];
  readonly id_checksums?: readonly number[];
};

function changeOptions(
  { after, limit }: { readonly after: string; readonly limit: number },
  { signal }: { readonly signal?: AbortSignal },
): Parameters<DeadRecordAccess["replayDeadLetters"]>[2] {
  return { after, limit, ...(signal && { signal }) };
}

function reasonIn({ reason }: { readonly reason: string }): Pick<DeadLetterFilter, "reason"> {
  return reason === "" ? {} : { reason };
}

function checkSelection(
  errors: RequestErrors,
  { pipeline_id: pipelineId, stage_id: stageId, ids, id_checksums = [], reason }: RequestIds & {
    readonly pipeline_id: string;
    readonly stage_id: string;
    readonly reason: string;
  },
): DeadLetterFilter {
  checkId(errors, "pipeline_id", pipelineId);
  checkName(errors, "stage_id", stageId);
  checkCount(errors, "ids", ids.length, DELIVERY_LIMITS.replayIds);
  checkChecksums(errors, "id_checksums", id_checksums, ids.length);
  return { pipelineId, stageId, ...reasonIn({ reason }) };
}

function checkChecksums(
  errors: RequestErrors,
  path: string,
  { length }: readonly number[],
  expected: number,
): void {
  if (length === 0 || length === expected) return;
  errors.add(path, `has ${length} entries, must have ${expected} or none`);
}

/** Records that replace the dead letters with the same ids. */
function checkCorrections(
  errors: RequestErrors,
  records: readonly Record__Output[],
  checksums: readonly number[],
): SelectedRecord[] {
  if (!checkCount(errors, "records", records.length, DELIVERY_LIMITS.replayIds)) return [];
  checkChecksums(errors, "replaced_checksums", checksums, records.length);
  const corrected = new Map<string, SelectedRecord>();
  for (const [i, record] of records.entries()) {
    const path = `records[${i}]`;
    if (record.id === null) {
      errors.add(`${path}.id`, "is missing");
      continue;
    }
    const id = toEncodedId(record.id);
    const checksum = checksums[i];
    const key = `${checksum} ${Buffer.from(id).toString("latin1")}`;
    const encoded = encodeRecord(record);
    const earlier = corrected.get(key)?.record;
    // Equal outputs of a transform have equal lines in an export.
    const isRepeated = checksum !== undefined && equalBytes(earlier ?? encoded, encoded);
    if (earlier !== undefined && !isRepeated) errors.add(`${path}.id`, "is a duplicate");
    if (encoded.length > RECORD_LIMITS.recordBytes) {
      errors.add(path, `is ${encoded.length} bytes, the limit is ${RECORD_LIMITS.recordBytes}`);
    }
    corrected.set(key, { id, record: encoded, ...(checksum !== undefined && { checksum }) });
  }
  return [...corrected.values()];
}

function toEncodedId(id: RecordId__Output): Uint8Array {
  return encodeFullRecordId({
    sourceId: id.source_id,
    partition: id.partition,
    sequence: BigInt(id.sequence_number),
    key: toBytes(id.idempotency_key),
  });
}

function toBytes(value: Uint8Array | string): Uint8Array {
  return typeof value === "string" ? new TextEncoder().encode(value) : value;
}
