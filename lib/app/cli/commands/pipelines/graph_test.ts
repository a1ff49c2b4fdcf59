import assert from "node:assert/strict";
import { MANIFESTS, run, withFiles, withPipeline } from "../../fixtures_test.ts";

Deno.test("graph draws manifests in three formats", () =>
  withFiles(MANIFESTS, async (dir) => {
    const draw = async (...more: string[]) => (await run(["graph", "-f", dir, ...more])).out;
    assert.equal(
      await draw(),
      `clean (enabled)
  source     orders     → mask
  transform  mask       → warehouse
  sink       warehouse
  after 3 retries  → rejected
`,
    );
    assert.equal(
      await draw("--format", "dot"),
      `digraph conveyor {
  rankdir=LR;
  subgraph cluster_0 {
    label="clean";
    "clean/orders" [label="orders", shape=cds];
    "clean/mask" [label="mask", shape=box];
    "clean/warehouse" [label="warehouse", shape=cylinder];
    "clean/orders" -> "clean/mask";
    "clean/mask" -> "clean/warehouse";
    "clean/dead letters: rejected" [label="rejected", shape=cylinder, style=dashed];
    "clean/mask" -> "clean/dead letters: rejected" [style=dashed];
    "clean/warehouse" -> "clean/dead letters: rejected" [style=dashed];
  }
}
`,
    );
    assert.equal(
      await draw("--format", "mermaid"),
      `flowchart LR
  subgraph p0["clean"]
    p0s0(["orders"])
    p0s1["mask"]
    p0s2[("warehouse")]
    p0s0 --> p0s1
    p0s1 --> p0s2
    p0d[("rejected")]
    p0s1 -.-> p0d
    p0s2 -.-> p0d
  end
`,
    );
    const { code, err } = await run(["graph", "nope", "-f", dir]);
    assert.deepEqual([code, err], [1, 'pipeline "nope" not found\n']);
  }));

Deno.test("graph draws the pipelines of the server", () =>
  withPipeline(async ({ runOnServer }) => {
    assert.match((await runOnServer("graph", "clean")).out, /^clean \(enabled\)\n {2}source/);
  }));
