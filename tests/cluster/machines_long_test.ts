import { loseMachines } from "./machines.ts";

Deno.test("a machine with a voter and a worker is destroyed, and nothing is lost", () =>
  loseMachines(1));
