/** The position of a `mysql_changes` source: a line of JSON, then the ids of the tables that were read. */
import { Buffer } from "node:buffer";
import * as z from "zod";
import { STEP_LIMITS } from "../../../base/mod.ts";
import { packIds, unpackIds } from "../../../databases/changes/packed_ids.ts";
import type { LogPosition, PositionFormat } from "../../../databases/changes/ports.ts";
import { formatLsn } from "./events.ts";
import { GtidSet } from "./gtids.ts";
import { type Aliases, MAX_ALIASES } from "./stable_ids.ts";

export type Position = LogPosition & {
  /** Checksum of the id of the server whose log has `lsn` and the other places. */
  readonly server: number;
  /** All transactions that were read; undefined if some have no GTID. */
  readonly gtids?: GtidSet | undefined;
  /** The last transaction that was begun. `count`: its events that were read, unless all were. */
  readonly last?: {
    readonly lsn: bigint;
    readonly checksum: number;
    readonly count?: number | undefined;
  } | undefined;
  /** Stands in for `last` until there is one: where the source began, and the second in which that file was made. */
  readonly start?: { readonly lsn: bigint; readonly created: number } | undefined;
  /** Of the oldest XA transaction whose outcome is open. */
  readonly prepared?: bigint | undefined;
  readonly aliases: Aliases;
};

const LSN = z.string().regex(/^[\da-f]+$/).transform((hex) => BigInt(`0x${hex}`));
const HEAD = z.object({
  mysql: z.literal(1),
  server: z.number(),
  run: z.string(),
  lsn: LSN,
  gtids: z.string().transform((text) => GtidSet.parse(text)).optional(),
  last: z.object({ lsn: LSN, checksum: z.number(), count: z.number().optional() }).optional(),
  start: z.object({ lsn: LSN, created: z.number() }).optional(),
  hasGap: z.boolean().optional(),
  prepared: LSN.optional(),
  aliases: z.array(z.tuple([z.number(), z.number(), z.number()])),
  listed: z.number(),
  copy: z.object({ table: z.string(), after: z.array(z.string()) }).optional(),
  isRereading: z.boolean().optional(),
});
/** Of the line of JSON without aliases, GTIDs and `after`; and of an alias. */
const HEAD_BYTES = 212;
const ALIAS_BYTES = 30;

export const POSITION_FORMAT: PositionFormat<Position> = { encode, decode, formatLsn };

/** What does not fit is left out: first the key, so that a restart reads its table again; then the GTIDs. */
function encode(position: Position): Uint8Array {
  const { server, run, lsn, gtids, last, prepared, aliases, listed, copy, isRereading, tables } =
    position;
  const start = last === undefined ? position.start : undefined;
  const head = JSON.stringify({
    ...{ mysql: 1, server, run, lsn: lsn.toString(16), gtids: gtids?.toString() },
    ...{ last: last && { ...last, lsn: last.lsn.toString(16) }, prepared: prepared?.toString(16) },
    ...{ start: start && { ...start, lsn: start.lsn.toString(16) }, hasGap: position.hasGap },
    ...{ aliases, listed, copy, isRereading },
  });
  const bytes = Buffer.concat([Buffer.from(`${head}\n`), packIds(tables)]);
  if (bytes.length <= STEP_LIMITS.changePositionBytes) return bytes;
  if (copy?.after.length) return encode({ ...position, copy: { ...copy, after: [] } });
  return gtids === undefined ? bytes : encode({ ...position, gtids: undefined });
}

function decode(position: Uint8Array): Position | undefined {
  const bytes = Buffer.from(position);
  const end = bytes.indexOf("\n");
  try {
    const { mysql: _, ...head } = HEAD.parse(JSON.parse(bytes.toString("utf8", 0, end)));
    return { ...head, tables: unpackIds(bytes.subarray(end + 1)) };
  } catch {
    return undefined;
  }
}

export function fitInPosition(tables: readonly number[]): boolean {
  return HEAD_BYTES + ALIAS_BYTES * MAX_ALIASES + packIds(tables).length <=
    STEP_LIMITS.changePositionBytes;
}
