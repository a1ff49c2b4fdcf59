import { runCompany } from "./story.ts";

Deno.test("the jobs of a company survive the faults of three nodes, and only real incidents are sent", () =>
  runCompany(5, 0));
