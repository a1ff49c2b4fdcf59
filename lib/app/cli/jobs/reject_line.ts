/** A line of `--rejects`: as one of `dead export`, with all that a replay without a node needs. */
import { Buffer } from "node:buffer";
import * as z from "zod";
import { tryParseJson } from "../../../base/mod.ts";
import type { DeadRecord__Output } from "../../../../proto/gen/conveyor_etl/router/DeadRecord.ts";
import type { JobDeadLetter, RejectedRecord } from "../../../loads/mod.ts";
import { ID_FORMAT, parseDeadLetterId } from "../../../api/operations/dead_letter_ids.ts";
import { ProtobufWriter } from "../../../base/protobuf/mod.ts";
import {
  findDeliveryId,
  formatDeliveryId,
  JsonObject,
  parseDeliveryId,
  splitAnnotation,
  toStoredShape,
  withDeliveryId,
  withoutLiterals,
  withShape,
} from "../../../model/record/mod.ts";
import { deadLetterData } from "../dead_letters/dead_letter_data.ts";
import { EXPORTED_RECORD, toBytes } from "../dead_letters/exported_record.ts";
import { CommandError } from "../errors.ts";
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

export function formatReject(
  letter: DeadRecord__Output,
  { place, sinks, record, metadata }: JobDeadLetter,
): string {
  const shape = record && splitAnnotation(record).shape;
  const id = record && findDeliveryId(record);
  const forReplay = {
    ...metadata && { metadata: { ...letter.record?.metadata, ...metadata } },
    place,
    sinks,
    types: shape && toStoredShape(withoutLiterals(shape)),
    delivery_id: id && formatDeliveryId(id),
  };
  const { payload, ...data } = deadLetterData(letter, "json");
  if (payload === undefined) return JSON.stringify({ ...data, ...forReplay });
  // As it is written: an object would move the fields whose names are numbers.
  const json = Buffer.from(letter.record?.payload ?? []).toString().replaceAll(/[\r\n]+/g, " ");
  return `${JSON.stringify({ ...data, ...forReplay }).slice(0, -1)},"payload":${json.trim()}}`;
}

/** Throws CommandError. */
export function parseReject(text: string, location: string): RejectedRecord {
  const refuse = (problem: string) =>
    new CommandError(`${location}: ${problem}; correct or remove the line; nothing was replayed`);
  const parsed = LINE.safeParse(tryParseJson(text));
  if (!parsed.success) {
    const [{ path = [], message = "" } = {}] = parsed.error.issues;
    throw refuse(path.length === 0 ? "is not a JSON object" : `${path.join(".")}: ${message}`);
  }
  const line = parsed.data;
  const id = parseDeadLetterId(line.id)?.id;
  if (id === undefined) throw refuse(`id: must be ${ID_FORMAT}`);
  const payloadText = JsonObject.parse(text)?.get("payload") ?? line.payload_text;
  if ((payloadText ?? line.payload_base64) === undefined) {
    throw refuse("has no payload, payload_text or payload_base64");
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
  return {
    location,
    pipelineId,
    stageId,
    place,
    sinks,
    record: withShape(record, line.types),
  };
}

function writeTime(writer: ProtobufWriter, time: string): void {
  const fraction = /\.(\d{1,9})/.exec(time)?.[1] ?? "";
  writer.message(6, () => {
    writer.numberOrZero(1, BigInt.asUintN(64, BigInt(Math.floor(Date.parse(time) / 1_000))));
    writer.numberOrZero(2, Number(fraction.padEnd(9, "0")));
  });
}
