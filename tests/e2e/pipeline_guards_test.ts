// A deletion takes only the records that its client has seen, and a paused source delivers nothing.

import assert from "node:assert/strict";
import { applyPipelines, cli, pipelineWhen, post, range, Receiver } from "../cluster/webhooks.ts";
import { withCluster } from "../support/cluster.ts";

Deno.test("a paused source holds its records, and a deletion names them", () =>
  withCluster({ size: 1 }, async (cluster) => {
    await using receiver = new Receiver();
    receiver.status = 200;
    await applyPipelines(cluster, receiver, { hooks: "{ http: {} }", other: "{ http: {} }" });
    const node = cluster.node(1);
    const run = async (line: string) => {
      const { code, stdout, stderr } = await cli(node, ...line.split(" "));
      return `${code} ${stdout}${stderr}`.trim();
    };
    const pause = "pause pipeline hooks --stage source";
    assert.equal(await run(pause), "0 stage source of pipeline hooks paused");
    for (const n of range(1, 3)) await post(node, n);
    // Without the pause, the records of hooks would have arrived before this one.
    await post(node, 1, { name: "other" });
    await receiver.expect("other", 1);
    const { revision } = await pipelineWhen(node, "hooks", ({ backlog }) => backlog === 3);
    assert.deepEqual(receiver.numbers("hooks"), []);

    assert.match(
      await run("delete pipeline hooks --force --if-backlog 2"),
      /^1 .*has 3 pending records by now, not 2/,
    );
    assert.equal(
      await run("disable pipeline hooks"),
      '0 pipeline hooks disabled; 3 records pending, held by a pause until "resume pipeline hooks"',
    );
    assert.match(
      await run(`delete pipeline hooks --force --if-revision ${revision}`),
      /^1 .*it is now at version 2, disabled and paused at source/,
    );
    assert.equal(await run("resume pipeline hooks"), "0 pipeline hooks resumed");
    await receiver.expect("hooks", 3);
    assert.deepEqual(receiver.numbers("hooks"), [1, 2, 3]);
  }));
