import assert from "node:assert/strict";
import { MANIFEST_STEPS } from "../../../engine/catalog/manifest_steps.ts";
import { loadManifests } from "../../../model/manifest/mod.ts";

function assertRefused(source: object): void {
  const content = JSON.stringify({
    apiVersion: "conveyor.etl/v1",
    kind: "Pipeline",
    metadata: { name: "p" },
    spec: { source, sink: { sqlite: { path: "db", table: "t", exactlyOnce: true } } },
  });
  const { errors } = loadManifests([{ name: "", content }], MANIFEST_STEPS);
  assert.match(errors.map(({ message }) => message).join(), /get new ids.*use key instead/);
}

Deno.test("exactlyOnce refuses every SQL source", () => {
  const url = { env: "URL" };
  assertRefused({ sqlite: { path: "from.db", table: "a" } });
  for (const name of ["postgres", "mysql"]) {
    assertRefused({ [name]: { url, table: "a" } });
    assertRefused({ [`${name}_changes`]: { url, tables: ["a"] } });
  }
});
