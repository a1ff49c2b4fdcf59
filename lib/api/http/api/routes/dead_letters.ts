import * as z from "zod";
import { PERMISSIONS } from "../../../table/mod.ts";
import { COMMANDS } from "../commands.ts";
import type { Route } from "../route.ts";
import { count, next, page, unreachable } from "../schemas/common.ts";
import * as letters from "../schemas/dead_letters.ts";

const { admin } = PERMISSIONS;

export const DEAD_LETTER_ROUTES = {
  "GET /api/dead-letters": {
    summary: "List dead letters; long payloads are truncated",
    roles: admin.ListDeadRecords.roles,
    input: z.object({ pipeline_id: z.string(), ...letters.deadLetterFilter, ...page }),
    output: z.object({
      dead_letters: z.array(letters.deadLetter),
      next,
      unreachable_nodes: unreachable,
    }),
    command: COMMANDS.listDeadLetters,
  },
  "GET /api/dead-letters/reasons": {
    summary: "Count dead letters by pipeline, stage and reason",
    roles: admin.ListDeadLetterReasons.roles,
    input: z.object({ pipeline_id: z.string().optional() }),
    output: z.object({
      reasons: z.array(letters.deadLetterReason),
      is_complete: z.boolean().describe("Whether all dead letters were counted"),
      unreachable_nodes: unreachable,
    }),
    isWatchable: true,
  },
  "GET /api/dead-letters/{pipeline_id}/{id}": {
    summary: "Get a dead letter with its whole payload",
    roles: admin.SearchDeadRecords.roles,
    input: z.object({ pipeline_id: z.string(), id: z.string(), stage_id: z.string().optional() }),
    output: letters.deadLetter,
  },
  "GET /api/dead-letters/count": {
    summary: "Count dead letters, and mark them for a replay or discard",
    roles: admin.SearchDeadRecords.roles,
    input: letters.deadLetterSearch.partial({ where: true }),
    output: letters.searchProgress.extend({
      count: count.describe("Those of this part"),
      mark: z.string().nullable().describe("Names all that were counted; in the last response"),
    }),
  },
  "POST /api/dead-letters/replay": {
    summary: "Deliver dead letters again, also with corrected payloads",
    roles: admin.ReplayDeadRecords.roles,
    input: letters.replayRequest,
    output: letters.replayResponse,
    command: COMMANDS.replayDeadLetters,
  },
  "POST /api/dead-letters/outcome": {
    summary: "Get the outcome of a replay; repeat it while the state is `requeued`",
    roles: admin.GetPipeline.roles,
    input: z.object({ pipeline_id: z.string(), tally: letters.changeResult.shape.tally }),
    output: letters.changeResult,
  },
  "POST /api/dead-letters/discard": {
    summary: "Delete dead letters",
    roles: admin.DiscardDeadRecords.roles,
    input: letters.deadLetterSelection,
    output: letters.discardResponse,
    command: COMMANDS.discardDeadLetters,
  },
  "GET /api/dead-letters/search": {
    summary: "List the dead letters for which an expression is true",
    roles: admin.SearchDeadRecords.roles,
    input: letters.deadLetterSearch.extend({ limit: page.limit }),
    output: letters.searchProgress.extend({ dead_letters: z.array(letters.deadLetter) }),
    command: COMMANDS.listDeadLetters,
  },
  "POST /api/dead-letters/replay-matching": {
    summary: "Deliver the dead letters again for which an expression is true",
    roles: admin.ReplayMatchingDeadRecords.roles,
    input: letters.matchingSelection.extend(letters.replayOptions),
    output: letters.replayResponse.extend(letters.searchProgress.shape),
    command: COMMANDS.replayDeadLetters,
  },
  "POST /api/dead-letters/discard-matching": {
    summary: "Delete the dead letters for which an expression is true",
    roles: admin.DiscardMatchingDeadRecords.roles,
    input: letters.matchingSelection,
    output: letters.discardResponse.extend(letters.searchProgress.shape),
    command: COMMANDS.discardDeadLetters,
  },
} as const satisfies Record<string, Route>;
