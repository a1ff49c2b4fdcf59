/** The cut-over. Apart from `mod.ts`, so that only a node loads it. */
export { CutoverRefused } from "./cutover/apply.ts";
export { cutOver, prepare, review } from "./cutover/cutover.ts";
export type { Move, MovingPipeline } from "./cutover/move.ts";
export type { Plan } from "./cutover/plan/draft.ts";
export type { Mapping } from "./cutover/plan/pair.ts";
