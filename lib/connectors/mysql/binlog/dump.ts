/** Asks a server for its binary log, as a replica does. */
import { Buffer } from "node:buffer";
import { crc32 } from "node:zlib";
import type { Run } from "../../../databases/changes/ports.ts";
import { Client, type Database } from "../connection/database.ts";
import type { GtidSet } from "./gtids.ts";
import { explainDenied, findFile } from "./server.ts";

const [COM_BINLOG_DUMP, COM_BINLOG_DUMP_GTID, NON_BLOCK] = [0x12, 0x1e, 1];
const HEARTBEAT_NS = 250_000_000;
/** MariaDB sends no heartbeat while it looks for a GTID. */
const SILENCE_MS = 120_000;

/** The file of a place has been removed. */
export class LogGone extends Error {}

/** Yields events from a place or behind GTIDs. Without `follows`, it ends with the log. */
export async function* dumpLog(
  database: Database,
  from: bigint | GtidSet,
  follows: boolean,
  { context, signal }: Run,
): AsyncGenerator<readonly Buffer[]> {
  using link = await database.connect(signal);
  const client = new Client(link, { signal });
  const { isMariaDb } = link.server;
  await client.execute(`set @master_binlog_checksum = @@global.binlog_checksum,
    @source_binlog_checksum = @@global.binlog_checksum, @master_heartbeat_period = ${HEARTBEAT_NS},
    @source_heartbeat_period = ${HEARTBEAT_NS}, @mariadb_slave_capability = 4`);
  // A server ends the dump of another replica with the same id. Those of real ones are small.
  const [[thread] = []] = await client.rows("select connection_id()");
  const id = (crc32(`${context.pipelineId} ${thread}`) | 1 << 31) >>> 0;
  const flags = follows ? 0 : NON_BLOCK;
  let command: Buffer;
  if (typeof from === "bigint") {
    const file = await findFile(client, from);
    if (file === undefined) throw new LogGone("its file was purged");
    command = dumpCommand(file, Number(BigInt.asUintN(32, from)), flags, id);
  } else if (isMariaDb) {
    await client.execute(`set @slave_connect_state = '${from}', @slave_gtid_strict_mode = 0`);
    command = dumpCommand("", 4, flags, id);
  } else command = gtidCommand(from.encode(), flags, id);
  try {
    yield* link.dump(command, { signal, limitMs: SILENCE_MS });
  } catch (error) {
    explainDenied(link.server)(error);
  }
}

function dumpCommand(file: string, offset: number, flags: number, id: number): Buffer {
  const head = Buffer.alloc(11, COM_BINLOG_DUMP);
  head.writeUInt32LE(id, head.writeUInt16LE(flags, head.writeUInt32LE(offset, 1)));
  return Buffer.concat([head, Buffer.from(file)]);
}

/** With an empty file name, and the offset 4. */
function gtidCommand(gtids: Buffer, flags: number, id: number): Buffer {
  const head = Buffer.alloc(23);
  head.writeUInt32LE(id, head.writeUInt16LE(flags, head.writeUInt8(COM_BINLOG_DUMP_GTID)));
  head.writeUInt32LE(gtids.length, head.writeBigUInt64LE(4n, 11));
  return Buffer.concat([head, gtids]);
}
