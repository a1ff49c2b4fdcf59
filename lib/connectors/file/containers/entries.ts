/** The lines of a container's log file. Each is an _entry_: a line of the program's output, or a part of a long one. */
import { Buffer } from "node:buffer";
import { tryParseJson } from "../../../base/mod.ts";

export type Entry = {
  /** RFC 3339, as the runtime has written it. */
  readonly time: string;
  readonly stream: string;
  /** Without the line break. A part can end within a character. */
  readonly content: Buffer;
  readonly isPartial: boolean;
};

/** Docker cuts lines at this length. A shorter entry without a line break is the end of the output. */
const DOCKER_PART_BYTES = 16 * 1_024;
const CRI_PREFIX =
  /^(\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:\d\d)) (stdout|stderr) ([PF])(?::\S*)?(?: |$)/;
const CRI_PREFIX_BYTES = 128;
const OPEN_BRACE = 0x7b;

/** Returns undefined unless Docker's `json-file` driver or a runtime of Kubernetes has written the line. */
export function parseEntry(line: Buffer): Entry | undefined {
  if (line[0] === OPEN_BRACE) return parseDocker(line);
  const [prefix, time = "", stream = "", tag] =
    CRI_PREFIX.exec(line.toString("latin1", 0, CRI_PREFIX_BYTES)) ?? [];
  if (prefix === undefined) return undefined;
  return { time, stream, content: line.subarray(prefix.length), isPartial: tag === "P" };
}

/** The part of an invalid line that its dead letter may have. Docker's entries and settings can have environment variables. */
export function withoutEnvironment(line: Buffer): Buffer {
  const starts = ['"attrs"', '"Env"'].map((field) => line.indexOf(field)).filter((at) => at >= 0);
  return line.subarray(0, Math.min(line.length, ...starts));
}

function parseDocker(line: Buffer): Entry | undefined {
  const { log = "", stream, time } = parseObject(line.toString());
  if (typeof log !== "string" || typeof time !== "string") return undefined;
  if (stream !== "stdout" && stream !== "stderr") return undefined;
  const hasEnd = log.endsWith("\n");
  const content = Buffer.from(hasEnd ? log.slice(0, -1) : log);
  return { time, stream, content, isPartial: !hasEnd && content.length >= DOCKER_PART_BYTES };
}

/** Returns no fields for invalid JSON. The message of the parser would quote the text. */
export function parseObject(text: string): Readonly<Record<string, unknown>> {
  return Object(tryParseJson(text));
}
