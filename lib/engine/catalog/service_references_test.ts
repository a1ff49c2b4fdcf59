import assert from "node:assert/strict";
import { loadManifests } from "../../model/manifest/mod.ts";
import { findNewerFeature } from "./features.ts";
import { MANIFEST_STEPS } from "./manifest_steps.ts";
import { usesNodeRights } from "./node_rights.ts";
import { fillReferences, referencesIn } from "./service_references.ts";

Deno.test("references are filled at any depth, and the other JSON stays as it is", () => {
  const rest = String.raw`"n": 12345678901234567890, "s": "{\"env\":\"B\"}", "m": {"a":"b"}`;
  const text = `{"hosts": [{"password": { "env": "A" }}], ${rest}}`;
  const references = referencesIn(text);
  assert.deepEqual([...references.values()], [{ env: "A" }]);
  const values = new Map(references.keys().map((written) => [written, 'x"$&']));
  assert.equal(fillReferences(text, values), `{"hosts": [{"password": "x\\"$&"}], ${rest}}`);
  assert.equal(fillReferences('{ "env": "A" }', values), 'x"$&');
});

Deno.test("a nested reference needs the rights of the node, and all nodes upgraded", () => {
  const content = `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: p }
spec:
  source: { service: shop }
  steps: [{ service: vat, config: { db: { password: { env: PW } } } }]
  sink: { service: store }`;
  const { spec } = loadManifests([{ name: "", content }], MANIFEST_STEPS).pipelines[0]!;
  assert.ok(usesNodeRights(spec));
  assert.match(findNewerFeature(spec, 8) ?? "", /a reference in the config of a service/);
});
