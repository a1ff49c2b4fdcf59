/** The fields of a record in a line of `dead export` or `--rejects`. */
import { Buffer } from "node:buffer";
import * as z from "zod";

export const EXPORTED_RECORD = z.object({
  id: z.string(),
  payload_text: z.string().optional(),
  payload_base64: z.base64().optional(),
  idempotency_key: z.string().optional(),
  idempotency_key_base64: z.base64().optional(),
  key: z.string().optional(),
  key_base64: z.base64().optional(),
  record_type: z.string().optional(),
  metadata: z.record(z.string(), z.string()).optional(),
});

export function toBytes(text: string | undefined, base64: string | undefined): Buffer {
  return text === undefined ? Buffer.from(base64 ?? "", "base64") : Buffer.from(text);
}
