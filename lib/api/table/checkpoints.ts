import * as z from "zod";
import type { CheckpointInfo__Output } from "../../../proto/gen/conveyor_etl/checkpoint/CheckpointInfo.ts";
import { allow, EVERYONE, operateServices, READERS } from "../../base/auth/mod.ts";
import { ConveyorError } from "../../base/mod.ts";
import { count, next, offset, page, time } from "./fields.ts";
import { formatTime, toTimestamp } from "./format.ts";
import { operation } from "./operation.ts";

const CHECKPOINT_READERS = [...READERS, "source", "worker"] as const;
/** Offsets in a cell of the table. */
const SHOWN_OFFSETS = 3;

const selection = () =>
  z.object({ name: z.string().optional().describe("An id, or a pipeline"), ...page });
const service = () => z.object({ service_id: z.string() });
const checkpoint = () =>
  service().extend({
    checkpoint_id: z.string(),
    data_bytes: count,
    created_at: time,
    offsets: z.array(z.object({ source_id: z.string(), partition: count, offset }))
      .describe("Offsets that the data reflects"),
  });
const watermark = () =>
  z.object({
    source_id: z.string(),
    partition: count,
    position: offset,
    timestamp: time.nullable(),
    is_lowest: z.boolean().describe("Whether it is the watermark of the whole source"),
  });

type Checkpoint = z.output<ReturnType<typeof checkpoint>>;

export const CHECKPOINT_OPERATIONS = [
  operation("checkpoint", "ListCheckpoints", {
    summary: "List checkpoints without their data",
    // A limited token sees only its own.
    permission: allow(CHECKPOINT_READERS),
    route: "GET /api/checkpoints",
    input: selection,
    output: () => z.object({ checkpoints: z.array(checkpoint()), next }),
    run: async ({ name = "", after = "", limit = 0 }, call) => {
      const { checkpoints, next } = await call({ name, after, limit });
      return { checkpoints: checkpoints.map(toCheckpoint), next: next || null };
    },
    command: {
      kind: "list",
      words: ["get", "checkpoints"],
      description: "latest checkpoint of each service",
      columns: {
        SERVICE: (it) => it.service_id,
        CHECKPOINT: (it) => it.checkpoint_id,
        BYTES: (it) => String(it.data_bytes),
        "CREATED AT": (it) => it.created_at,
        OFFSETS: formatOffsets,
      },
    },
  }),
  operation("checkpoint", "GetCheckpoint", {
    summary: "Get the checkpoint of a service with its data",
    permission: allow(CHECKPOINT_READERS, ({ service_id }) => [service_id]),
    route: "GET /api/checkpoints/{service_id}",
    input: service,
    output: () => checkpoint().extend({ data: z.string().describe("In base64") }),
    run: async ({ service_id }, call) => {
      const { found, data, ...info } = await call({ service_id });
      if (!found) throw checkpointNotFound(service_id);
      const summary = toCheckpoint({ ...info, service_id, data_bytes: String(data.length) });
      return { ...summary, data: data.toString("base64") };
    },
  }),
  operation("checkpoint", "DeleteCheckpoint", {
    summary: "Delete the checkpoint of a service",
    permission: operateServices(({ service_id }) => [service_id]),
    route: "DELETE /api/checkpoints/{service_id}",
    input: () =>
      service().extend({
        created_at: time.optional().describe("Fail if the checkpoint is of another time"),
      }),
    output: () => service().extend({ message: z.string() }),
    run: async ({ service_id, created_at }, call) => {
      const expected_created_at = created_at === undefined ? null : toTimestamp(created_at);
      const { deleted } = await call({ service_id, expected_created_at });
      if (!deleted) throw checkpointNotFound(service_id);
      return { service_id, message: `checkpoint ${service_id} deleted` };
    },
    command: {
      kind: "action",
      words: ["delete", "checkpoint"],
      arguments: { service_id: "ID" },
      flags: { created_at: "if-created" },
      examples: [[
        "Delete the checkpoint of the service with the id mask-1",
        "delete checkpoint mask-1",
      ]],
      text: ({ message }) => message,
      json: ({ service_id }) => ({ service_id, action: "deleted" }),
    },
  }),
  operation("checkpoint", "ListWatermarks", {
    summary: "List watermarks by source and partition",
    permission: allow(EVERYONE),
    route: "GET /api/watermarks",
    input: selection,
    output: () => z.object({ watermarks: z.array(watermark()), next }),
    run: async ({ name = "", after = "", limit = 0 }, call) => {
      const { sources, next } = await call({ name, after, limit });
      const watermarks = sources.flatMap(({ watermarks, global_watermark: lowest }) =>
        watermarks.map(({ source_id, partition, position, timestamp }) => ({
          source_id,
          partition,
          position,
          timestamp: formatTime(timestamp) || null,
          is_lowest: partition === lowest?.partition,
        }))
      );
      return { watermarks, next: next || null };
    },
    command: {
      kind: "list",
      words: ["get", "watermarks"],
      description: "position and event time of each source and partition",
      columns: {
        SOURCE: (it) => it.source_id,
        PARTITION: (it) => String(it.partition),
        POSITION: (it) => it.position,
        "EVENT TIME": (it) => it.timestamp ?? "",
        LOWEST: (it) => it.is_lowest ? "yes" : "",
      },
    },
  }),
] as const;

/** Whether `id` is `name`, or that of a step of the pipeline `name`. "" selects all. */
export function isUnderName(id: string, name: string): boolean {
  return name === "" || id === name || id.startsWith(`${name}/`);
}

/** Throws `aborted` if the client has seen another offset. A partition without a commit has 0. */
export function requireOffset(expected: string | undefined, offset: bigint = 0n): void {
  if (expected === undefined || BigInt(expected) === offset) return;
  const remedy = "if it keeps rising, stop its reader or disable its pipeline first";
  throw new ConveyorError(
    "aborted",
    `offset ${expected} was expected, but it is ${offset} now; ${remedy}`,
  );
}

export function checkpointNotFound(serviceId: string): ConveyorError {
  return new ConveyorError("not_found", `service ${JSON.stringify(serviceId)} has no checkpoint`);
}

function toCheckpoint(info: CheckpointInfo__Output): Checkpoint {
  return {
    service_id: info.service_id,
    checkpoint_id: info.checkpoint_id,
    data_bytes: Number(info.data_bytes),
    created_at: formatTime(info.created_at),
    offsets: Object.entries(info.source_offsets).flatMap(([source_id, { offsets }]) =>
      Object.entries(offsets).map(([key, offset]) => ({
        source_id,
        partition: Number(key),
        offset,
      }))
    ),
  };
}

function formatOffsets({ offsets }: Checkpoint): string {
  const shown = offsets.slice(0, SHOWN_OFFSETS)
    .map(({ source_id, partition, offset }) => `${source_id}/${partition}=${offset}`).join(", ");
  const rest = offsets.length - SHOWN_OFFSETS;
  return rest > 0 ? `${shown} and ${rest} more` : shown;
}
