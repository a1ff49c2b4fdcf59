import type { CodeDeclaration } from "./effect.ts";

/** The problems that follow from the state of nodes and pipelines. A released code is never renamed or removed. */
export const CLUSTER_CODES = {
  stage_blocked: {
    effect: "stalled",
    meaning: "A stage cannot read or deliver records. They wait, and the stage keeps trying.",
    remedy: "correct the cause; the stage then continues by itself",
  },
  dead_letters: {
    effect: "stalled",
    meaning: "Records have failed for good, and are kept as dead letters.",
    remedy: "correct the cause, then replay or discard them",
  },
} as const satisfies Record<string, CodeDeclaration>;
