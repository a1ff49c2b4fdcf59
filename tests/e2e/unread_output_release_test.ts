// A node whose standard output is not read, as with a stuck log collector.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { freeAddress } from "../../scripts/ports.ts";
import { nodeCommand, PROGRAM } from "../../scripts/program.ts";
import { runProgram, withTempDir } from "../support/nodes.ts";
import { until, withTimeout } from "../support/until.ts";

const manifest = (name: string): string => `
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: ${name} }
spec:
  source: { http: {} }
  sink: { stdout: {} }
`;

Deno.test("unread output blocks a stdout sink, while the node serves and stops on SIGTERM", () =>
  withTempDir(async (dir) => {
    const [grpc, http] = [await freeAddress(), await freeAddress()];
    await Deno.writeTextFile(join(dir, "a.yaml"), manifest("a"));
    const [program = "", ...args] = nodeCommand(PROGRAM);
    args.push(`--listen-addr=${grpc}`, `--http-addr=${http}`, "--raft-addr=127.0.0.1:0");
    args.push(`--data-dir=${join(dir, "data")}`, `--pipelines=${dir}`);
    const node = new Deno.Command(program, { args, cwd: PROGRAM.cwd, stdout: "piped" }).spawn();
    const fetchText = async (path: string, init?: RequestInit): Promise<string | undefined> => {
      const response = await fetch(`http://${http}${path}`, init).catch(() => undefined);
      const text = await response?.text();
      return response?.ok ? text : undefined;
    };
    const push = (name: string, body: string): Promise<string> =>
      until(`${name} takes records`, () => fetchText(`/push/${name}`, { method: "POST", body }));
    try {
      await push("a", `{"text":"${"x".repeat(1_000)}"}\n`.repeat(1_000));
      await until("the stage says why it waits", async () => {
        const { stdout } = await runProgram(["describe", "pipeline", "a", "--server", grpc]);
        return /waiting for the reader of standard output/.test(stdout) || undefined;
      }, { everyMs: 500 });
      // Creating a pipeline is logged.
      await Deno.writeTextFile(join(dir, "b.yaml"), manifest("b"));
      await push("b", "{}");
      assert.match(await fetchText("/metrics") ?? "", /log_lines_dropped_total\{log="node"\} 0/);
      node.kill("SIGTERM");
      assert.equal((await withTimeout("the node stops", node.status)).code, 0);
    } catch (error) {
      node.kill("SIGKILL");
      throw error;
    } finally {
      await node.stdout.cancel();
      await node.status;
    }
  }));
