import { loseWorkers } from "./workers.ts";

Deno.test("workers of one voter stop and are destroyed, and nothing is lost", () => loseWorkers(1));
