// Subcommands of the program against a running node.

import assert from "node:assert/strict";
import { MANIFESTS, run, withFiles } from "../../lib/app/cli/fixtures_test.ts";
import {
  type CommandResult,
  PROTOS,
  runProgram,
  testsWithSharedNode,
  withNode,
  withTempDir,
} from "../support/nodes.ts";
import { registerRequest } from "../support/requests.ts";

/** An address without a server. */
const DEAD = "127.0.0.1:1";

function command(
  args: readonly string[],
  env: Record<string, string> = {},
): Promise<CommandResult> {
  return runProgram(args, { env });
}

Deno.test("run accepts the flags of a node", async () => {
  const { code, stderr } = await command(["run", "--node-id", "0"]);
  assert.equal(code, 2);
  assert.match(stderr, /node\.id/);
});

Deno.test("unknown and failed commands print an error and set the exit code", async () => {
  const unknown = await command(["statsu"]);
  assert.deepEqual([unknown.code, unknown.stdout], [2, ""]);
  assert.match(unknown.stderr, /did you mean status\?/);
  const failed = await command(["status", "--server", DEAD]);
  assert.deepEqual([failed.code, failed.stdout], [1, ""]);
  assert.equal(
    failed.stderr,
    `no node available: ${DEAD}: connection failed; set --server to the address of a node\n`,
  );
});

Deno.test("status and get use the first server that answers", async () => {
  await withNode(async (node) => {
    await node.register(registerRequest("orders-1"));
    await node.call(PROTOS.checkpoint.CommitOffset, {
      source_id: "orders-transform",
      partition: 3,
      offset: "18446744073709551615",
    });
    const env = { CONVEYOR_SERVER: `${DEAD},${node.address}` };
    const status = await command(["status", "-o", "json"], env);
    assert.deepEqual([status.code, status.stderr], [0, ""]);
    const { cluster_id, nodes, ...rest } = JSON.parse(status.stdout);
    assert.match(cluster_id, /./);
    assert.deepEqual(Object.keys(rest), [
      "leader_id",
      "term",
      "revision",
      "health",
      "warnings",
      "problems",
    ]);
    assert.deepEqual([rest.leader_id, rest.health], [1, "healthy"]);
    assert.deepEqual(nodes.map((one: { id: number; role: string }) => [one.id, one.role]), [
      [1, "leader"],
    ]);
    const services = await command(["get", "services", "orders-1"], env);
    assert.match(services.stdout, /^SERVICE .*\norders-1 .*10\.0\.3\.17:8080 \(TLS\) .*healthy/);
    const offsets = await command(["get", "offsets", "-o", "yaml"], env);
    assert.match(offsets.stdout, /partition: 3\n {4}offset: '18446744073709551615'/);
  });
});

const test = testsWithSharedNode();

test("health reports the state of a node by its exit code", async (node) => {
  const healthy = await command(["health", "--server", node.address]);
  assert.deepEqual(
    [healthy.code, healthy.stdout],
    [0, `${node.address}: serving\n`],
    healthy.stderr,
  );
  const unreachable = await command(["health", "--server", DEAD]);
  assert.deepEqual([unreachable.code, unreachable.stderr], [1, `${DEAD}: connection failed\n`]);
});

test("pipelines are applied, explained, disabled and deleted", (node) =>
  withFiles(MANIFESTS, async (dir) => {
    // Runs the commands in this process, which is faster.
    const ask = (...args: string[]) => run([...args, "--server", `${DEAD},${node.address}`]);
    const out = async (...args: string[]) => {
      const { code, out, err } = await ask(...args);
      assert.deepEqual([code, err], [0, ""]);
      return out;
    };
    assert.equal(
      await out("apply", "-f", dir, "--dry-run"),
      "pipeline clean created (dry run)\n",
    );
    assert.equal(await out("get", "pipelines"), "no pipelines\n");
    assert.equal(await out("apply", "-f", dir), "pipeline clean created\n");
    assert.equal(await out("apply", "-f", dir), "pipeline clean unchanged\n");

    const services = `${dir}/services.yaml`;
    const text = await Deno.readTextFile(services);
    await Deno.writeTextFile(services, text.replace('with: "*"', 'with: "#"'));
    const change = '  step mask: config.with: "*" → "#"\n';
    const dry = await out("apply", "-f", dir, "--dry-run");
    assert.equal(dry, `pipeline clean updated (dry run)\n${change}`);
    assert.equal(await out("apply", "-f", dir), `pipeline clean updated\n${change}`);
    assert.equal(await out("apply", "-f", dir), "pipeline clean unchanged\n");

    assert.match(
      await out("get", "pipelines"),
      /\nclean +yes +orders → mask → warehouse +rejected +0 waiting\n/,
    );
    assert.equal(
      JSON.parse(await out("get", "pipelines", "-o", "json")).pipelines[0].id,
      "clean",
    );
    assert.match(await out("get", "pipelines", "-o", "yaml"), /^pipelines:\n {2}- id: clean\n/);
    assert.match(await out("describe", "pipeline", "clean"), /\nVersion: +2\n/);
    assert.equal(await out("graph"), await out("graph", "-f", dir));

    await node.call(PROTOS.sidecars.RegisterSidecar, {
      sidecar_id: "a",
      sidecar_endpoint: "10.0.0.9:7000",
      local_services: [{
        service_name: "mask",
        service_type: "SERVICE_TYPE_TRANSFORM",
        local_endpoint: "127.0.0.1:9000",
      }],
    });
    assert.equal(
      await out("explain", "clean", "mask"),
      `SIDECAR   TARGET           REASON
a         127.0.0.1:9000   the local service is healthy

HOST   AVAILABLE
a      yes
`,
    );
    assert.match(
      await out("explain", "clean", "warehouse", "a"),
      /\na +none +no sidecar has a service with the name that the stage selects\n/,
    );
    const unknown = await ask("explain", "clean", "mask", "b");
    assert.equal(unknown.code, 1);
    assert.match(unknown.err, /NOT_FOUND: no sidecar has the id "b"/);

    assert.equal(await out("disable", "pipeline", "clean"), "pipeline clean disabled\n");
    assert.match(await out("explain", "clean", "mask"), /^the pipeline is disabled/);
    assert.equal(
      await out("disable", "pipeline", "clean", "--drain"),
      "pipeline clean disabled\n",
    );
    assert.equal(await out("enable", "pipeline", "clean"), "pipeline clean enabled\n");
    assert.match(await out("describe", "pipeline", "clean"), /\nEnabled: +yes\nVersion: +4\n/);

    const enabled = await ask("delete", "pipeline", "clean");
    assert.equal(enabled.code, 1);
    assert.match(enabled.err, /^pipeline "clean" is enabled; disable it first/);
    assert.equal(await out("delete", "pipeline", "clean", "--force"), "pipeline clean deleted\n");
    assert.equal((await ask("describe", "pipeline", "clean")).code, 1);
  }));

Deno.test("doctor checks the data directory of a stopped node and refuses that of a running one", () =>
  withTempDir((scratch) =>
    withNode(async (node, dataDir) => {
      const ask = () =>
        command(["doctor", "--data-dir", dataDir, "--scratch", scratch, "-o", "json"]);
      const running = await ask();
      assert.equal(running.code, 1);
      assert.match(running.stderr, /a node is running on/);
      await node.register(registerRequest("orders-1"));
      await node.stop();
      const { code, stdout } = await ask();
      const { data_dir } = JSON.parse(stdout);
      assert.deepEqual([code, data_dir.kind, data_dir.findings.services], [0, "sound", 1]);
    })
  ));
