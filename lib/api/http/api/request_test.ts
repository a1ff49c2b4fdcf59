import { deepStrictEqual, strictEqual } from "node:assert/strict";
import { COMMANDS } from "./commands.ts";
import { toRequest } from "./request.ts";

Deno.test("parameters go into the path, the query or the body", () => {
  deepStrictEqual(toRequest("GET /api/pipelines/{id}", { id: "shop/orders ü" }), {
    method: "GET",
    url: "/api/pipelines/shop%2Forders%20%C3%BC",
    body: undefined,
  });
  deepStrictEqual(toRequest("GET /api/events", { watch: ["/api/cluster", "/api/services?a=1"] }), {
    method: "GET",
    url: "/api/events?watch=%2Fapi%2Fcluster&watch=%2Fapi%2Fservices%3Fa%3D1",
    body: undefined,
  });
  deepStrictEqual(toRequest("POST /api/pipelines/{id}/pause", { id: "orders", stage_id: "mask" }), {
    method: "POST",
    url: "/api/pipelines/orders/pause",
    body: '{"stage_id":"mask"}',
  });
});

Deno.test("commands can be pasted into a shell", () => {
  const program = "conveyor-etl-router";
  strictEqual(
    COMMANDS.pausePipeline({ id: "orders", stage_id: "mask" }),
    `${program} pause pipeline orders --stage mask`,
  );
  strictEqual(
    COMMANDS.getPipeline({ id: "it's $(odd)" }),
    `${program} describe pipeline 'it'\\''s $(odd)'`,
  );
});
