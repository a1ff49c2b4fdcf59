/** The file argument `-`: standard input or output. */
import { concatBytes, decodeText, EncodingError } from "../../base/mod.ts";
import { CommandError, UsageError } from "./errors.ts";
import { COMMAND_FLAGS, type FlagName } from "./flags.ts";
import type { Io } from "./io.ts";

const CHUNK_BYTES = 65_536;

/** Flags whose file a command writes. It reads all other files. */
const WRITTEN: ReadonlySet<FlagName> = new Set(["save", "rejects", "junit"]);

export const STDIN_NAME = "standard input";

export function isStdin(path: string | undefined): boolean {
  return path === "-" || path === "/dev/stdin";
}

export function isStdout(path: string | undefined): boolean {
  return path === "-" || path === "/dev/stdout";
}

/** For a command whose standard output carries a file: its messages go to standard error. */
export function withoutStdout(io: Io): Io {
  return { ...io, out: io.err };
}

/** Throws UsageError if standard input has several readers, of which all but one would find it empty. */
export function checkStdinReaders(
  flagValues: ReadonlyMap<FlagName, readonly string[]>,
  others: readonly string[] = [],
): void {
  const readers = [...flagValues]
    .filter(([name]) => /^(FILE|PATH)$/.test(COMMAND_FLAGS[name].value ?? "") && !WRITTEN.has(name))
    .flatMap(([name, values]) => values.filter(isStdin).map(() => `--${name}`))
    .concat(others);
  if (readers.length <= 1) return;
  throw new UsageError(`${readers.join(" and ")}: only one can read ${STDIN_NAME}; name a file`);
}

export function* readStdinChunks(): Generator<Uint8Array> {
  const buffer = new Uint8Array(CHUNK_BYTES);
  for (let count; (count = Deno.stdin.readSync(buffer)) !== null;) yield buffer.slice(0, count);
}

let text: string | undefined;

/** Returns the same text at each call, since credentials are read for each connection. */
export function readStdinText(): string {
  return text ??= decodeInput(STDIN_NAME, concatBytes([...readStdinChunks()]));
}

/** Returns the text of a file that a command reads whole. Throws CommandError. */
export function decodeInput(name: string, bytes: Uint8Array): string {
  try {
    return decodeText(bytes);
  } catch (error) {
    if (!(error instanceof EncodingError)) throw error;
    throw new CommandError(`${name}: ${error.message}; save it as UTF-8`);
  }
}
