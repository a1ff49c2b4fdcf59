import { checkFailover } from "./generated_services.ts";

Deno.test("generated services continue if their node hangs", () =>
  checkFailover((node) => node.pause()));
