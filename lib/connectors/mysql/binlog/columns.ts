/** The columns of a table map: their types, and how their values are read. */
import { Buffer, isAscii } from "node:buffer";
import { type NamedColumn, TYPE_NAMES } from "../columns/result_columns.ts";
import { type MysqlType, parseType } from "../columns/types.ts";
import { jsonTextOf } from "./binary_json.ts";
import { Bytes, Undecodable } from "./bytes.ts";
import { readDate, readDateTime, readDecimal, readTime, readTimestamp } from "./numbers.ts";
import * as codes from "./table_map.ts";

export type Charset = { readonly name: string; readonly maxBytes: number };

/** Text in a character set that the server has to convert. */
export type Foreign = { readonly charset: string; readonly hex: string };

export type LoggedColumn = NamedColumn & { readonly read: (bytes: Bytes) => string | Foreign };

type Decode = (bytes: Bytes, count: number) => string | Foreign;

const INTEGER_BYTES: Readonly<Record<number, number>> = { 1: 1, 2: 2, 9: 3, 3: 4 };
const LENGTH_NAMES = ["", "tiny", "", "medium", "long"];
const BINARY: Charset = { name: "binary", maxBytes: 1 };
const UTF8: Charset = { name: "utf8mb4", maxBytes: 4 };
const WIDE_COMMAS: Readonly<Record<string, string>> = {
  ucs2: "002c",
  utf16: "002c",
  utf16le: "2c00",
  utf32: "0000002c",
};
const FIXED_BYTES: Readonly<Record<string, number>> = { uuid: 16, inet6: 16, inet4: 4 };

/** `known`: the column of that name in the catalog. It tells the types that MariaDB logs as others. */
export function toLogged(
  column: codes.MapColumn,
  charset: Charset | undefined,
  known?: MysqlType,
): LoggedColumn {
  const { name, code, size, collation } = column;
  if (collation === codes.BINARY_COLLATION) charset = BINARY;
  if (charset === undefined) throw new Undecodable(`has the unknown collation ${collation}`);
  const isFixed = code === codes.CHAR && charset === BINARY &&
    FIXED_BYTES[known?.base ?? ""] === size;
  const isJson = code === codes.BLOB && charset !== BINARY && known?.family === "json";
  const isShortYear = code === codes.YEAR && known?.family === "year" && known.size === 2;
  const type = known && (isFixed || isJson || isShortYear)
    ? known
    : parseType(typeOf(column, charset));
  const labels = charset.name.startsWith("utf8") ? column.labels.map(String) : [];
  const read = isShortYear ? readShortYear : readerOf(column, charset, known);
  if (!isFixed) return { ...type, name, labels, isNotNull: false, read };
  return {
    ...type,
    name,
    isNotNull: false,
    read: (bytes) => fixedOf(type.base, read(bytes) as string),
  };
}

/** Whether `now` holds all values of a column that was logged, as they are. */
export function fitsIn(logged: MysqlType, now: MysqlType): boolean {
  if (logged.family !== now.family) return false;
  switch (logged.family) {
    case "integer":
      return logged.base === now.base && logged.isUnsigned === now.isUnsigned;
    case "enum":
    case "set":
      // The catalog shows an emoji as `?`.
      return logged.labels.every((it) =>
        now.labels.includes(it.replaceAll(/[\u{10000}-\u{10ffff}]/gu, "?"))
      );
    case "string":
      return now.size === undefined || (logged.size ?? Infinity) <= now.size;
    case "bytes":
      return now.size === undefined || now.base === "vector" ||
        (logged.size ?? Infinity) <= now.size;
    case "float":
    case "double":
      return true;
    default:
      return (logged.size ?? 0) === (now.size ?? 0) && (logged.scale ?? 0) === (now.scale ?? 0);
  }
}

function typeOf({ code, size, scale, isUnsigned }: codes.MapColumn, charset: Charset): string {
  const [name, isBinary] = [TYPE_NAMES[code], charset === BINARY];
  if (name?.endsWith("int")) return isUnsigned ? `${name} unsigned` : name;
  if (name === "decimal") return `decimal(${size},${scale})`;
  if (name !== undefined) {
    return name === "bit" || name.includes("time") ? `${name}(${size})` : name;
  }
  if (code === codes.ENUM || code === codes.SET) return code === codes.ENUM ? "enum" : "set";
  if (code !== codes.CHAR && code !== codes.VARCHAR) {
    return `${LENGTH_NAMES[size] ?? ""}${isBinary ? "blob" : "text"}`;
  }
  return `${code === codes.VARCHAR ? "var" : ""}${isBinary ? "binary" : "char"}(${
    Math.floor(size / charset.maxBytes)
  })`;
}

