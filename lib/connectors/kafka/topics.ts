/** The partitions of a source are numbered through all its topics. Each topic has a block of numbers. */
import { crc32 } from "node:zlib";
import { decodePosition } from "./position.ts";
import { KAFKA_LIMITS } from "./limits.ts";

export type TopicPartition = { readonly topic: string; readonly partition: number };

const SIZE = KAFKA_LIMITS.partitions;
/** All numbers fit into 31 bits. */
const BLOCKS = Math.floor(2 ** 31 / SIZE) - 1;

/** By its name, so that no change of the list renumbers a topic. Never 0. */
export function blockOf(topic: string): number {
  return 1 + crc32(topic) % BLOCKS;
}

/** The first number of each of `topics`. The one that was read as `topic` before keeps block 0. */
export function firstNumbers(
  topics: readonly string[],
  positions: ReadonlyMap<number, Uint8Array>,
): Map<string, number> {
  const [, bytes] = positions.entries().find(([number]) => number < SIZE) ?? [];
  const single = bytes && decodePosition(bytes).topic;
  return new Map(topics.map((topic) => [topic, topic === single ? 0 : blockOf(topic) * SIZE]));
}

/** Undefined if the number belongs to none of the topics. */
export function locate(
  firsts: ReadonlyMap<string, number>,
  number: number,
): TopicPartition | undefined {
  const [topic, first = 0] =
    firsts.entries().find(([, it]) => number >= it && number < it + SIZE) ?? [];
  return topic === undefined ? undefined : { topic, partition: number - first };
}
