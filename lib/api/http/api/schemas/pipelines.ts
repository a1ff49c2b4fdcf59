import * as z from "zod";
import { mapFigures } from "../../../../base/mod.ts";
import { count, offset, record, searchCounts, time } from "./common.ts";
import { problem } from "./problems.ts";

/** The worst state wins: blocked, held, paused, lost, dead, degraded, flowing, finished. `off` is disabled. */
export const state = z.enum([
  "flowing",
  "blocked",
  "paused",
  "dead",
  "held",
  "off",
  "finished",
  "lost",
  "degraded",
])
  .describe(
    "blocked: a service cannot be reached; held: records wait for an absent node; paused: until it " +
      "is resumed; dead: has or makes dead letters; off: disabled; finished: files that are not followed " +
      "are read to their end, and no record waits; lost: has a loss that is not dismissed; " +
      "degraded: has another problem than advice",
  );

const rate = z.number().nonnegative().nullable().describe(
  "Records per second, over the last 10 seconds; null until it is known",
);

const stageError = z.object({
  stage_id: z.string(),
  message: z.string(),
  at: time,
  is_past: z.boolean().describe("No record waits because of it, and none is dead"),
});

export const pipelineSummary = z.object({
  id: z.string(),
  name: z.string(),
  metadata: z.record(z.string(), z.string()).describe("Labels and annotations"),
  version: count,
  state,
  accepted_per_second: rate,
  backlog: count.describe("Accepted records that are not finished"),
  on_one_disk: count.describe("Pushed records in the backlog that no second node of a cluster has"),
  lag_ms: count.describe("Age of the oldest unfinished record, in the backlog or in the source"),
  oldest_waiting_ms: count.describe("Age of the oldest record in the backlog"),
  last_record_at: time.nullable().describe("When the last record was finished"),
  problems: z.array(problem).describe("The worst first"),
  dead_letters: count.describe("Dead letters that can be replayed"),
  lost_partitions: count.describe("Partitions with records that only a removed node had"),
  vanished_inputs: count.describe("Notices of input that vanished before it was read"),
  held_by: z.array(count).describe("Absent nodes that may hold records, or that it is pinned to"),
  blocked: z.object({ stage_id: z.string(), reason: z.string(), since: time.nullable() })
    .nullable().describe("The stage that has been blocked the longest"),
  last_error: stageError.nullable(),
});

export const stage = z.object({
  id: z.string(),
  name: z.string(),
  type: z.enum(["source", "transform", "sink"]),
  builtin: z.string().describe("Kind of a built-in step; empty for a service"),
  service: z.string(),
  endpoint: z.string().describe("Fixed address of the service; empty if it registers itself"),
  push_path: z.string().describe(
    "Where an `http` source takes records; empty for other stages, and for a reference",
  ),
  config: z.record(z.string(), z.string()),
  parallelism: count,
  healthy_instances: count.nullable().describe("Null unless services register for the stage"),
  state,
  blocked_by: z.string().describe("Why nothing moves; empty if records move"),
  blocked_since: time.nullable(),
  last_error: stageError.omit({ stage_id: true }).nullable(),
  warnings: z.array(z.string()).describe("Why the results may not be what is expected"),
  lag: z.array(z.object({ partition: count, name: z.string(), records: count }))
    .describe("Lag of a `kafka` source in each partition that is being read"),
  log_lag: z.object({ bytes: count, ms: count }).nullable()
    .describe("Lag of a running source of changes behind the end of the database's log"),
  ...mapFigures("api", ({ description }) => count.describe(description)),
  processed_per_second: rate,
  latency_ms: z.number().nonnegative(),
});

export const edge = z.object({
  from: z.string(),
  to: z.string(),
  condition: z.string().describe("Empty if all records pass"),
  records: count,
  records_per_second: rate,
});

export const ledger = z.object({
  accepted: count,
  delivered: count,
  filtered: count,
  dead: count,
  waiting: count,
}).describe("Every accepted record, counted once: accepted is the sum of the others");

export const heldPartition = z.object({
  source_id: z.string(),
  partition: count,
  node_id: count,
  after_offset: offset,
});

export const pipeline = pipelineSummary.extend({
  description: z.string(),
  revision: count.describe("Changes with the pipeline and its pauses"),
  manifest_files: z.array(z.string()).describe("Files of `--pipelines` that it comes from"),
  when_full: z.enum(["pause", "dead_letter"]).describe("What happens at `max_backlog`"),
  created_at: time,
  updated_at: time,
  node_ids: z.array(count).describe("Owners of its partitions; empty on a single node"),
  max_backlog: count.nullable().describe("The size of its queue; null for the default"),
  stages: z.array(stage),
  edges: z.array(edge),
  ledger,
  held: z.array(heldPartition).describe("Partitions with records that wait for an absent node"),
  lost: z.array(heldPartition).describe("Partitions whose records have to be pushed again"),
  vanished_input: z.object({
    notices: z.array(stageError.omit({ is_past: true })).describe("The newest ones, oldest first"),
    omitted: count.describe("Older notices, which are only counted"),
    last_number: count.describe("Of the newest notice"),
  }).nullable().describe("Input that vanished before it was read, until it is dismissed"),
  unreachable_nodes: z.array(count).describe("Nodes whose waiting records are not counted"),
  unhosted_stages: z.array(z.string()).describe("Stages without a healthy service"),
  rejections: z.array(z.object({
    sidecar_id: z.string(),
    version: count,
    reason: z.string(),
    at: time,
  })),
});

/** A record that a stage has finished. */
export const tappedRecord = z.object({
  node_id: count,
  stage_id: z.string(),
  at: time,
  result: z.enum(["sent", "filtered", "written", "dead"]),
  record: record.describe("The record as it arrived"),
  outputs: z.array(record).describe("The first records that a transform has made of it"),
  output_count: count,
  next_stages: z.array(z.string()),
  error: z.string().describe("Why it is a dead letter; empty otherwise"),
  skipped: count.describe("Records since the previous event that are not in the sample"),
  search: searchCounts.optional().describe("With `where`: the counts since the previous event"),
});

/** With `where`, an event without a match has only the counts. */
export const tapEvent = z.union([tappedRecord, z.object({ node_id: count, search: searchCounts })]);

export const waitingRecord = z.object({
  node_id: count,
  since: time.describe("When the node stored it, or started with it"),
  stage_id: z.string().describe("Of a replayed dead letter, the stage that it enters; else empty"),
  record: record.describe("As it was accepted or replayed"),
});
