import { Metadata, status as Code, type StatusObject } from "@grpc/grpc-js";
import { CLI_LIMITS, type Millis } from "../../../base/mod.ts";
import { exampleOf } from "../call/example.ts";
import { exchange } from "../call/exchange.ts";
import { readRequests } from "../call/input.ts";
import { findMethod, formatMethods, loadMethods, type Method } from "../call/methods.ts";
import { plainValue } from "../call/response.ts";
import { detailsOf, formatStatus, NoNodeError, withClient, withoutInternals } from "../client.ts";
import type { Invocation } from "../command.ts";
import { commandLine } from "../command_line.ts";
import { CommandError, EXIT, UsageError } from "../errors.ts";
import { formatJson } from "../output/format.ts";
import type { Io } from "../io.ts";
import { parseTimeFlag } from "../parse_time_flag.ts";
import { checkStdinReaders } from "../standard_streams.ts";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const [name, ...args] = invocation.args;
  const methods = loadMethods();
  if (name === undefined) {
    const usage = commandLine("call METHOD [JSON] [--example] [--server HOST:PORT,...]");
    io.out(`Usage: ${usage}\n\nMethods:\n${formatMethods(methods.filter((it) => it.isServed))}\n`);
    return EXIT.ok;
  }
  const method = findMethod(methods, name);
  if (invocation.flagValues.has("example")) {
    io.out(`${formatJson(exampleOf(method.request), 2)}\n`);
    return EXIT.ok;
  }
  const status = await call(method, args, invocation, io).catch((error: unknown) => {
    throw error instanceof NoNodeError ? new CommandError(`UNAVAILABLE: ${error.message}`) : error;
  });
  if (status.code !== Code.OK) throw new CommandError(formatFailure(method, status));
  return EXIT.ok;
}

async function call(
  method: Method,
  args: readonly string[],
  { servers, flagValues }: Invocation,
  io: Io,
): Promise<StatusObject> {
  const given = parseMetadata(flagValues.get("metadata") ?? []);
  const timeoutMs = parseTimeout(method, flagValues.get("timeout")?.at(-1));
  checkStdinReaders(flagValues, args.filter((arg) => /^@?-$/.test(arg)).map(() => "the request"));
  const requests = await readRequests(method, args);
  const indent = method.responseStream ? undefined : 2;
  const onResponse = (bytes: Uint8Array) =>
    io.out(`${formatJson(plainValue(method.response, bytes), indent)}\n`);
  const deadline = io.clock.wall() + timeoutMs;
  return await withClient(servers, io, (client) => {
    if (timeoutMs === Infinity) client.enablePings();
    return client.tryNodes((node, metadata) => {
      for (const key of Object.keys(given.getMap())) metadata.remove(key);
      metadata.merge(given);
      return exchange(node, metadata, { path: method.path, requests, deadline, onResponse });
    });
  });
}

function parseTimeout(
  { requestStream, responseStream }: Method,
  value: string | undefined,
): Millis {
  if (value === undefined) {
    return requestStream || responseStream ? Infinity : CLI_LIMITS.callTimeoutMs;
  }
  const ms = Number.isNaN(Number(value)) ? parseTimeFlag("timeout", value) : Number(value) * 1_000;
  if (ms > 0) return ms;
  throw new UsageError(`--timeout: must be above 0, got ${JSON.stringify(value)}`);
}

function parseMetadata(pairs: readonly string[]): Metadata {
  const metadata = new Metadata();
  for (const pair of pairs) {
    const [, key, value = ""] = /^([\w.-]+)(?<!-bin)=([ -~]*)$/i.exec(pair) ?? [];
    if (key === undefined) {
      throw new UsageError("--metadata: must be KEY=VALUE, in printable ASCII characters");
    }
    metadata.add(key, value);
  }
  return metadata;
}

function formatFailure({ responseStream }: Method, status: StatusObject): string {
  // grpc-js reports CANCELLED if the connection is lost.
  const isLost = status.code === Code.CANCELLED;
  const details = isLost ? "connection lost" : withoutInternals(status.details);
  const trailers = Object.entries(status.metadata.getMap())
    .filter(([key]) => !/^(date|content-type|grpc-.*)$/.test(key))
    .map(([key, value]) => `${key}: ${value}`);
  const message = responseStream ? details : detailsOf({ ...status, details });
  return [formatStatus(status.code, message), ...trailers].join("\n");
}
