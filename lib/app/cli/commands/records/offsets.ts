import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import { type OffsetReset, resetOffsets } from "../../../../api/operations/mod.ts";
import { withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { CommandError, EXIT, UsageError } from "../../errors.ts";
import { formatCount } from "../../output/format.ts";
import type { Io } from "../../io.ts";
import { printResult } from "../../output/output.ts";
import { formatTable } from "../../output/table.ts";

const MAX_OFFSET = 2n ** 64n - 1n;
const MAX_PARTITION = 2n ** 32n - 1n;

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const [action] = invocation.args;
  return await (action === "reset" ? reset(invocation, io) : remove(invocation, io));
}

async function reset(invocation: Invocation, io: Io): Promise<number> {
  const { args: [, source_id = ""], servers } = invocation;
  if (invocation.to === undefined) {
    throw new UsageError("--to: is required by offsets reset, for example --to 0");
  }
  const to = parseNumber("to", invocation.to, MAX_OFFSET);
  const partition = parsePartition(invocation);
  const results = await withClient(
    servers,
    io,
    (client) => resetOffsets(client, source_id, to, partition),
  );
  const failed = results.filter((one) => "error" in one);
  const done = results.filter((one) => !("error" in one));
  printResult(io, invocation, { source_id, partitions: done }, () => formatResets(source_id, done));
  for (const { partition, error } of failed) {
    io.err(`partition ${partition} was not reset: ${error.message}\n`);
  }
  return failed.length === 0 ? EXIT.ok : EXIT.failure;
}

function formatResets(source: string, resets: readonly OffsetReset[]): string {
  if (resets.length === 0) return "no offset was changed";
  const rows = resets.map(({ partition, from, to }) => [source, String(partition), from, to]);
  const table = formatTable(["SOURCE", "PARTITION", "FROM", "TO"], rows, "");
  return `${table}\n\na source resumes after the new offset when it starts again; built-in sources do so now`;
}

async function remove(invocation: Invocation, io: Io): Promise<number> {
  const { args: [, source_id = ""], servers } = invocation;
  if (invocation.to !== undefined) throw new UsageError("--to: not supported by offsets delete");
  const partition = parsePartition(invocation);
  const { DeleteOffsets } = loadProtos().checkpoint;
  const { deleted } = await withClient(servers, io, (client) =>
    client.call(DeleteOffsets, {
      source_id,
      ...(partition === undefined ? {} : { partition }),
    }));
  if (deleted === 0) {
    const place = partition === undefined ? "" : ` in partition ${partition}`;
    throw new CommandError(`source ${JSON.stringify(source_id)} has no offset${place}`);
  }
  const data = { source_id, deleted_partitions: deleted };
  printResult(io, invocation, data, () => {
    return `offsets of ${formatCount(deleted, "partition")} of ${source_id} deleted`;
  });
  return EXIT.ok;
}

function parsePartition({ partition }: Invocation): number | undefined {
  return partition === undefined
    ? undefined
    : Number(parseNumber("partition", partition, MAX_PARTITION));
}

function parseNumber(flag: string, text: string, max: bigint): bigint {
  const value = /^\d{1,20}$/.test(text) ? BigInt(text) : undefined;
  if (value !== undefined && value <= max) return value;
  throw new UsageError(`--${flag}: must be a number from 0 to ${max}, got ${JSON.stringify(text)}`);
}
