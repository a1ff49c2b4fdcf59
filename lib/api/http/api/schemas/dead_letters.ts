import * as z from "zod";
import {
  count,
  givenBytes,
  next,
  page,
  record,
  searchCounts,
  time,
  unreachable,
} from "./common.ts";

export const deadLetter = z.object({
  id: z.string().describe("As in `dead list`: SOURCE/PARTITION/SEQUENCE[#KEY][~CHECKSUM]"),
  pipeline_id: z.string(),
  stage_id: z.string(),
  node_id: count,
  error: z.string(),
  attempts: count,
  failed_at: time,
  record,
});

const stageAndReason = {
  stage_id: z.string().optional(),
  reason: z.string().optional().describe("A `reason` from the list of reasons"),
};

/** Selects dead letters. To ignore an expression would select all. */
export const deadLetterFilter = {
  ...stageAndReason,
  where: z.never("is for /api/dead-letters/search, replay-matching and discard-matching").optional()
    .describe("Refused; see the routes for searches"),
};

const start = page.after.describe(
  "`next` of the previous response; at first, the `mark` of a count, to change only what it has counted",
);

const tally = z.object({
  state: z.enum(["discarded", "requested", "requeued", "replayed"]),
  count,
  failed: count,
  waiting: count,
  blocked_by: z.string(),
  unreachable_nodes: unreachable,
  failed_before: count,
  stalled_polls: count,
}).describe("The sum of all parts so far; pass it on to the next request");

export const changeResult = z.object({
  tally,
  message: z.string().describe("What has happened so far, in words"),
});

export const deadLetterSearch = z.object({
  pipeline_id: z.string(),
  ...stageAndReason,
  where: z.string().describe("CEL expression on `record`"),
  after: page.after,
});

export const matchingSelection = deadLetterSearch.extend({ after: start, tally: tally.optional() });

/** Each request searches a part, so that the client can show progress and stop. */
export const searchProgress = z.object({
  search: searchCounts,
  next: next.describe("Repeat the request with it as `after` until it is null"),
  unreachable_nodes: unreachable,
});

export const deadLetterReason = z.object({
  pipeline_id: z.string(),
  stage_id: z.string(),
  reason: z.string().describe(
    "The error without the values of single records; empty for those that were not read",
  ),
  count: count,
});

/** Without `ids` and `corrected`, all that the filter selects. */
export const deadLetterSelection = z.object({
  pipeline_id: z.string(),
  ...deadLetterFilter,
  ids: z.array(z.string()).min(1).optional(),
  failed_at: time.optional().describe("Fail unless each id names a dead letter with this time"),
  after: start,
  tally: tally.optional(),
});

export const replayOptions = {
  force: z.boolean().optional()
    .describe(
      "Also into a sink with a key, and after edits both before their stage and from it on",
    ),
  committed: z.boolean().optional()
    .describe("In a cluster, only those that the committed offset has passed"),
};

export const replayRequest = deadLetterSelection.extend({
  corrected: z.array(z.object({ id: z.string(), payload: givenBytes })).min(1).optional()
    .describe("Dead letters to replay with another payload"),
  ...replayOptions,
});

/** A long list is worked off in pages, so that the client can show progress and stop. */
const progress = (name: string) =>
  next.describe(`Repeat the request with it as \`after\` until it is null: then all are ${name}`);

export const replayResponse = changeResult.extend({
  replayed: count,
  next: progress("replayed"),
  unreachable_nodes: unreachable,
});
export const discardResponse = changeResult.extend({
  discarded: count,
  next: progress("discarded"),
  unreachable_nodes: unreachable,
});
