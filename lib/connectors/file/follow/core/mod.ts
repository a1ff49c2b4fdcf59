/**
 * The follower of one log, as pure functions.
 *
 * In: what the driver has seen in the folder, and the position of each read. Out: the next state, notices, and the next read.
 * It owns the identity and the order of the files. It never opens a file or reads a clock.
 */
export type { Need, Report } from "./effects.ts";
export { fingerprintOf, HEAD_BYTES, startsWith } from "./fingerprint.ts";
export { LOG_LIMITS } from "./limits.ts";
export * from "./observation.ts";
export { nextRead, type ReadTask } from "./reading.ts";
export { nextLookAt } from "./retirement.ts";
export { familyOf, findParentNames, isCompressed, parseName } from "./rotated_names.ts";
export * from "./state.ts";
export { countUnreadBytes, statusOf } from "./status.ts";
export { type Input, type ReadPoint, stateAt, step } from "./step.ts";
