import { checkFailover } from "./generated_services.ts";

Deno.test("generated services check the service id, and continue after their node stops", () =>
  checkFailover((node) => node.stop()));
