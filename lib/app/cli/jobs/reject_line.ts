/** The lines of `--rejects`, as a job writes and replays them. */
import { Buffer } from "node:buffer";
import type { DeadRecord__Output } from "../../../../proto/gen/conveyor_etl/router/DeadRecord.ts";
import type { JobDeadLetter, RejectedRecord } from "../../../loads/mod.ts";
import {
  findDeliveryId,
  formatDeliveryId,
  splitAnnotation,
  toStoredShape,
  withoutLiterals,
} from "../../../model/record/mod.ts";
import { readLine } from "../../rejects/mod.ts";
import { deadLetterData } from "../dead_letters/dead_letter_data.ts";
import { CommandError } from "../errors.ts";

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
  const read = readLine(text);
  if (typeof read !== "string") return { location, ...read };
  throw new CommandError(`${location}: ${read}; correct or remove the line; nothing was replayed`);
}
