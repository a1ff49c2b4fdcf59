import { z } from "zod";
import type { Written } from "../options/written.ts";

/** In a job with a data directory, the source continues by a list of loads, and not by positions. */
export type Loads = {
  /** Returns what the list has; undefined if these options need positions, as a log does. */
  traits: (written: Written) => "files" | "table" | "tables" | undefined;
};

export type LoadChecks = "refuse" | "warn" | "none";

export const LOAD_CHECKS_OPTION: z.ZodType<LoadChecks | undefined> = z
  .enum(["refuse", "warn", "none"]).optional().meta({
    since: 8,
    description:
      "With `--data-dir`: [what happens](../nightly-reference.md#checks) if rows could arrive twice, or the target has lost some; `warn` by default",
  });
