/** The events of a binary log, and where each is. */
import { Buffer, isAscii, isUtf8 } from "node:buffer";
import { crc32, inflateSync, zstdDecompressSync } from "node:zlib";
import { Bytes, Undecodable } from "./bytes.ts";
import { type Gtid, GtidSet } from "./gtids.ts";
import type { Session } from "./statements.ts";
import type { Writer } from "./table_map.ts";
import { parseVersion } from "../connection/version.ts";
import { MYSQL_LIMITS } from "../limits.ts";

export type RowsEvent = {
  readonly type: "rows";
  readonly op: "insert" | "update" | "delete" | "partial";
  readonly tableId: number;
  /** From the number of columns on. */
  readonly body: Buffer;
  readonly isCompressed: boolean;
};

export type Begin = {
  readonly type: "begin";
  /** `anonymous` also if it has a tag. */
  readonly gtid: Gtid | "anonymous";
  readonly lsn: bigint;
  readonly micros: number;
  /** Tells it from another transaction at the same place. */
  readonly checksum: number;
  /** MariaDB has no `BEGIN` and no `XA START`. */
  readonly opens: "nothing" | "transaction" | "xa";
};

export type QueryEvent = Session & {
  readonly type: "query";
  /** Right if it is ASCII or UTF-8. */
  readonly text: string;
  /** Set if it is not ASCII. `collation`: that of the client. */
  readonly foreign?: { readonly hex: string; readonly collation: number } | undefined;
};

export type Event =
  | Begin
  | RowsEvent
  | QueryEvent
  | { readonly type: "table"; readonly tableId: number; readonly body: Buffer }
  | { readonly type: "commit" }
  | { readonly type: "prepare"; readonly commits: boolean }
  | { readonly type: "compressed"; readonly body: Buffer }
  /** Of all files before this one. */
  | { readonly type: "gtids"; readonly gtids: GtidSet | undefined }
  | { readonly type: "unknown"; readonly error: Undecodable }
  | { readonly type: "other" };

const [HEADER_BYTES, CHECKSUM_BYTES] = [19, 4];
const [ARTIFICIAL, IGNORABLE] = [0x20, 0x80];
const THREAD_SPECIFIC = 0x04;
/** Codes of the variables in a query event. */
const SQL_MODE = 1;
const CHARSET = 4;
const CATALOG = 6;
/** Bytes of the other variables that can precede `CHARSET`. */
const VARIABLE_BYTES: Readonly<Record<number, number>> = { 0: 4, 3: 4 };
const [ROTATE, FORMAT, HEARTBEAT] = [4, 15, 27];
const [STANDALONE, PREPARED_XA] = [1, 64];
const OTHER: Event = { type: "other" };
/** By the type of the event. */
const ROW_OPS: Readonly<Record<number, RowsEvent["op"]>> = {
  ...{ 23: "insert", 24: "update", 25: "delete", 30: "insert", 31: "update", 32: "delete" },
  ...{ 39: "partial", 166: "insert", 167: "update", 168: "delete" },
};
/** Stop, context of statements, view changes, annotations, checkpoints, lists of GTIDs, encryption. */
const WITHOUT_CHANGES = [3, 5, 9, 11, 13, 14, 17, 28, 29, 36, 37, 41, 160, 161, 163, 164];

/** The number of a file and the offset in it. */
export function lsnOf(file: string, offset: number): bigint {
  return BigInt(/\d+$/.exec(file)?.[0] ?? 0) << 32n | BigInt(offset);
}

export function formatLsn(lsn: bigint): string {
  return `${String(lsn >> 32n).padStart(6, "0")}:${BigInt.asUintN(32, lsn)}`;
}

export class EventReader {
  /** The second in which the current file was made. */
  created: number | undefined;
  writer: Writer = { isMariaDb: false, version: Infinity };
  #file = 0n;
  #offset = 0;
  #hasChecksums = false;

