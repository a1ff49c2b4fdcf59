/** The rows of an event. */
import type { Buffer } from "node:buffer";
import { Bytes, Undecodable } from "./bytes.ts";
import type { Foreign, LoggedColumn } from "./columns.ts";
import { inflate, type RowsEvent } from "./events.ts";

export type Image = (string | null | undefined)[];

export type Layout = {
  readonly columns: readonly LoggedColumn[];
  /** Of each column in an image; -1 for one that records do not have. */
  readonly places: readonly number[];
  /** The places that a row before a change must have. */
  readonly identity: readonly number[];
};

export type Rows = {
  /** An update has two for each row. */
  readonly images: readonly Image[];
  /** Values that the images still lack. */
  readonly foreign: readonly (Foreign & { readonly image: Image; readonly place: number })[];
};

/** Throws Undecodable. */
export function readRows(
  { op, body, isCompressed }: RowsEvent,
  { columns, places, identity }: Layout,
): Rows {
  if (op === "partial") {
    throw new Undecodable(
      "has only a part of a JSON value",
      "set binlog_row_value_options to '' in all sessions",
    );
  }
  let bytes = new Bytes(body);
  if (bytes.packed() !== columns.length) throw new Undecodable("does not fit its table map");
  const width = Math.max(...places) + 1;
  const sides = (op === "update" ? ["before", "after"] : [op === "delete" ? "before" : "after"])
    .map((side) => {
      const bits = bytes.slice(columns.length + 7 >> 3);
      const lacks = (place: number, i: number) =>
        place >= 0 && !hasBit(bits, 0, i) && (side === "after" || identity.includes(place));
      if (places.some(lacks)) {
        throw new Undecodable("lacks columns", "set binlog_row_image to 'FULL' in all sessions");
      }
      return columns.flatMap(({ read }, i) =>
        hasBit(bits, 0, i) ? [{ read, place: places[i] ?? -1 }] : []
      );
    });
  if (sides.some((it) => it.length === 0)) throw new Undecodable("has no columns");
  if (isCompressed) bytes = new Bytes(inflate(bytes));
  const rows = { images: [] as Image[], foreign: [] as Rows["foreign"][number][] };
  while (bytes.hasMore) {
    for (const present of sides) {
      const nulls = bytes.skip(present.length + 7 >> 3);
      const image: Image = new Array(width);
      for (let i = 0; i < present.length; i++) {
        const { read, place } = present[i] as typeof present[number];
        const value = hasBit(bytes.buffer, nulls, i) ? null : read(bytes);
        if (place < 0) continue;
        if (value === null || typeof value === "string") image[place] = value;
        else rows.foreign.push({ ...value, image, place });
      }
      rows.images.push(image);
    }
  }
  return rows;
}

function hasBit(buffer: Buffer, start: number, i: number): boolean {
  return ((buffer[start + (i >> 3)] ?? 0) >> (i & 7) & 1) === 1;
}
