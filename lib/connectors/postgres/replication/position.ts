/** The position of a `postgres_changes` source: a line of JSON, the ids of the tables that were read, their marks. */
import { Buffer } from "node:buffer";
import * as z from "zod";
import { STEP_LIMITS } from "../../../base/mod.ts";
import { packIds, unpackIds } from "../../../databases/changes/packed_ids.ts";
import type { LogPosition, PositionFormat } from "../../../databases/changes/ports.ts";
import { shorten } from "./marks.ts";

export type Position = LogPosition & {
  /** Checksum of the server, the database, the slot and the publication. */
  readonly origin: number;
  /** Changes that were read of the transaction that commits at `lsn`. */
  readonly within?: { readonly lsn: bigint; readonly count: number } | undefined;
  /** The last transaction that was read; without `micros`, where the changes start. */
  readonly witness?: { readonly lsn: bigint; readonly micros: bigint } | undefined;
};

const LSN = z.string().regex(/^[0-9A-F]+\/[0-9A-F]+$/).transform(parseLsn);
const HEAD = z.object({
  v: z.literal([1, 2, 3]),
  origin: z.number(),
  run: z.string(),
  lsn: LSN,
  within: z.object({ lsn: LSN, count: z.number() }).optional(),
  listed: z.number(),
  copy: z.object({ table: z.string(), after: z.array(z.string()) }).optional(),
  isRereading: z.boolean().optional(),
  witness: z.object({ lsn: LSN, micros: z.string().transform(BigInt) }).optional(),
  /** From version 3 on. */
  defined: z.number().optional(),
  /** Bytes of the ids. */
  ids: z.number().optional(),
});
/** Of the line of JSON, without `after`. */
const HEAD_BYTES = 224;
/** Of version 2, with a key of ordinary length. */
const LONG_HEAD_BYTES = 400;

type Packed = {
  readonly of: Position["marks"];
  readonly ids: Uint8Array;
  readonly marks: Uint8Array;
};

const PACKED = new WeakMap<readonly number[], Packed>();

export const POSITION_FORMAT: PositionFormat<Position> = {
  encode: encodePosition,
  decode: decodePosition,
  formatLsn,
};

export function parseLsn(text: string): bigint {
  const [high, low] = text.split("/");
  return BigInt(`0x${high}`) << 32n | BigInt(`0x${low}`);
}

export function formatLsn(lsn: bigint): string {
  const [high, low] = [Number(lsn >> 32n), Number(BigInt.asUintN(32, lsn))];
  return `${high.toString(16)}/${low.toString(16)}`.toUpperCase();
}

/** A key that does not fit is left out: a restart reads its table again. */
export function encodePosition(position: Position): Uint8Array {
  const { origin, run, lsn, within, listed, copy, tables, isRereading, witness, defined } =
    position;
  const { ids, marks } = packTables(tables, position.marks);
  const place = {
    origin,
    run,
    lsn: formatLsn(lsn),
    listed,
    within: within && { lsn: formatLsn(within.lsn), count: within.count },
  };
  const head = JSON.stringify({
    v: defined === undefined ? 2 : 3,
    ...place,
    defined,
    copy,
    isRereading,
    witness: witness && { lsn: formatLsn(witness.lsn), micros: String(witness.micros) },
    ids: ids.length,
  });
  const bytes = Buffer.concat([Buffer.from(`${head}\n`), ids, marks]);
  if (bytes.length <= STEP_LIMITS.changePositionBytes) return bytes;
  if (copy?.after.length) return encodePosition({ ...position, copy: { ...copy, after: [] } });
  // `fitInPosition` leaves room only for the head of version 1, which knows no second read.
  const shortHead = JSON.stringify({ v: 1, ...place, copy: isRereading ? undefined : copy });
  return Buffer.concat([Buffer.from(`${shortHead}\n`), ids]);
}

/** Most positions have the tables of the one before, and packing thousands takes milliseconds. */
function packTables(tables: readonly number[], marks: Position["marks"]): Packed {
  const known = PACKED.get(tables);
  if (known !== undefined && known.of === marks) return known;
  const sorted = tables.toSorted((a, b) => a - b).map((oid) => marks?.get(oid) ?? "");
  const width = sorted.reduce(
    (min, it) => Math.min(min, it.length / 2),
    markBytesOf(tables),
  );
  const hex = sorted.map((mark) => shorten(mark, width)).join("");
  const packed = { of: marks, ids: packIds(tables), marks: Buffer.from(hex, "hex") };
  PACKED.set(tables, packed);
  return packed;
}

/** Undefined for the position of another source. */
export function decodePosition(position: Uint8Array): Position | undefined {
  const bytes = Buffer.from(position);
  const end = bytes.indexOf("\n");
  try {
    const { v: _, ids = bytes.length, ...head } = HEAD.parse(
      JSON.parse(bytes.toString("utf8", 0, end)),
    );
    const tables = unpackIds(bytes.subarray(end + 1, end + 1 + ids));
    const hex = bytes.subarray(end + 1 + ids).toString("hex");
    const width = hex.length / tables.length;
    const marks = new Map(tables.map((oid, i) => [oid, hex.slice(i * width, (i + 1) * width)]));
    return { ...head, tables, ...hex !== "" && { marks } };
  } catch {
    return undefined;
  }
}

/** What a position has room for, per table. */
export function markBytesOf(tables: readonly number[]): number {
  const free = STEP_LIMITS.changePositionBytes - LONG_HEAD_BYTES - packIds(tables).length;
  return [4, 2].find((bytes) => bytes * tables.length <= free) ?? 0;
}

export function fitInPosition(tables: readonly number[]): boolean {
  return HEAD_BYTES + packIds(tables).length <= STEP_LIMITS.changePositionBytes;
}
