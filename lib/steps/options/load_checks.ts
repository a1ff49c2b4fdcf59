import * as z from "zod";

export type LoadChecks = "refuse" | "none";

export const LOAD_CHECKS_OPTION: z.ZodType<LoadChecks | undefined> = z
  .enum(["refuse", "none"]).optional().meta({
    description:
      "With `--data-dir`: [what happens](../nightly-reference.md#checks) if rows could arrive twice, or the target has lost some; `refuse` by default",
  });