function decoderOf({ name }: Charset): Decode {
  if (name === "binary") return (bytes, count) => bytes.text(count, "hex");
  if (name.startsWith("utf8")) return (bytes, count) => bytes.text(count);
  const hasAscii = !/^(ucs2|utf|swe7)/.test(name);
  const decoder = name === "latin1" ? new TextDecoder("windows-1252") : undefined;
  return (bytes, count) => {
    const value = bytes.slice(count);
    if (hasAscii && isAscii(value)) return value.toString("latin1");
    return decoder?.decode(value) ?? { charset: name, hex: value.toString("hex") };
  };
}

/** The `year(2)` of MariaDB. */
function readShortYear(bytes: Bytes): string {
  return String(bytes.byte() % 100);
}

function readerOf(
  column: codes.MapColumn,
  charset: Charset,
  known: MysqlType | undefined,
): LoggedColumn["read"] {
  const { code, size, scale, isUnsigned, labels, collation } = column;
  // Labels are text in every character set.
  const hasLabels = code === codes.ENUM || code === codes.SET;
  const decode = decoderOf(hasLabels && charset === BINARY ? UTF8 : charset);
  const comma = Buffer.from(WIDE_COMMAS[charset.name] ?? "2c", "hex");
  const count = INTEGER_BYTES[code];
  if (count !== undefined) {
    const shift = 32 - 8 * count;
    return isUnsigned
      ? (bytes) => String(bytes.uint(count))
      : (bytes) => String(bytes.uint(count) << shift >> shift);
  }
  const textOf = (value: Buffer) => decode(new Bytes(value), value.length);
  const floatText = (value: number): string =>
    Object.is(value, -0) && !known?.isZeroUnsigned ? "-0" : String(value);
  switch (code) {
    case 8:
      return (bytes) => String(isUnsigned ? bytes.uint64() : BigInt.asIntN(64, bytes.uint64()));
    case 4:
      return (bytes) => floatText(bytes.buffer.readFloatLE(bytes.skip(4)));
    case 5:
      return (bytes) => floatText(bytes.buffer.readDoubleLE(bytes.skip(8)));
    case 10:
      return readDate;
    case codes.YEAR:
      return (bytes) => String((bytes.byte() || -1900) + 1900);
    case 17:
      return (bytes) => readTimestamp(bytes, size);
    case 18:
      return (bytes) => readDateTime(bytes, size);
    case 19:
      return (bytes) => readTime(bytes, size);
    case codes.DECIMAL:
      return (bytes) => readDecimal(bytes, size, scale);
    case codes.BIT:
      return (bytes) => String(BigInt(`0x0${bytes.text(size + 7 >> 3, "hex")}`));
    case codes.JSON_CODE:
      return (bytes) => jsonTextOf(bytes.slice(bytes.uint(size)));
    case codes.ENUM:
      return (bytes) => textOf(labels[bytes.uint(size) - 1] ?? Buffer.alloc(0));
    case codes.SET:
      return (bytes) => {
        const bits = bytes.slice(size);
        const chosen = labels.filter((_, i) => (bits[i >> 3] ?? 0) >> i % 8 & 1);
        return textOf(
          Buffer.concat(chosen.flatMap((it, i) => i === 0 ? [it] : [comma, it])),
        );
      };
    case codes.CHAR:
    case codes.VARCHAR: {
      const width = size > 255 ? 2 : 1;
      if (code === codes.VARCHAR || collation !== codes.BINARY_COLLATION) {
        return (bytes) => decode(bytes, bytes.uint(width));
      }
      // The log leaves out the zeros at its end.
      return (bytes) => bytes.text(bytes.uint(width), "hex").padEnd(2 * size, "0");
    }
    default:
      return (bytes) => decode(bytes, bytes.uint(size));
  }
}

function fixedOf(base: string, hex: string): string {
  if (base === "uuid") return hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
  const dotted = Buffer.from(hex.slice(-8), "hex").join(".");
  if (base === "inet4") return dotted;
  if (/^0{20}ffff/.test(hex)) return `::ffff:${dotted}`;
  if (/^0{24}(?!0000)/.test(hex)) return `::${dotted}`;
  const text = `:${hex.replace(/.{4}/g, (group) => `${parseInt(group, 16).toString(16)}:`)}`;
  // MariaDB shortens the longest run of zeros, also a single one.
  const [zeros] = (text.match(/:(0:)+/g) ?? []).toSorted((a, b) => b.length - a.length);
  return (zeros === undefined ? text : text.replace(zeros, "::")).replace(/^:(?!:)|(?<!:):$/g, "");
}
