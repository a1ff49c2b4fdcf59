/**
 * base: shared types and helpers without dependencies: ids, errors, limits, clock, timers, random
 * numbers.
 *
 * Pure, except `system.ts` (the system's clock, timers and randomness), `concurrency.ts`, `shared_calls.ts` and `wait.ts`.
 */
export * from "./admission.ts";
export * from "./backoff.ts";
export * from "./bytes.ts";
export * from "./duration.ts";
export * from "./endpoint.ts";
export * from "./errors.ts";
export * from "./fnv1a.ts";
export * from "./message.ts";
export * from "./ids.ts";
export { assertInvariant } from "./invariant.ts";
export { toLeaseTtl } from "./lease_ttl.ts";
export * from "./limits/mod.ts";
export { DENO_VERSION } from "./deno_version.ts";
export { HTTP2_PREFACE } from "./http2.ts";
export { BoundedMap } from "./bounded_map.ts";
export { OldestKeys } from "./oldest_keys.ts";
export { NOTICES_FILE, PACKAGE_DIR, PROTO_DIR } from "./package_dir.ts";
export * from "./problems/mod.ts";
export { Queue } from "./queue.ts";
export * from "./rng.ts";
export * from "./text.ts";
export * from "./time.ts";
export * from "./stage_figures.ts";
export { TransientMap } from "./transient_map.ts";
export * from "./values.ts";
export * from "./work.ts";
export {
  foldParameter,
  hideInArgument,
  hideLogins,
  hidePasswords,
  passwordsIn,
  percentDecoded,
  splitUrl,
  splitUrlList,
  tokensIn,
} from "./url_passwords.ts";
