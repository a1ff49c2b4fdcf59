import assert from "node:assert/strict";
import { join } from "@std/path";
import { fillDir } from "../../../../../tests/support/storage/data_dirs.ts";
import { TEMPORARY_VARIABLE } from "../../../../base/system.ts";
import { run, withFiles } from "../../fixtures_test.ts";

Deno.test("doctor checks the data directory of a configuration", () =>
  withFiles({}, async (root) => {
    const dir = join(root, "data");
    await fillDir(dir);
    const readFile = (path: string) =>
      path === "router.yaml" ? `node:\n  data_dir: ${dir}\n` : undefined;
    const { code, out, err } = await run(["doctor", "-c", "router.yaml"], { readFile });
    assert.deepEqual([code, err], [0, ""]);
    assert.equal(
      out.replaceAll(/\d+ bytes in \d+ chunks/g, "N bytes"),
      `configuration: ok
data directory ${dir}: ok
  Node:      1, incarnation 0011223344556677
  Cluster:   c0ffee
  Term:      2, voted for node 2
  Log:       entries 81 to 200, committed up to at least 195
  Snapshot:  entry 120, N bytes
  State:     0 services, 0 pipelines
  Records:   0 queued, 0 damaged, 0 dead letters
`,
    );
    const otherNode = await run(["doctor", "-c", "router.yaml", "-o", "json"], {
      readFile,
      env: { CONVEYOR_NODE__ID: "7" },
    });
    assert.equal(otherNode.code, 1);
    const { configuration, data_dir } = JSON.parse(otherNode.out);
    assert.equal(configuration.sound, true);
    assert.match(data_dir.problem, /belongs to node 1, not to node 7/);
  }));

Deno.test("doctor copies to the temporary folder that the user has chosen", () =>
  withFiles({}, async (root) => {
    const dir = join(root, "data");
    const missing = join(root, "missing");
    await fillDir(dir);
    const chosen = Deno.env.get(TEMPORARY_VARIABLE);
    Deno.env.set(TEMPORARY_VARIABLE, missing);
    try {
      const { out, err } = await run(["doctor", "--data-dir", dir]);
      assert.ok(`${out}${err}`.includes(`cannot be copied to ${missing}: `), `${out}${err}`);
    } finally {
      if (chosen === undefined) Deno.env.delete(TEMPORARY_VARIABLE);
      else Deno.env.set(TEMPORARY_VARIABLE, chosen);
    }
  }));

Deno.test("doctor checks the data directory even if the configuration is invalid", () =>
  withFiles({}, async (root) => {
    const { code, out } = await run(["doctor", "--data-dir", join(root, "none")], {
      env: { CONVEYOR_CLUSTER__SNAPSHOT_INTERVAL: "0", CONVEYOR_X: "1" },
    });
    assert.equal(code, 1);
    assert.match(out, /^invalid configuration \(2 errors\):\n/);
    assert.match(out, /^data directory .*: empty\n$/m);
    assert.equal((await run(["doctor", "--data-dir", join(root, "none")])).code, 0);
  }));
