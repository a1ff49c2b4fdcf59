import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import { formatReset, resetOffsets } from "../../../../api/operations/mod.ts";
import { withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { CommandError, EXIT, UsageError } from "../../errors.ts";
import { formatCount } from "../../output/format.ts";
import type { Io } from "../../io.ts";
import { printResult } from "../../output/output.ts";

const MAX_OFFSET = 2n ** 64n - 1n;
const MAX_PARTITION = 2n ** 32n - 1n;
const RESET_FLAGS = ["to", "group", "if-offset"] as const;

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const [action] = invocation.args;
  return await (action === "reset" ? reset(invocation, io) : remove(invocation, io));
}

async function reset(invocation: Invocation, io: Io): Promise<number> {
  const { args: [, source_id = ""], servers, flagValues } = invocation;
  if (invocation.to === undefined) {
    throw new UsageError("--to: is required by offsets reset, for example --to 0");
  }
  const to = parseNumber("to", invocation.to, MAX_OFFSET);
  const partition = parsePartition(invocation);
  const seen = flagValues.get("if-offset")?.at(-1);
  if (seen !== undefined && partition === undefined) {
    throw new UsageError("--if-offset: requires --partition");
  }
  const expected = seen === undefined ? undefined : parseNumber("if-offset", seen, MAX_OFFSET);
  const request = { source_id, group_id: flagValues.get("group")?.at(-1), to, partition, expected };
  const results = await withClient(servers, io, (client) => resetOffsets(client, request));
  const failed = results.filter((one) => "error" in one);
  const done = results.filter((one) => !("error" in one));
  const text = (): string =>
    done.map((one) => formatReset(request, one)).join("\n") || "no offset was changed";
  printResult(io, invocation, { source_id, partitions: done }, text);
  for (const one of failed) io.err(`${formatReset(request, one)}\n`);
  return failed.length === 0 ? EXIT.ok : EXIT.failure;
}

async function remove(invocation: Invocation, io: Io): Promise<number> {
  const { args: [, source_id = ""], servers } = invocation;
  const flag = RESET_FLAGS.find((name) => invocation.flagValues.has(name));
  if (flag !== undefined) throw new UsageError(`--${flag}: not supported by offsets delete`);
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
