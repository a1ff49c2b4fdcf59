/**
 * raft: the Raft consensus core, a pure state machine.
 *
 * In:  `step(now, input)`: messages, proposals, reads, ticks, completed disk writes.
 * Out: `Effect[]`, which the driver carries out in order.
 * Owns: term, vote, the log's terms and newest entries, the leader's progress of each follower.
 * Never: waits, reads a clock, performs I/O, or interprets a command.
 *
 * Sources: D. Ongaro and J. Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014,
 * "the Raft paper"); D. Ongaro, "Consensus: Bridging Theory and Practice" (2014, "the thesis").
 */
export * from "./core.ts";
export * from "./effect.ts";
export * from "./input.ts";
export * from "./membership.ts";
export * from "./membership_change.ts";
export * from "./membership_codec.ts";
export * from "./message.ts";
export * from "./types.ts";
