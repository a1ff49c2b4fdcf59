/** Decodes what PostgreSQL sends in version 1 of the protocol of `pgoutput`. */
import type { Buffer } from "node:buffer";
import type { Tuple } from "../../../databases/changes/ports.ts";
import { decodeText } from "../../../databases/changes/received_lines.ts";
import { StepUnavailableError } from "../../../steps/step.ts";

export type WireColumn = {
  readonly name: string;
  readonly type: number;
  readonly modifier: number;
  /** It is part of the replica identity. */
  readonly isIdentity: boolean;
};

export type RowChange = {
  readonly type: "insert" | "update" | "delete";
  readonly oid: number;
  /** The columns of the replica identity; the others are null. An update that keeps them may have none. */
  readonly before: Tuple | undefined;
  readonly after: Tuple | undefined;
};

export type Message =
  /** All transactions before `lsn` were sent. */
  | { readonly type: "keepalive"; readonly lsn: bigint }
  /** `lsn` and `micros` are those of the commit. */
  | { readonly type: "begin"; readonly lsn: bigint; readonly micros: bigint; readonly xid: number }
  | { readonly type: "commit"; readonly endLsn: bigint }
  | {
    readonly type: "relation";
    readonly oid: number;
    readonly isIdentityFull: boolean;
    readonly columns: readonly WireColumn[];
  }
  | RowChange
  | { readonly type: "truncate"; readonly oids: readonly number[] }
  | { readonly type: "message"; readonly prefix: string; readonly content: Buffer }
  | { readonly type: "other" };

/** From 1970 to 2000. */
const EPOCH_MICROS = 946_684_800_000_000n;
/** Of the envelope of a change: its type, two LSNs and a time. */
const HEADER_BYTES = 25;
/** Up to this size, a message becomes one string: each call of the decoder costs more than its work. */
const SHORT_BYTES = 4_096;
const NOT_ASCII = /[\x80-\xff]/;

/** Throws StepUnavailableError for a message that ends too early. */
export function decodeMessage(bytes: Buffer): Message {
  if (isKeepalive(bytes)) return { type: "keepalive", lsn: new Reader(bytes, 1).lsn() };
  const reader = new Reader(bytes);
  const tag = reader.char();
  switch (tag) {
    case "B": {
      const [lsn, micros] = [reader.int64(), reader.int64() + EPOCH_MICROS];
      return { type: "begin", lsn, micros, xid: reader.int32() };
    }
    case "C":
      return { type: "commit", endLsn: new Reader(bytes, HEADER_BYTES + 10).lsn() };
    case "R":
      return readRelation(reader);
    case "I":
    case "U":
    case "D": {
      const oid = reader.int32();
      const before = reader.char() === "N" ? undefined : reader.tuple();
      if (tag === "D") return { type: "delete", oid, before, after: undefined };
      if (before !== undefined) reader.char();
      return { type: tag === "I" ? "insert" : "update", oid, before, after: reader.tuple() };
    }
    case "T": {
      const length = reader.int32();
      reader.char();
      const oids: number[] = [];
      while (oids.length < length) oids.push(reader.int32());
      return { type: "truncate", oids };
    }
    case "M": {
      const [_flags, _lsn, prefix] = [reader.char(), reader.int64(), reader.string()];
      return { type: "message", prefix, content: bytes.subarray(bytes.length - reader.int32()) };
    }
    default:
      return { type: "other" };
  }
}

export function isKeepalive(bytes: Buffer): boolean {
  return bytes[0] === 0x6b;
}

function readRelation(reader: Reader): Message {
  const [oid, _schema, _name] = [reader.int32(), reader.string(), reader.string()];
  const isIdentityFull = reader.char() === "f";
  const columns = Array.from({ length: reader.int16() }, () => {
    const [flags, name, type] = [reader.char(), reader.string(), reader.int32()];
    return { name, type, modifier: reader.int32() | 0, isIdentity: flags === "\x01" };
  });
  return { type: "relation", oid, isIdentityFull, columns };
}

class Reader {
  constructor(private readonly bytes: Buffer, private at = HEADER_BYTES) {}

  /** Returns where the bytes start. */
  #pass(count: number): number {
    if (count >= 0 && (this.at += count) <= this.bytes.length) return this.at - count;
    throw new StepUnavailableError("PostgreSQL has sent an incomplete replication message");
  }

  char(): string {
    return String.fromCharCode(this.bytes[this.#pass(1)] as number);
  }

  int16(): number {
    const at = this.#pass(2);
    return (this.bytes[at] as number) << 8 | (this.bytes[at + 1] as number);
  }

  lsn(): bigint {
    return BigInt.asUintN(64, this.int64());
  }

  int32(): number {
    return this.int16() * 0x1_0000 + this.int16();
  }

  int64(): bigint {
    return this.bytes.readBigInt64BE(this.#pass(8));
  }

  string(): string {
    const end = this.bytes.indexOf(0, this.at);
    return this.bytes.toString("utf8", this.#pass(end < 0 ? -1 : end + 1 - this.at), end);
  }

  tuple(): Tuple {
    const values: Tuple[number][] = [];
    const { bytes } = this;
    const latin1 = bytes.length <= SHORT_BYTES ? bytes.toString("latin1") : undefined;
    for (let count = this.int16(); count > 0; count--) {
      const kind = this.char();
      if (kind === "t") {
        const length = this.int32();
        const from = this.#pass(length);
        const text = latin1?.slice(from, from + length);
        values.push(
          text === undefined || NOT_ASCII.test(text) ? decodeText(bytes, from, this.at) : text,
        );
      } else values.push(kind === "n" ? null : undefined);
    }
    return values;
  }
}
