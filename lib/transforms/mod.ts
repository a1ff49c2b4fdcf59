/**
 * transforms: the built-in steps between a source and a sink.
 *
 * In:  options and records; the `LookupSystem` of each connector that has one.
 * Out: `TRANSFORMS`, the declaration of `lookup`, and `runPass`, which takes a batch through several transforms.
 * Owns: the keys of `dedupe`, and the caches of `lookup`.
 * Never: knows a connector.
 */
export { type PassOptions, runPass } from "./pass.ts";
export { declareLookup } from "./lookup.ts";
export { TRANSFORMS } from "./transforms.ts";
