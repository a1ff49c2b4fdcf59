/** What a sink has stored about one partition, and how a write changes it. */
import { z } from "zod";
import type { Numbering, Owner } from "../../../../model/record/mod.ts";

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
});

export type Head = Readonly<z.output<typeof HEAD>>;

export type Writer = {
  readonly numbering: Numbering;
  readonly cluster: string;
  /** Undefined for a replay. */
  readonly owner: Owner | undefined;
};

const INTERNAL = /\p{Cc}$/u;

/** A restored cluster gives the numbers of an internal source to other records. */
export function generationOf({ numbering: { sourceId, generation }, cluster }: Writer): string {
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

/** `highest`: of the records that are written now. */
export function nextHead(head: Head, writer: Writer, highest: bigint): Head {
  const { owner, cluster } = writer;
  if (owner === undefined) return { ...head, writes: head.writes + 1 };
  const generation = generationOf(writer);
  const larger = (stored: string, number: bigint) =>
    generation === head.generation && BigInt(stored) > number ? stored : `${number}`;
  return {
    ...{ ...head, cluster, epoch: owner.epoch, attempt: owner.attempt, generation },
    offset: larger(head.offset, owner.committedOffset),
    highest: larger(head.highest, highest),
    writes: head.writes + 1,
  };
}

/** For a head that has fewer writes than were committed. */
export function describeSetback(
  { source, partition, highest, writes }: Head,
  table: string,
): string {
  const id = source.replace(INTERNAL, "");
  const reset = `\`offsets reset ${id} --partition ${partition} --to ${highest}\``;
  const remedy = id === source ? `${reset} sends them again, with those since` : "send them again";
  const cause = writes === 0
    ? "was emptied, so the records that waited then can be written twice. If the database was restored,"
    : "is older than the last write, so the database was restored:";
  return `the progress of partition ${partition} of ${id} in table ${table} ${cause} rows are ` +
    `missing; ${remedy}. \`update ${table} set warning = null\` ends this warning`;
}
