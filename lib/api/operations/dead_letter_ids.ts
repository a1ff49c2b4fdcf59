/** The ids by which commands, the HTTP API and the web page name dead letters. */
import { Buffer } from "node:buffer";
import { crc32 } from "node:zlib";
import type { RecordId } from "../../../proto/gen/conveyor_etl/common/RecordId.ts";
import type { DeadRecord__Output } from "../../../proto/gen/conveyor_etl/router/DeadRecord.ts";

/** Without a key it matches every key, and without a checksum every payload. */
export type DeadLetterId = {
  readonly id: RecordId & { readonly idempotency_key: Buffer };
  /** CRC-32 of the payload: the outputs of a transform can share the id of a record. */
  readonly checksum?: number;
};

export const ID_FORMAT = "SOURCE/PARTITION/SEQUENCE[#KEY][~CHECKSUM]";

/** The source id can contain slashes. */
const PATTERN = /^(.+)\/(\d{1,10})\/(\d{1,20})(?:#([\w-]+))?(?:~([\da-f]{8}))?$/s;

/** Whether `text` starts with the mark of a count, which names many dead letters. */
export function hasMark(text: string): boolean {
  return /^\d+-[\da-f]+@/.test(text);
}

/** Undefined if `text` is not an id. */
export function parseDeadLetterId(text: string): DeadLetterId | undefined {
  const [, source_id, partition, sequence_number, key = "", checksum] = PATTERN.exec(text) ?? [];
  if (source_id === undefined || sequence_number === undefined) return undefined;
  const idempotency_key = Buffer.from(key, "base64url");
  return {
    id: { source_id, partition: Number(partition), sequence_number, idempotency_key },
    ...(checksum !== undefined && { checksum: Number.parseInt(checksum, 16) }),
  };
}

/** "" without an id. */
export function formatRecordId(id: RecordId | null | undefined, checksum?: number): string {
  if (!id) return "";
  const key = Buffer.from(id.idempotency_key ?? "").toString("base64url");
  return placeOf(id) + (key && `#${key}`) +
    (checksum === undefined ? "" : `~${checksum.toString(16).padStart(8, "0")}`);
}

/** The shortest id of each letter that names no other record among `letters`. */
export function formatDeadLetterIds(letters: readonly DeadRecord__Output[]): string[] {
  const byPlace = Map.groupBy(letters, ({ record }) => placeOf(record?.id));
  const byId = Map.groupBy(letters, ({ record }) => formatRecordId(record?.id));
  const ambiguous = new Set(
    byId.keys().filter((id) => areSeveralRecords(byPlace.get(id) ?? byId.get(id) ?? [])),
  );
  return letters.map((letter) => {
    const id = formatRecordId(letter.record?.id);
    return ambiguous.has(id) ? formatRecordId(letter.record?.id, checksumOf(letter)) : id;
  });
}

/** Returns a function that finds the items whose ids name a dead letter, in constant time. */
export function indexByIds<T>(
  items: readonly T[],
  idOf: (item: T) => DeadLetterId,
): (letter: DeadRecord__Output) => T[] {
  const byText = Map.groupBy(items, (item) => {
    const { id, checksum } = idOf(item);
    return formatRecordId(id, checksum);
  });
  return (letter) => {
    const id = letter.record?.id;
    if (!id) return [];
    const checksum = checksumOf(letter);
    const texts = [id, { ...id, idempotency_key: "" }]
      .flatMap((it) => [formatRecordId(it), formatRecordId(it, checksum)]);
    return [...new Set(texts)].flatMap((text) => byText.get(text) ?? []);
  };
}

/** One record can be a dead letter of several stages, with another payload in each. */
export function areSeveralRecords(letters: readonly DeadRecord__Output[]): boolean {
  if (letters.length < 2) return false;
  if (new Set(letters.map(({ record }) => formatRecordId(record?.id))).size > 1) return true;
  return Map.groupBy(letters, ({ stage_id }) => stage_id).values()
    .some((ofStage) => new Set(ofStage.map(checksumOf)).size > 1);
}

export function checksumOf({ record }: DeadRecord__Output): number {
  return crc32(record?.payload ?? "");
}

function placeOf(id: RecordId | null | undefined): string {
  return id ? `${id.source_id}/${id.partition}/${id.sequence_number}` : "";
}
