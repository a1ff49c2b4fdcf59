import * as z from "zod";
import { EFFECTS, type ProblemJson } from "../../../../base/mod.ts";
import { count, time } from "./common.ts";

export const problem: z.ZodType<ProblemJson, ProblemJson> = z.object({
  code: z.string().describe("Stable; `help CODE` explains it"),
  effect: z.enum(EFFECTS),
  pipeline: z.string().nullable(),
  is_of_job: z.literal(true).optional().describe("Set if `pipeline` is the id of a job"),
  stage: z.string().nullable(),
  node: count.nullable(),
  since: time.nullable(),
  text: z.string(),
  remedy: z.string(),
});
