/** What a sink has stored about one partition, and how a write changes it. */
import * as z from "zod";
import type { Numbering, Owner } from "../../../model/record/mod.ts";
import type { IdRange } from "./id_list.ts";

const NUMBER = z.string().regex(/^\d{1,20}$/);

export const HEAD = z.object({
  source: z.string(),
  partition: z.number(),
  cluster: z.string(),
  epoch: z.number(),
  attempt: z.string(),
  /** Names the numbering that the following members belong to. */
  generation: z.string(),
  /** All records up to this number are finished, so their ids are not needed. */
  offset: NUMBER,
  highest: NUMBER,
  /** Counts the writes. */
  writes: z.number(),
  /** No record of the generation up to this number has reached the sink. */
  start: NUMBER.optional(),
  /** As `offset`, which only a write moves. An audit sets it, and deletes no ids. */
  finished: NUMBER.optional(),
  /** See `ClusterMemory.sinkKey`. */
  sink: z.string().optional(),
  /**
   * The database has lost writes. `blocked`: the operator has to decide. `rewind`: the source has yet to go
   * back to `offset`, which stays meanwhile.
   */
  setback: z.enum(["blocked", "rewind"]).optional(),
});

export type Head = Readonly<z.output<typeof HEAD>>;

export type Writer = {
  readonly numbering: Numbering;
  readonly cluster: string;
  readonly sink: string | undefined;
  /** Undefined for a replay. */
  readonly owner: Owner | undefined;
};

const INTERNAL = /\p{Cc}$/u;

/** A restored cluster gives the numbers of an internal source to other records. */
export function generationOf(
  { numbering: { sourceId, generation }, cluster }: Pick<Writer, "numbering" | "cluster">,
): string {
  return INTERNAL.test(sourceId) ? `${generation} ${cluster}` : `${generation}`;
}

export function firstHead(
  { sourceId, partition }: Pick<Numbering, "sourceId" | "partition">,
): Head {
  const nothing = { cluster: "", epoch: 0, attempt: "", generation: "", offset: "0", highest: "0" };
  return { source: sourceId, partition, ...nothing, writes: 0 };
}

export function isFenced(head: Head, { owner, cluster }: Writer): boolean {
  return owner !== undefined && head.cluster === cluster && head.epoch > owner.epoch;
}

/** `range`: of the records that are written now. */
export function nextHead(head: Head, writer: Writer, { first, last }: IdRange): Head {
  const { owner, cluster, sink } = writer;
  if (owner === undefined) return { ...head, writes: head.writes + 1 };
  const generation = generationOf(writer);
  const before = inGeneration(head, generation, `${first - 1n}`);
  const larger = (stored: string, number: bigint): string =>
    BigInt(stored) > number ? stored : `${number}`;
  const start = BigInt(before.start ?? 0) < first ? before.start : `${first - 1n}`;
  return {
    ...before,
    cluster,
    epoch: owner.epoch,
    attempt: owner.attempt,
    offset: before.setback ? before.offset : larger(before.offset, owner.committedOffset),
    highest: larger(before.highest, last),
    writes: head.writes + 1,
    start: sink && start,
    sink,
  };
}

/** The numbers of another generation say nothing about this one. */
export function inGeneration(head: Head, generation: string, start: string): Head {
  if (head.generation === generation) return head;
  return {
    ...head,
    generation,
    offset: "0",
    highest: "0",
    start,
    finished: undefined,
    setback: undefined,
  };
}

/** The database has all rows up to this number, and the ids of those that it has after it. */
export function resumeOffsetOf({ offset, start = "0", finished = "0" }: Head): bigint {
  return [offset, start, finished].map(BigInt).reduce((a, b) => a > b ? a : b);
}

/** For messages. */
export function describeLoss({ source, partition, highest }: Head): string {
  if (INTERNAL.test(source)) return source.replace(INTERNAL, "");
  return `partition ${partition} of ${source}${highest === "0" ? "" : ` after record ${highest}`}`;
}
