/** The options that the sources of changes share, beside those that select tables. */
import * as z from "zod";

const TARGET_ROWS = z.enum(["keep", "refuse", "replace"]);

export type TargetRows = z.infer<typeof TARGET_ROWS>;

export const TARGET_ROWS_OPTION: z.ZodOptional<typeof TARGET_ROWS> = TARGET_ROWS.optional().meta({
  description:
    "What happens to [rows that the sink has already](../mirror.md#rows-that-the-sink-has-already); without it they stay, with a warning",
});
