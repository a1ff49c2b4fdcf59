import { runCompany } from "./story.ts";

/** With 60, the jobs run each minute for an hour. */
const MINUTES = Number(Deno.env.get("JOB_MINUTES") ?? 3);

Deno.test("the jobs of a company survive faults for a long time", () =>
  runCompany(MINUTES >= 60 ? 60 : 10, MINUTES));
