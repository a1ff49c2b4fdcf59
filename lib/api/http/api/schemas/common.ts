import { z } from "zod";

/** A time in RFC 3339. */
export const time = z.iso.datetime();

/** Counts, revisions and ids of nodes are below 2^53, so they are JSON numbers. */
export const count = z.int().nonnegative();

/** An offset can be up to 2^64 - 1, so it is a string. */
export const offset = z.string().regex(/^\d{1,20}$/).describe("A decimal below 2^64");

/** `next` of a page; the next page starts after it. */
export const next = z.string().nullable().describe(
  "Pass it as `after` to get the next page; null on the last one",
);

/** Nodes that did not respond in time. */
export const unreachable = z.array(count).describe(
  "Nodes that did not respond; their dead letters are only listed, from copies",
);

export const page = {
  after: z.string().optional().describe("`next` of the previous page"),
  limit: z.coerce.number().int().min(1).max(1_000).optional().describe("Items per page"),
};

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
