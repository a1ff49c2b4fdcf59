/** Reads a line of `--rejects`: as one of `dead export`, with all that a replay without a node needs. */
import * as z from "zod";
import { type Millis, tryParseJson } from "../../base/mod.ts";
import { ProtobufWriter } from "../../base/protobuf/mod.ts";
import { JsonObject, parseDeliveryId, withDeliveryId, withShape } from "../../model/record/mod.ts";
import type { RejectedRecord } from "../../loads/mod.ts";
import { ID_FORMAT, parseDeadLetterId } from "../../api/operations/dead_letter_ids.ts";
import { EXPORTED_RECORD, toBytes } from "./exported_record.ts";
import { REJECT_TYPES } from "./reject_types.ts";

const LINE = EXPORTED_RECORD.extend({
  pipeline_id: z.string(),
  stage_id: z.string(),
  place: z.string().optional(),
  sinks: z.array(z.string()).optional(),
  delivery_id: z.string().transform(parseDeliveryId).optional(),
  types: REJECT_TYPES.optional(),
  event_time: z.iso.datetime({ offset: true }).optional(),
});

/** Where and why a record has failed. */
export type RejectFailure = {
  readonly stageId: string;
  readonly error: string;
  readonly attempts: number;
  readonly failedAt: Millis;
};

/** A replay needs only the stage, so the other fields can be missing. */
export function readFailure(text: string): RejectFailure {
  const { stage_id = "", error = "", attempts, failed_at } = Object(tryParseJson(text));
  return {
    stageId: String(stage_id),
    error: String(error),
    attempts: Number(attempts) || 0,
    failedAt: Date.parse(failed_at) || 0,
  };
}

/** Returns the record of a line, or what is wrong with the line. */
export function readLine(text: string): Omit<RejectedRecord, "location"> | string {
  const parsed = LINE.safeParse(tryParseJson(text));
  if (!parsed.success) {
    const [{ path = [], message = "" } = {}] = parsed.error.issues;
    return path.length === 0 ? "is not a JSON object" : `${path.join(".")}: ${message}`;
  }
  const line = parsed.data;
  const id = parseDeadLetterId(line.id)?.id;
  if (id === undefined) return `id: must be ${ID_FORMAT}`;
  const payloadText = JsonObject.parse(text)?.get("payload") ?? line.payload_text;
  if ((payloadText ?? line.payload_base64) === undefined) {
    return "has no payload, payload_text or payload_base64";
  }
  const writer = new ProtobufWriter(text.length);
  writer.message(1, () => {
    writer.string(1, id.source_id ?? "");
    writer.numberOrZero(2, id.partition ?? 0);
    writer.numberOrZero(3, BigInt(String(id.sequence_number)));
    writer.bytes(4, toBytes(line.idempotency_key, line.idempotency_key_base64));
  });
  writer.string(2, line.record_type ?? "");
  writer.bytes(3, toBytes(line.key, line.key_base64));
  writer.bytes(4, toBytes(payloadText, line.payload_base64));
  for (const [name, value] of Object.entries(line.metadata ?? {})) writer.entry(5, name, value);
  if (line.event_time !== undefined) writeTime(writer, line.event_time);
  const record = line.delivery_id
    ? withDeliveryId(writer.finish(), line.delivery_id)
    : writer.finish();
  const { pipeline_id: pipelineId, stage_id: stageId, place, sinks } = line;
  return { pipelineId, stageId, place, sinks, record: withShape(record, line.types) };
}

function writeTime(writer: ProtobufWriter, time: string): void {
  const fraction = /\.(\d{1,9})/.exec(time)?.[1] ?? "";
  writer.message(6, () => {
    writer.numberOrZero(1, BigInt.asUintN(64, BigInt(Math.floor(Date.parse(time) / 1_000))));
    writer.numberOrZero(2, Number(fraction.padEnd(9, "0")));
  });
}
