// Commands and readings for the tests of state that is bounded.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { run } from "../../lib/app/cli/fixtures_test.ts";
import { type ClusterNode, PROTOS } from "../support/cluster.ts";
import { until } from "../support/until.ts";

const readFile = (path: string): string => Deno.readTextFileSync(path);

/** Repeats a command that fails, as while the leader changes. Returns its output. */
export async function command(node: ClusterNode, ...args: string[]): Promise<string> {
  let lastError = "";
  return await until(args.join(" "), async () => {
    const { code, out, err } = await run([...args, "--server", node.addresses.grpc], {
      readFile,
    });
    lastError = err;
    return code === 0 ? out : undefined;
  }, { state: () => lastError });
}

export async function listed(
  node: ClusterNode,
  resource: string,
  key: string = resource,
): Promise<Record<string, unknown>[]> {
  return JSON.parse(await command(node, "get", resource, "-o", "json"))[key];
}

export async function metricsOf(node: ClusterNode): Promise<Record<string, number>> {
  return (await node.client.call(PROTOS.admin.GetMetrics, {})).metrics;
}

export async function untilWarns(node: ClusterNode, text: RegExp, warns = true): Promise<void> {
  await until(`status ${warns ? "has" : "lacks"} ${text}`, async () => {
    const status = await node.status();
    return status?.warnings.some((warning) => text.test(warning)) === warns || undefined;
  }, { everyMs: 100 });
}

/** Asserts that a new token and a new checkpoint have the time of this machine. */
export async function assertRightTime(node: ClusterNode, name: string): Promise<void> {
  const from = Math.floor(Date.now() / 1_000);
  const { created_at } = await node.client.call(PROTOS.checkpoint.SaveCheckpoint, {
    service_id: name,
  });
  await command(node, "token", "create", name, "--role", "viewer", "--expires", "1h");
  const { tokens } = await node.client.call(PROTOS.access.ListTokens, {});
  const expiresAt = Number(tokens.find((token) => token.name === name)?.expires_at?.seconds);
  for (const seconds of [Number(created_at?.seconds), expiresAt - 3_600]) {
    assert.ok(
      from <= seconds && seconds <= Date.now() / 1_000,
      new Date(seconds * 1_000).toISOString(),
    );
  }
}

/** Applies the pipeline `spool`, which copies `in/*.jsonl` to `out.jsonl`. */
export async function applySpool(node: ClusterNode, folder: string): Promise<void> {
  const manifest = join(folder, "pipeline.yaml");
  await Deno.mkdir(join(folder, "in"));
  await Deno.writeTextFile(
    manifest,
    JSON.stringify({
      apiVersion: "conveyor.etl/v1",
      kind: "Pipeline",
      metadata: { name: "spool" },
      spec: {
        node: node.id,
        source: { file: join(folder, "in", "*.jsonl") },
        sink: { file: join(folder, "out.jsonl") },
      },
    }),
  );
  await command(node, "apply", "-f", manifest);
}

/** The ids in the output of `spool`, sorted. */
export function delivered(folder: string): string[] {
  try {
    return Deno.readTextFileSync(join(folder, "out.jsonl")).match(/(?<="id":")\w+/g)?.sort() ?? [];
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return [];
    throw error;
  }
}
