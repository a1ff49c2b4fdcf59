import assert from "node:assert/strict";
import { matchRoute, parseParameters, readQuery } from "./match_route.ts";

Deno.test("paths are matched with their parameters, fixed paths first", () => {
  assert.deepEqual(matchRoute("GET", "/api/pipelines/shop%2Forders%20%C3%BC"), {
    name: "GET /api/pipelines/{id}",
    parameters: { id: "shop/orders ü" },
  });
  assert.equal(
    matchRoute("GET", "/api/dead-letters/reasons").name,
    "GET /api/dead-letters/reasons",
  );
  assert.equal(matchRoute("DELETE", "/api/pipelines/a").name, "DELETE /api/pipelines/{id}");
});

Deno.test("an unknown path, another method and invalid encoding are errors", () => {
  assert.throws(() => matchRoute("GET", "/api/pipelines/"), { code: "not_found" });
  assert.throws(() => matchRoute("GET", "/api/openapiXjson"), { code: "not_found" });
  assert.throws(() => matchRoute("PUT", "/api/pipelines/a"), {
    code: "unimplemented",
    message: "/api/pipelines/a does not support PUT; use GET or DELETE",
  });
  assert.throws(() => matchRoute("GET", "/api/pipelines/%ff"), { code: "invalid_argument" });
});

Deno.test("all invalid parameters are reported together, with their names", () => {
  const query = new URLSearchParams("limit=0&serach=a&search=a&search=b");
  const parse = () => parseParameters("GET /api/services", readQuery("GET /api/services", query));
  assert.throws(parse, {
    code: "invalid_argument",
    message: /search: .*limit: .*parameters: Unrecognized key: "serach"/,
  });
  const watch = readQuery("GET /api/events", new URLSearchParams("watch=/api/cluster"));
  assert.deepEqual(watch, { watch: ["/api/cluster"] });
});
