import { createInterface } from "node:readline";
import process from "node:process";
import { text } from "node:stream/consumers";
import { UsageError } from "../errors.ts";
import { decodeInput } from "../standard_streams.ts";
import type { Exchange } from "./exchange.ts";
import type { Method } from "./methods.ts";
import { encodeRequest } from "./request.ts";

/** Reads requests from arguments: JSON, `@FILE` or `-`. Throws UsageError. */
export async function readRequests(
  method: Method,
  args: readonly string[],
): Promise<Exchange["requests"]> {
  if (args.length > 1 && !method.requestStream) {
    throw new UsageError(
      `${method.name} takes one request, got ${args.length}; put the JSON in single quotes`,
    );
  }
  if (method.requestStream && args.length === 1 && args[0] === "-") return readLines(method);
  const texts = args.length === 0 && !method.requestStream
    ? ["{}"]
    : await Promise.all(args.map(read));
  return texts.map((json) => encodeRequest(method.request, json));
}

async function read(arg: string): Promise<string> {
  if (arg === "-" || arg === "@-") return await text(process.stdin);
  if (!arg.startsWith("@")) return arg;
  const bytes = await Deno.readFile(arg.slice(1)).catch((error: Error) => {
    throw new UsageError(
      `${arg}: ${error instanceof Deno.errors.NotFound ? "file not found" : error.message}`,
    );
  });
  return decodeInput(arg, bytes);
}

async function* readLines({ request }: Method): AsyncGenerator<Uint8Array> {
  let number = 0;
  for await (const line of createInterface({ input: process.stdin })) {
    number++;
    try {
      if (line.trim() !== "") yield encodeRequest(request, line);
    } catch (error) {
      throw error instanceof UsageError
        ? new UsageError(`line ${number}: ${error.message}`)
        : error;
    }
  }
}
