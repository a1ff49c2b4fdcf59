// The collectors of logs stay valid between the runs of `task test:platform`.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { DaemonSet } from "kubernetes-models/apps/v1";
import manifest from "../../deno.json" with { type: "json" };
import { MANIFEST_STEPS } from "../../lib/engine/catalog/mod.ts";
import { loadManifests } from "../../lib/model/manifest/mod.ts";
import { ROOT } from "../../scripts/program.ts";
import { parseManifests } from "../support/kubernetes.ts";

function read(name: string): string {
  return Deno.readTextFileSync(join(ROOT, "config/deploy/logs", name));
}

Deno.test("the pipelines of the collectors are valid", () => {
  for (const runtime of ["docker", "kubernetes"]) {
    const files = [`pipelines/${runtime}.yaml`, "pipelines/opensearch.yaml"]
      .map((name) => ({ name, content: read(name) }));
    assert.deepEqual(loadManifests(files, MANIFEST_STEPS, []).errors, []);
  }
});

Deno.test("the DaemonSet matches the published schema", () => {
  const [, daemonSet] = parseManifests(read("daemonset.yaml"));
  new DaemonSet(daemonSet).validate();
});

Deno.test("the DaemonSet can follow the links that Docker leaves in /var/log/pods", () => {
  const { spec } = new DaemonSet(parseManifests(read("daemonset.yaml"))[1]);
  const { env = [], volumeMounts = [] } = spec?.template.spec?.containers[0] ?? {};
  const folders = env.find(({ name }) => name === "CONVEYOR_STEPS__PATHS")?.value?.split(",");
  assert.deepEqual(folders, ["/var/log/pods", "/var/lib/docker/containers"]);
  for (const folder of folders) {
    assert.equal(volumeMounts.find(({ mountPath }) => mountPath === folder)?.readOnly, true);
  }
});

Deno.test("the collectors run this version of the image", () => {
  for (const name of ["compose.yaml", "daemonset.yaml", "kustomization.yaml"]) {
    const [, version] = /(?:conveyor-etl-router:|newTag: )([\w.-]+)/.exec(read(name)) ?? [];
    assert.equal(version, manifest.version, name);
  }
});
