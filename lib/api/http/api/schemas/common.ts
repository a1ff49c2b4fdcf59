import * as z from "zod";
import { fields } from "../../../table/mod.ts";

export const { count, next, offset, page, time } = fields;

/** Nodes that did not respond in time. */
export const unreachable = z.array(count).describe(
  "Nodes that did not respond; their dead letters are only listed, from copies",
);

/** Bytes, as text if they are valid UTF-8. */
export const bytes = z.object({
  encoding: z.enum(["text", "base64"]),
  value: z.string(),
  /** Of the whole value, also if it is truncated. */
  byte_length: count,
  is_truncated: z.boolean(),
}).describe("Bytes, as text if they are valid UTF-8");

/** Bytes that a client sends. */
export const givenBytes = bytes.pick({ encoding: true, value: true });

export const record = z.object({
  source_id: z.string(),
  partition: count,
  offset,
  type: z.string(),
  key: bytes,
  payload: bytes,
  metadata: z.record(z.string(), z.string()),
  event_time: time.nullable(),
});

export const searchCounts = z.object({
  searched: count,
  failed: count.describe("Records for which `where` cannot be evaluated; they do not match"),
  first_error: z.string().describe("Why the first of them failed; empty if none did"),
  unsearched: count.describe("Records that passed a tap too fast to be searched"),
});

export const error = z.object({
  error: z.object({
    code: z.string().describe("For example `not_found`"),
    message: z.string(),
  }),
});
