// The first command of a new user: `deno task start`.

import assert from "node:assert/strict";
import { TextLineStream } from "../../scripts/cluster/lines.ts";
import { ROOT, runDeno, withTempDir } from "../support/nodes.ts";

const DENO = `npx -y deno@${Deno.version.deno} `;

/** Runs `deno task start`, passes its output to `body` once it suggests a call, and stops it. */
async function withTaskStart(
  flags: readonly string[],
  body: (lines: readonly string[]) => Promise<void>,
): Promise<void> {
  const child = new Deno.Command(Deno.execPath(), {
    args: ["task", "start", "--listen-addr=127.0.0.1:0", "--raft-addr=127.0.0.1:0", ...flags],
    cwd: ROOT,
    env: { NO_COLOR: "1" },
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
  }).spawn();
  const stderr = new Response(child.stderr).text();
  const reader = child.stdout.pipeThrough(new TextLineStream()).getReader();
  const lines: string[] = [];
  try {
    while (!lines.some((line) => line.includes("try it:"))) {
      const { value, done } = await reader.read();
      if (done) assert.fail(`no suggested call:\n${lines.join("\n")}\n${await stderr}`);
      lines.push(value);
    }
    await body(lines);
  } finally {
    child.kill("SIGTERM");
    while (!(await reader.read()).done); // A full pipe would block the node.
  }
  assert.equal((await child.status).code, 0);
  // Deno prints the name of the task. There are no warnings.
  assert.match(await stderr, /^Task start .*\n$/);
}

Deno.test("task start prints its addresses and data directory, and suggests a call that works", () =>
  withTempDir((dir) =>
    withTaskStart([`--data-dir=${dir}/data`, "--node-id=7"], async (lines) => {
      const output = lines.join("\n");
      const address = /grpc=(127\.0\.0\.1:\d+)/.exec(output)?.[1];
      assert.match(output, /raft=127\.0\.0\.1:\d+/);
      assert.match(output, new RegExp(`data=${dir}/data`));
      assert.match(output, /serving node=7 /, "flags override those of the task");

      const call = /try it: (.*)$/.exec(lines.at(-1) ?? "")?.[1] ?? "";
      assert.ok(call.startsWith(DENO), call);
      assert.ok(call.endsWith(`--server ${address}`), call);
      const { code, stdout } = await runDeno(call.slice(DENO.length).split(" "));
      assert.equal(code, 0);
      assert.match(stdout, /^Health: +healthy$/m);
    })
  ));
