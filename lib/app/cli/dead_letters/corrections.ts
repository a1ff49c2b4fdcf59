import type { Buffer } from "node:buffer";
import * as z from "zod";
import type { Record as WireRecord } from "../../../../proto/gen/conveyor_etl/common/Record.ts";
import { EXPORTED_RECORD, toBytes } from "../../rejects/mod.ts";
import { CommandError } from "../errors.ts";
import { formatCount } from "../output/format.ts";
import { parseJson } from "../records/payload.ts";
import { ID_FORMAT, parseDeadLetterId } from "../../../api/operations/mod.ts";

/** A line of `dead export`, with a corrected payload. */
export type Correction = {
  readonly pipelineId: string;
  readonly stageId: string;
  readonly record: WireRecord;
  /** CRC-32 of the payload that it replaces. */
  readonly checksum?: number;
};

const MAX_ERRORS = 20;

const LINE = EXPORTED_RECORD.extend({
  pipeline_id: z.string().optional(),
  stage_id: z.string().optional(),
  checksum: z.uint32().optional(),
  payload: z.unknown().optional(),
});

/** Reads all lines of a file. Throws CommandError with all errors. */
export function parseCorrections(path: string, content: string): Correction[] {
  const errors: string[] = [];
  const corrections: Correction[] = [];
  for (const [i, line] of content.split("\n").entries()) {
    if (line.trim() === "") continue;
    try {
      corrections.push(parseLine(line));
    } catch (error) {
      errors.push(`${path}:${i + 1}: ${describe(error)}`);
    }
  }
  if (errors.length > MAX_ERRORS) {
    const omitted = errors.length - MAX_ERRORS;
    errors.splice(MAX_ERRORS, omitted, `and ${formatCount(omitted, "more error")}`);
  }
  if (errors.length > 0) throw new CommandError([...errors, "nothing was replayed"].join("\n"));
  if (corrections.length === 0) throw new CommandError(`${path}: contains no dead letters`);
  return corrections;
}

function parseLine(text: string): Correction {
  const line = LINE.parse(parseJson(text));
  const named = parseDeadLetterId(line.id);
  if (named === undefined) throw new CommandError(`id: must be ${ID_FORMAT}`);
  const checksum = line.checksum ?? named.checksum;
  const key = toBytes(line.idempotency_key, line.idempotency_key_base64);
  return {
    pipelineId: line.pipeline_id ?? "",
    stageId: line.stage_id ?? "",
    ...(checksum !== undefined && { checksum }),
    record: {
      id: { ...named.id, ...(key.length > 0 && { idempotency_key: key }) },
      key: toBytes(line.key, line.key_base64),
      record_type: line.record_type ?? "",
      metadata: line.metadata ?? {},
      payload: payloadOf(line),
    },
  };
}

function payloadOf(
  { payload, payload_text, payload_base64, checksum }: z.output<typeof LINE>,
): Buffer {
  const text = payload === undefined ? payload_text : JSON.stringify(payload);
  const bytes = toBytes(text, payload_base64);
  // An empty payload leaves the stored one, so it is valid only if that is empty too.
  if (bytes.length > 0 || checksum === 0) return bytes;
  throw new CommandError("payload: is missing; set payload, payload_text or payload_base64");
}

function describe(error: unknown): string {
  if (error instanceof z.ZodError) {
    return error.issues.map(({ path, message }) => `${path.join(".")}: ${message}`).join("; ");
  }
  return error instanceof SyntaxError ? `is not JSON: ${error.message}` : (error as Error).message;
}
