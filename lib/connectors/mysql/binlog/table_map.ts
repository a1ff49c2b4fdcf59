/** The description of a table that precedes its rows in the log. */
import type { Buffer } from "node:buffer";
import { Bytes, Undecodable } from "./bytes.ts";

export type MapColumn = {
  name: string;
  /** As in the protocol. */
  readonly code: number;
  /** Its length or precision, and its scale. */
  readonly size: number;
  readonly scale: number;
  isUnsigned: boolean;
  /** The id of its collation. */
  collation: number;
  labels: readonly Buffer[];
};

/** The server that has written a file of the log, which can be older than the one that sends it. */
export type Writer = { readonly isMariaDb: boolean; readonly version: number };

export type TableMap = { readonly columns: readonly MapColumn[]; readonly key: readonly string[] };

export const [VARCHAR, BIT, VECTOR, JSON_CODE, DECIMAL, ENUM, SET, BLOB, CHAR, GEOMETRY] = [
  ...[15, 16, 242, 245, 246, 247, 248, 252, 254, 255] as const,
];
export const BINARY_COLLATION = 63;
export const YEAR = 13;
const NUMBERS = [1, 2, 3, 4, 5, 8, 9, DECIMAL];
/** The first version of MySQL that logs a sign for a `year`. */
const SIGNED_YEAR_VERSION = 80_022;
const WITHOUT_SIZE = [1, 2, 3, 8, 9, 10, 13];
const WITH_ONE_BYTE = [4, 5, 17, 18, 19, VECTOR, JSON_CODE, BLOB, GEOMETRY];
/** An index of JSON values, in a hidden column. */
const TYPED_ARRAY = 20;

export function readName(
  body: Buffer,
): { readonly schema: string; readonly name: string; readonly rest: Bytes } {
  const rest = new Bytes(body);
  const text = () => rest.text(rest.byte() + 1).slice(0, -1);
  return { schema: text(), name: text(), rest };
}

export function readTableMap(body: Buffer, { isMariaDb, version }: Writer): TableMap {
  const numbers = isMariaDb || version >= SIGNED_YEAR_VERSION ? [...NUMBERS, YEAR] : NUMBERS;
  const { rest } = readName(body);
  const codes = rest.slice(rest.packed());
  const sizes = new Bytes(rest.slice(rest.packed()));
  const columns = Array.from(codes, (code) => readColumn(code, sizes));
  rest.skip(columns.length + 7 >> 3);
  const having = (...codes: number[]) => columns.filter(({ code }) => codes.includes(code));
  const strings = having(VARCHAR, CHAR, BLOB, VECTOR, ...isMariaDb ? [GEOMETRY] : []);
  const key: number[] = [];
  while (rest.hasMore) {
    const [field, value] = [rest.byte(), new Bytes(rest.slice(rest.packed()))];
    const texts = field >= 10 ? having(ENUM, SET) : strings;
    if (field === 1) {
      for (const [i, it] of having(...numbers).entries()) {
        it.isUnsigned = ((value.buffer[i >> 3] ?? 0) << i % 8 & 0x80) > 0;
      }
    } else if (field === 2 || field === 10) {
      const usual = value.packed();
      for (const column of texts) column.collation = usual;
      while (value.hasMore) {
        Object.assign(texts[value.packed()] ?? {}, { collation: value.packed() });
      }
    } else if (field === 3 || field === 11) {
      for (const column of texts) column.collation = value.packed();
    } else if (field === 4) {
      for (const column of columns) column.name = value.text(value.packed());
    } else if (field === 5 || field === 6) {
      for (const column of having(field === 5 ? SET : ENUM)) column.labels = readLabels(value);
    } else if (field === 8 || field === 9) {
      while (value.hasMore) key.push(value.packed()), field === 9 && value.packed();
    }
  }
  if (columns.some(({ name }) => name === "")) {
    throw new Undecodable("has no column names", "run `set global binlog_row_metadata = 'FULL'`");
  }
  return { columns, key: key.map((i) => columns[i]?.name ?? "") };
}

function readColumn(written: number, sizes: Bytes): MapColumn {
  let [code, size, scale] = [written, 0, 0];
  if (WITH_ONE_BYTE.includes(code)) size = sizes.byte();
  else if (code === VARCHAR) size = sizes.uint(2);
  else if (code === DECIMAL) [size, scale] = [sizes.byte(), sizes.byte()];
  else if (code === BIT) size = sizes.byte() + 8 * sizes.byte();
  else if (code === CHAR) {
    // The first byte has the real type, and two more bits of the length.
    const first = sizes.byte();
    [code, size] = [first | 0x30, sizes.byte() | (first & 0x30 ^ 0x30) << 4];
  } else if (code === TYPED_ARRAY) {
    const item = sizes.byte();
    sizes.skip(item === VARCHAR ? 3 : item === DECIMAL ? 2 : item >= 17 && item <= 19 ? 1 : 0);
    [code, size] = [JSON_CODE, 4];
  } else if (!WITHOUT_SIZE.includes(code)) {
    const remedy = "rebuild the table with `alter table … force`, and without compressed columns";
    throw new Undecodable(`has a column of the unknown type ${code}`, remedy);
  }
  return {
    name: "",
    code,
    size,
    scale,
    isUnsigned: false,
    collation: BINARY_COLLATION,
    labels: [],
  };
}

function readLabels(value: Bytes): Buffer[] {
  const labels: Buffer[] = [];
  for (let count = value.packed(); count > 0; count--) labels.push(value.slice(value.packed()));
  return labels;
}
