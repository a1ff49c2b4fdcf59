import type { CodeDeclaration } from "./effect.ts";

/** The problems that steps, the delivery of records and jobs report. A released code is never renamed or removed. */
export const STEP_CODES = {
  input_vanished: {
    effect: "loss",
    meaning: "Input was deleted or overwritten before its source read it.",
    remedy: "supply the input again if you can, and keep it longer",
  },
} as const satisfies Record<string, CodeDeclaration>;
