import { loseMachines } from "./machines.ts";

Deno.test("each of three machines is destroyed in turn, and nothing is lost", () =>
  loseMachines(3));
