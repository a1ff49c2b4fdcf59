/** The keys of the records database. */
import type { DeadLetterKey } from "./record_store.ts";

export const KEYS = {
  /** Absent for the first format. */
  format: ["format"],
  /** Id of the next block. Ids are never reused, not even if all blocks are deleted. */
  next: ["next"],
  /** Number of writes so far. */
  writes: ["writes"],
  journal: (part: number) => ["journal", part],
  probe: (i: number) => ["probe", i],
  heads: (block: number) => ["heads", block],
  states: (block: number) => ["states", block],
  payload: (block: number, part: number) => ["payload", block, part],
  note: (key: string) => ["note", key],
  dead: (
    { pipelineId, stageId, position }: DeadLetterKey,
  ) => ["dead", pipelineId, stageId, position],
  deadPayload: ({ pipelineId, stageId, position }: DeadLetterKey, part: number) => [
    "dead_payload",
    pipelineId,
    stageId,
    position,
    part,
  ],
} as const;
