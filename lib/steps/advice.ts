/**
 * Remedies that need a further step or an expression. `copy` has neither, so it prints its own remedy in place of each.
 */
export const STEP_ADVICE = {
  readDates: "a `parse` step reads other formats",
  dropFields: "nest fields in an object, or drop them with `remove`",
  renameField: "rename the field",
  changeField: "change the field with `rename` or `remove`",
  changeTable: "change the expression",
} as const;

export type StepAdvice = keyof typeof STEP_ADVICE;
