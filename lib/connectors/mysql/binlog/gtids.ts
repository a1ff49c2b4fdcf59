/** The transactions that were read, by ids that are the same on all servers that replicate each other. */
import { Buffer } from "node:buffer";
import type { Bytes } from "./bytes.ts";

/** `source`: a UUID in hex for MySQL; for MariaDB a domain, which comes with a `server`. */
export type Gtid = { readonly source: string; readonly number: bigint; readonly server?: number };

type Range = readonly [first: bigint, last: bigint];
/** A domain of MariaDB has only its last number. */
type Part = {
  readonly source: string;
  readonly ranges: readonly Range[];
  readonly server?: number;
};

const MYSQL_PART = /^([\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12})((?::\d+(?:-\d+)?)+)$/;
const MARIADB_PART = /^(\d+)-(\d+)-(\d+)$/;

export class GtidSet {
  private constructor(private readonly parts: readonly Part[]) {}

  /** Undefined for a set with tags. */
  static parse(text: string): GtidSet | undefined {
    const parts: Part[] = [];
    for (const part of text.toLowerCase().split(/[\s,]+/).filter(Boolean)) {
      const [, uuid, list] = MYSQL_PART.exec(part) ?? [];
      const [, domain, server, last = ""] = MARIADB_PART.exec(part) ?? [];
      if (domain !== undefined) {
        parts.push({
          source: domain,
          server: Number(server),
          ranges: [[BigInt(last), BigInt(last)]],
        });
      } else if (uuid !== undefined && list !== undefined) {
        const ranges = list.slice(1).split(":").map((range): Range => {
          const [first = "", last = first] = range.split("-");
          return [BigInt(first), BigInt(last)];
        });
        parts.push({ source: uuid.replaceAll("-", ""), ranges });
      } else return undefined;
    }
    return new GtidSet(parts);
  }

  /** The inverse of `encode`. Undefined for a set with tags. */
  static decode(bytes: Bytes): GtidSet | undefined {
    const parts: Part[] = [];
    const count = bytes.uint64();
    if (count >> 56n !== 0n) return undefined;
    while (parts.length < count) {
      const [source, ranges] = [bytes.text(16, "hex"), [] as Range[]];
      for (let left = bytes.uint(8); left > 0; left--) {
        ranges.push([bytes.uint64(), bytes.uint64() - 1n]);
      }
      parts.push({ source, ranges });
    }
    return new GtidSet(parts);
  }

  get isEmpty(): boolean {
    return this.parts.length === 0;
  }

  with({ source, number, server }: Gtid): GtidSet {
    const at = this.parts.findIndex((it) => it.source === source);
    const part: Part = server === undefined
      ? { source, ranges: withNumber(this.parts[at]?.ranges ?? [], number) }
      : { source, server, ranges: [[number, number]] };
    return new GtidSet(at < 0 ? [...this.parts, part] : this.parts.with(at, part));
  }

  contains(other: GtidSet): boolean {
    return other.parts.every(({ source, server, ranges }) => {
      const own = this.parts.find((it) => it.source === source)?.ranges ?? [];
      return ranges.every(([first, last]) =>
        own.some(([from, to]) => to >= last && (server !== undefined || from <= first))
      );
    });
  }

  /** For the command that dumps the log of MySQL. */
  encode(): Buffer {
    const number = (value: bigint | number) => Buffer.from(BigUint64Array.of(BigInt(value)).buffer);
    return Buffer.concat([
      number(this.parts.length),
      ...this.parts.flatMap(({ source, ranges }) => [
        ...[Buffer.from(source, "hex"), number(ranges.length)],
        ...ranges.flatMap(([first, last]) => [number(first), number(last + 1n)]),
      ]),
    ]);
  }

  toString(): string {
    return this.parts.map(({ source, server, ranges }) => {
      if (server !== undefined) return `${source}-${server}-${ranges[0]?.[1]}`;
      const uuid = source.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
      return [uuid, ...ranges.map(([first, last]) => first === last ? first : `${first}-${last}`)]
        .join(":");
    }).join();
  }
}

function withNumber(ranges: readonly Range[], number: bigint): Range[] {
  const before = ranges.filter(([, last]) => last < number - 1n);
  const after = ranges.filter(([first]) => first > number + 1n);
  const touched = ranges.slice(before.length, ranges.length - after.length);
  const [first, last] = [touched[0]?.[0] ?? number, touched.at(-1)?.[1] ?? number];
  return [...before, [first < number ? first : number, last > number ? last : number], ...after];
}
