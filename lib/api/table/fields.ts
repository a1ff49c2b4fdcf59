/** Fields that many requests and responses of the HTTP API have. */
import * as z from "zod";

/** A time in RFC 3339. */
export const time = z.iso.datetime();

/** Counts, revisions and ids of nodes are below 2^53, so they are JSON numbers. */
export const count = z.int().nonnegative();

/** An optional count in a query. */
export const queryCount = z.coerce.number().pipe(count).optional();

/** The result of an action, as its command prints it. */
export const message = z.string().describe("What has happened, in words");

/** An offset can be up to 2^64 - 1, so it is a string. */
export const offset = z.string().regex(/^\d{1,20}$/).describe("A decimal below 2^64");

/** `next` of a page; the next page starts after it. */
export const next = z.string().nullable().describe(
  "Pass it as `after` to get the next page; null on the last one",
);

export const page = {
  after: z.string().optional().describe("`next` of the previous page"),
  limit: z.coerce.number().int().min(1).max(1_000).optional().describe("Items per page"),
};
