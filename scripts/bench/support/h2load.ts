/** Unary gRPC calls from h2load, the load generator of nghttp2. */
import { join } from "@std/path";
import { percentile } from "../bench.ts";
import { frameMessage, PREFIX_BYTES } from "./requests.ts";
import { requireTools } from "./tools.ts";

export type Load = {
  /** `host:port` without TLS. */
  readonly address: string;
  /** Path of the gRPC method. */
  readonly path: string;
  /** Encoded request message, the same for every call. */
  readonly request: Uint8Array;
  /** Concurrent calls. */
  readonly concurrency: number;
  readonly callCount: number;
};

export type LoadResult = {
  readonly callsPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
};

const STREAMS_PER_CONNECTION = 64;

/** Throws if calls fail, because the figures would be meaningless. */
export async function runH2load(load: Load): Promise<LoadResult> {
  requireTools("h2load");
  const dir = await Deno.makeTempDir({ prefix: "bench-h2load-" });
  try {
    const [body, log] = [join(dir, "body"), join(dir, "log")];
    await Deno.writeFile(body, frameMessage(load.request));
    const { stdout } = await new Deno.Command("h2load", { args: argumentsOf(load, body, log) })
      .output();
    return parse(new TextDecoder().decode(stdout), await Deno.readTextFile(log), load);
  } finally {
    await Deno.remove(dir, { recursive: true });
  }
}

function argumentsOf(
  { address, path, concurrency, callCount }: Load,
  body: string,
  log: string,
): string[] {
  return [
    `--clients=${Math.ceil(concurrency / STREAMS_PER_CONNECTION)}`,
    `--max-concurrent-streams=${Math.min(concurrency, STREAMS_PER_CONNECTION)}`,
    `--requests=${callCount}`,
    `--data=${body}`,
    `--log-file=${log}`,
    "--header=content-type: application/grpc",
    "--header=te: trailers",
    `http://${address}${path}`,
  ];
}

function parse(output: string, log: string, { address, path, callCount }: Load): LoadResult {
  // Columns: start time in µs, HTTP status, duration in µs.
  const calls = log.trim().split("\n").map((line) => line.split("\t").map(Number));
  const succeeded = calls.filter(([, status]) => status === 200).length;
  // Failed gRPC calls have HTTP status 200, but no message in the response.
  const bytes = Number(/\((\d+)\) data$/m.exec(output)?.[1] ?? 0);
  if (succeeded < callCount || bytes < callCount * PREFIX_BYTES) {
    throw new Error(`calls of ${path} at ${address} fail:\n${output}`);
  }
  const start = Math.min(...calls.map(([start = NaN]) => start));
  const end = Math.max(...calls.map(([start = NaN, , duration = NaN]) => start + duration));
  const latencies = calls.map(([, , duration = NaN]) => duration / 1_000);
  return {
    callsPerSecond: callCount / (end - start) * 1e6,
    p50Ms: percentile(latencies, 0.5),
    p99Ms: percentile(latencies, 0.99),
  };
}