  /** Behind the last event. */
  get lsn(): bigint {
    return this.#file | BigInt(this.#offset);
  }

  /** Throws Undecodable. */
  read(event: Buffer): Event {
    const header = new Bytes(event, 4);
    const type = header.byte();
    header.skip(8);
    const [next, flags] = [header.uint(4), header.uint(2)];
    if (type === FORMAT) {
      this.#hasChecksums = event.at(-CHECKSUM_BYTES - 1) === 1;
      this.created = event.readUInt32LE(0);
      this.writer = parseVersion(event.toString("latin1", HEADER_BYTES + 2, HEADER_BYTES + 52));
    }
    if (type === ROTATE || type === HEARTBEAT) {
      // The server makes these up, also before the format is known.
      const body = new Bytes(
        event,
        HEADER_BYTES,
        event.length - (isIntact(event) ? CHECKSUM_BYTES : 0),
      );
      const offset = type === ROTATE ? body.uint(8) : next;
      [this.#file, this.#offset] = [lsnOf(body.slice().toString(), 0), offset];
      return OTHER;
    }
    if (this.#hasChecksums && type !== FORMAT && !isIntact(event)) {
      throw new Undecodable("has a wrong checksum");
    }
    const start = next === 0 ? this.#offset : next - event.length;
    if (next !== 0) this.#offset = next;
    else if (type !== FORMAT && (flags & ARTIFICIAL) === 0) this.#offset += event.length;
    const end = event.length - (this.#hasChecksums ? CHECKSUM_BYTES : 0);
    return type === FORMAT ? OTHER : decode(event, end, () => this.#file | BigInt(start >>> 0));
  }
}

function isIntact(event: Buffer): boolean {
  const end = event.length - CHECKSUM_BYTES;
  return crc32(event.subarray(0, end)) === event.readUInt32LE(end);
}

function decode(event: Buffer, end: number, lsn: () => bigint): Event {
  const type = event[4] ?? 0;
  const body = new Bytes(event, 0, end);
  body.skip(HEADER_BYTES);
  const op = ROW_OPS[type];
  if (op !== undefined || type === 19) {
    const tableId = body.uint(6);
    body.skip(2);
    if (op === undefined) return { type: "table", tableId, body: body.slice() };
    if (type >= 30 && type <= 39) body.skip(body.uint(2) - 2);
    return { type: "rows", op, tableId, body: body.slice(), isCompressed: type >= 166 };
  }
  switch (type) {
    case 16:
      return { type: "commit" };
    case 2:
    case 18:
    case 165:
      return decodeQuery(type, body);
    case 33:
    case 34:
    case 42:
    case 162: {
      const checksum = crc32(event.subarray(0, end));
      return decodeBegin(type, body, lsn(), 1e6 * event.readUInt32LE(0), checksum);
    }
    case 35:
      return { type: "gtids", gtids: GtidSet.decode(body) };
    case 38:
      return { type: "prepare", commits: body.byte() !== 0 };
    case 40:
      return { type: "compressed", body: body.slice() };
    default: {
      if (WITHOUT_CHANGES.includes(type) || event.readUInt16LE(17) & IGNORABLE) return OTHER;
      const problem = type === 26
        ? "says that the server has lost events"
        : `has the unknown type ${type}`;
      return { type: "unknown", error: new Undecodable(problem) };
    }
  }
}

function decodeBegin(
  type: number,
  body: Bytes,
  lsn: bigint,
  micros: number,
  checksum: number,
): Begin {
  if (type === 162) {
    const [number, domain, flags] = [body.uint64(), body.uint(4), body.byte()];
    const gtid = { source: String(domain), server: body.buffer.readUInt32LE(5), number };
    const opens = flags & PREPARED_XA ? "xa" : flags & STANDALONE ? "nothing" : "transaction";
    return { type: "begin", gtid, lsn, micros, checksum, opens };
  }
  if (type === 42) {
    return { type: "begin", gtid: "anonymous", lsn, micros, checksum, opens: "nothing" };
  }
  body.skip(1);
  const gtid = { source: body.text(16, "hex"), number: body.uint64() };
  // The logical clock comes before the time of the commit, whose highest bit is a flag.
  const time = body.buffer.subarray(body.at + 17, Math.min(body.at + 24, body.end));
  if (time.length === 7) micros = time.readUIntLE(0, 6) + ((time[6] ?? 0) & 0x7f) * 2 ** 48;
  return {
    type: "begin",
    gtid: type === 33 ? gtid : "anonymous",
    lsn,
    micros,
    checksum,
    opens: "nothing",
  };
}

function decodeQuery(type: number, body: Bytes): QueryEvent {
  body.skip(8);
  const nameBytes = body.byte();
  body.skip(2);
  const variableBytes = body.uint(2);
  body.skip(type === 18 ? 13 : 0);
  const { sqlMode, collation } = readVariables(new Bytes(body.slice(variableBytes)));
  const database = body.text(nameBytes);
  body.skip(1);
  const bytes = type === 165 ? inflate(body) : body.slice();
  const isForeign = collation !== undefined && !isAscii(bytes);
  return {
    type: "query",
    database,
    sqlMode,
    hasTemporaryTables: (body.buffer.readUInt16LE(17) & THREAD_SPECIFIC) !== 0,
    text: bytes.toString(isUtf8(bytes) ? "utf8" : "latin1"),
    foreign: isForeign ? { hex: bytes.toString("hex"), collation } : undefined,
  };
}

/** Servers write them in a fixed order, and an unknown one has an unknown length. */
function readVariables(variables: Bytes): { sqlMode?: number; collation?: number } {
  const found: { sqlMode?: number; collation?: number } = {};
  while (variables.hasMore) {
    const code = variables.byte();
    if (code === CHARSET) return { ...found, collation: variables.uint(2) };
    if (code === SQL_MODE) found.sqlMode = Number(BigInt.asUintN(32, variables.uint64()));
    else if (code === CATALOG) variables.skip(variables.byte());
    else if (VARIABLE_BYTES[code] !== undefined) variables.skip(VARIABLE_BYTES[code]);
    else break;
  }
  return found;
}

/** The rest of an event that MariaDB has compressed. */
export function inflate(body: Bytes): Buffer {
  body.skip(body.byte() & 7);
  return unpack(inflateSync, body.slice(), "log_bin_compress");
}

/** Those of a transaction that MySQL has compressed. */
export function* eventsOf(compressed: Buffer): Generator<Event> {
  const body = new Bytes(compressed);
  let isCompressed = true;
  for (let field = body.packed(); field !== 0; field = body.packed()) {
    const value = new Bytes(body.slice(body.packed()));
    if (field === 2) isCompressed = value.packed() !== 255;
  }
  const rest = body.slice();
  const events = new Bytes(
    isCompressed ? unpack(zstdDecompressSync, rest, "binlog_transaction_compression") : rest,
  );
  while (events.hasMore) {
    const event = events.slice(new Bytes(events.buffer, events.at + 9).uint(4));
    yield decode(event, event.length, () => 0n);
  }
}

function unpack(
  method: (bytes: Buffer, options: { maxOutputLength: number }) => Buffer,
  bytes: Buffer,
  setting: string,
): Buffer {
  const limit = MYSQL_LIMITS.binlogHeldBytes;
  try {
    return method(bytes, { maxOutputLength: limit });
  } catch {
    throw new Undecodable(`is damaged, or exceeds ${limit} bytes unpacked`, `turn ${setting} off`);
  }
}

/** A copy that does not keep the bytes around the event in memory. */
export function retain(event: Event): Event {
  return "body" in event ? { ...event, body: Buffer.from(event.body) } : event;
}
