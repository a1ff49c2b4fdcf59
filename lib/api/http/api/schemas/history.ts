import * as z from "zod";
import { count, time, unreachable } from "./common.ts";

const point = z.object({
  at: time.describe("Start of the minute"),
  seconds: z.number().describe("Time in which the counts were taken; divide by it for a rate"),
  accepted: count,
  delivered: count,
  filtered: count,
  dead: count.describe("Records that became dead letters"),
  backlog: count.describe("Highest sample of waiting records"),
  lag_ms: count.describe("Highest sample of the age of the oldest waiting record"),
  dead_letters: count.describe("Highest sample of stored dead letters"),
});

const event = z.object({
  at: time,
  type: z.string().describe(
    "`created`, `edited`, `enabled`, `disabled`, `paused`, `resumed`, `blocked`, `unblocked`, " +
      "`node_started` or `node_stopped`",
  ),
  node_id: count.nullable().describe("Null for a change of the pipeline"),
  stage_id: z.string().describe("Empty for the whole pipeline"),
  message: z.string(),
});

export const history = z.object({
  points: z.array(point).describe("Oldest first, without minutes in which no node ran"),
  events: z.array(event).describe("Oldest first"),
  is_recorded: z.boolean().describe("False if there are too many pipelines"),
  unreachable_nodes: unreachable.describe("Nodes whose part is missing"),
});
