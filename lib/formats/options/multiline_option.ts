import * as z from "zod";
import { MULTILINE_LIMITS as LIMITS } from "../../base/mod.ts";
import { durationBetween, integer } from "../../steps/options/schema.ts";
import { compileStart, type Multiline } from "../lines/multiline.ts";

const SETTINGS = z.strictObject({
  start: z.string().min(1).superRefine((pattern, context) => {
    const compiled = compileStart(pattern);
    if (!compiled.ok) context.addIssue({ code: "custom", message: compiled.error });
  }).optional(),
  timeout: durationBetween(LIMITS.timeoutMsMin, LIMITS.timeoutMsMax).optional(),
  maxBytes: integer(1, LIMITS.bytesMax).optional(),
});

export const MULTILINE: z.ZodOptional<z.ZodType<Multiline>> = z
  .union([z.literal("traces"), SETTINGS], { error: "must be traces or { start: PATTERN }" })
  .transform((given): Multiline => {
    const { start, timeout, maxBytes }: z.output<typeof SETTINGS> = given === "traces" ? {} : given;
    return { start, timeoutMs: timeout ?? LIMITS.timeoutMs, maxBytes: maxBytes ?? LIMITS.bytes };
  })
  .optional().meta({
    description:
      "[Joins lines](../application-logs.md#join-lines): `traces`, or `{ start: PATTERN }`",
  });
