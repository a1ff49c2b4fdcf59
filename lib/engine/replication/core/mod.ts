/**
 * replication/core: decides what a node does with each partition, and which records and dead letters need a copy.
 *
 * In:  `OwnerCore.step(now, input)`: the other nodes, views of partitions, new entries, and the results of effects.
 * Out: effects: own, disown, run, send, compare, drop, tidy, copied. `deadline` says when the core needs a `tick`.
 * Beside it, `start_rules.ts` and `upkeep_rules.ts` decide what a start reports and what a round of upkeep does.
 * Owns: the role of each partition, the holders of each range of numbers, and every retry.
 * Never: reads a record, waits, or counts a copy that its holder has not confirmed since its last start.
 */
export { OwnerCore } from "./owner_core.ts";
export * from "./protocol.ts";
export { ALL, isCopied, type Range, type Span } from "./ranges.ts";
export { Silences } from "./silences.ts";
export * from "./start_rules.ts";
export * from "./upkeep_rules.ts";
