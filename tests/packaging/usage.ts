// What must work in every distribution, in a folder outside the repository.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { NodeProcess } from "../../scripts/node_process.ts";
import { assertAnswersDns } from "../support/dns.ts";
import { runCommand } from "../support/nodes.ts";
import { until } from "../support/until.ts";
import { assertManual } from "./manual.ts";
import { assertNotices } from "./notices.ts";
import { assertRunsJob, writeScheduledJob } from "./scheduled_run.ts";

export type Installation = {
  readonly command: readonly string[];
  /** How hints name the command. */
  readonly name: string;
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
};

export async function checkUsage({ command, name, cwd, env }: Installation): Promise<void> {
  const run = (...args: string[]) => runCommand([...command, ...args], { cwd, env });
  const start = (first: string, ...flags: string[]) =>
    NodeProcess.start({
      dataDir: "data",
      flags,
      env,
      program: { command: [...command, first], cwd },
    });
  // The project in the user's folder must not matter.
  await Deno.writeTextFile(join(cwd, "deno.json"), "not JSON");
  await Deno.writeTextFile(join(cwd, "package.json"), '{"dependencies":{"absent":"1"}}');

  const unknown = await run("frobnicate");
  assert.equal(unknown.code, 2);
  assert.equal(
    unknown.stderr,
    `unknown command "frobnicate"\nSee "${name} --help" for all commands.\n`,
  );
  assertNotices(await run("licenses"));
  await assertManual(run);
  const created = await run("new", "transform", "mask");
  assert.ok(created.stdout.includes(`  ${name} apply -f mask/pipeline.yaml`), created.stderr);

  await using node = start("quickstart");
  const { grpc, http } = await node.event("serving");
  await until("quickstart prints a record", () => node.describe().includes('"gross"') || undefined);
  const files = [
    ["", /html/],
    ["app.js", /javascript/],
    ["manual/web", /html/],
    ["manual/docs/images/apply.png", /png/],
  ] as const;
  for (const [path, type] of files) {
    const response = await fetch(`http://${http}/${path}`);
    assert.ok(response.ok && (await response.text()).length > 100, path);
    assert.match(response.headers.get("content-type") ?? "", type);
  }
  const applied = await run("apply", "-f", "mask/pipeline.yaml", `--server=${grpc}`);
  assert.equal(applied.code, 0, applied.stderr);
  assert.equal((await run("describe", "pipeline", "absent", `--server=${grpc}`)).code, 1);
  const called = await run("call", "GetClusterStatus", `--server=${grpc}`);
  assert.match(called.stdout, /"leader_id": "1"/, called.stderr);
  node.signal("SIGHUP");
  await node.event(/SIGHUP is ignored/);
  // Resolves once no process has the output open.
  await node.stop("SIGKILL");

  await run("certs", "create", "certs", "--nodes", "localhost");
  const tls = (
    who: string,
  ) => [`--tls-cert=certs/${who}.crt`, `--tls-key=certs/${who}.key`, "--tls-ca=certs/ca.crt"];
  await using secure = start("run", "--dns-addr=127.0.0.1:0", ...tls("localhost"));
  await assertAnswersDns(secure);
  const server = (await secure.address()).replace("127.0.0.1", "localhost");
  const listed = await run("get", "pipelines", `--server=${server}`, ...tls("admin"));
  assert.match(listed.stdout, /^orders /m, listed.stderr);
  const { code, errors } = await secure.stop("SIGTERM");
  assert.deepEqual([code, errors], [0, ""]);

  await writeScheduledJob(join(cwd, "scheduled"));
  await using scheduler = start("run", "--pipelines=scheduled");
  await assertRunsJob(scheduler);
}
