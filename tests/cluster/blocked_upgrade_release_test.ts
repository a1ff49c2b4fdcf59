// The steps of docs/upgrading.md for a cluster with a backlog, and with pipelines that need a decision.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { FEATURE_VERSION } from "../../lib/cluster/state/mod.ts";
import { PROGRAM, type Program } from "../../scripts/program.ts";
import { runIn } from "../releases/release.ts";
import { withNodes } from "../support/cluster.ts";
import { runProgram } from "../support/nodes.ts";
import { retry, until } from "../support/until.ts";
import { checkOut, RELEASE_0_8_0 } from "./released_program.ts";
import { pipelineWhen, post, range, Receiver, whenFinished } from "./webhooks.ts";

const ENV = { MASK_SECRET: "the secret of this test" };
const PLAIN_HASH = "{ mask: { fields: [note], with: hash } }";
const KEYED_HASH = "{ mask: { fields: [note], with: hash, secret: { env: MASK_SECRET } } }";

/** `early` gets its remedy before the upgrade, and `late` after it. */
const STEPS = { plain: "{ remove: [note] }", early: PLAIN_HASH, late: PLAIN_HASH };
const NAMES = Object.keys(STEPS);

Deno.test("doctor names the pipelines that a rolling upgrade blocks, and their backlog waits for the remedy", () =>
  withNodes({ env: ENV }, async (cluster) => {
    await using receiver = new Receiver();
    const released = await checkOut(join(cluster.dir, "released"), RELEASE_0_8_0);
    await Promise.all(cluster.nodes.map((node) => node.start({ program: released })));
    const first = cluster.node(1);
    const server = `--server=${first.addresses.grpc}`;
    const doctor = () => runProgram(["doctor", server], { env: ENV });
    const write = async (name: string, step: string): Promise<string> => {
      const path = join(cluster.dir, `${name}.yaml`);
      await Deno.writeTextFile(
        path,
        `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: ${name} }
spec:
  source: { http: {} }
  steps: [${step}]
  sink: { http: { url: "${receiver.url(name)}", batch: json } }
`,
      );
      return path;
    };
    const apply = (program: Program, path: string) =>
      retry(`${path} is applied`, async () => {
        const { code, stderr } = await runIn(program, "apply", "-f", path, server);
        assert.equal(code, 0, stderr);
      });
    for (const [name, step] of Object.entries(STEPS)) {
      await apply(released, await write(name, step));
    }

    let count = 0;
    const postToAll = async (): Promise<void> => {
      for (const node of cluster.nodes) {
        for (const n of range(count + 1, count += 3)) {
          for (const name of NAMES) {
            await retry("a post is accepted", () => post(node, n, { name, note: "private" }));
          }
        }
      }
      for (const name of NAMES) {
        await pipelineWhen(first, name, (it) => it.backlog === count && it.on_one_disk === 0);
      }
    };
    await postToAll();

    const before = await doctor();
    assert.equal(before.code, 1, before.stdout + before.stderr);
    assert.match(before.stdout, /early will block\n {2}stage mask: secret: is missing/);
    assert.match(before.stdout, /late will block\n {2}stage mask: secret: is missing/);
    assert.match(before.stdout, /3 pipelines: 2 will block/);
    await apply(PROGRAM, await write("early", KEYED_HASH));
    assert.match((await doctor()).stdout, /3 pipelines: 1 will block/);

    for (const node of cluster.nodes) {
      await node.stop();
      await node.start({ peers: null });
      await cluster.leader();
      await postToAll();
    }
    await until("the feature version is raised", async () => {
      const statuses = await Promise.all(cluster.nodes.map((node) => node.status()));
      return statuses.every((it) => it?.feature_version === FEATURE_VERSION) || undefined;
    });

    receiver.status = 200;
    for (const name of ["plain", "early"]) await receiver.expect(name, count);
    await pipelineWhen(first, "late", (it) => it.state === "blocked" && it.backlog === count);
    assert.deepEqual(receiver.numbers("late"), []);
    await apply(PROGRAM, await write("late", KEYED_HASH));
    for (const name of NAMES) {
      const { ledger, lost } = await whenFinished(first, name);
      assert.deepEqual([ledger.accepted, ledger.delivered, lost], [count, count, []], name);
      assert.deepEqual(receiver.numbers(name), range(1, count), name);
    }
    assert.equal((await doctor()).code, 0);
  }));
