/** A cluster on any platform, as its commands show it. */
import assert from "node:assert/strict";
import { retry, sleep } from "../../support/until.ts";
import { WAREHOUSE_URL } from "./warehouse.ts";

/** Runs a command of the product against the cluster, and returns its output. */
export type Cli = (args: string, input?: string) => Promise<string>;

/** With one partition each, three voters and three workers all get one. */
export const PIPELINES: readonly string[] = [1, 2, 3, 4, 5, 6].map((it) => `orders-${it}`);

export const MANIFESTS: string = PIPELINES.map((name) =>
  JSON.stringify({
    apiVersion: "conveyor.etl/v1",
    kind: "Pipeline",
    metadata: { name },
    spec: { source: { http: {} }, sink: { http: { url: WAREHOUSE_URL } } },
  })
).join("\n---\n");

/** Each poll starts a process, which takes CPU from the nodes. */
const POLL_PAUSE_MS = 3_000;

type Member = { readonly role: string; readonly isHealthy: boolean; readonly partitions: number };
export type Size = { readonly voters: number; readonly workers: number };

/** Checks that the cluster has just these members, that all are healthy, and that each worker has a partition. */
export async function assertMembers(cli: Cli, size: Size): Promise<void> {
  const table = await cli("get cluster");
  const members = table.split("\n").slice(1).map((line): Member => {
    const [, , role = "", healthy, , partitions] = line.split(/\s+/);
    return { role, isHealthy: healthy === "yes", partitions: Number(partitions) };
  });
  const voters = members.filter(({ role }) => role === "leader" || role === "follower");
  const workers = members.filter(({ role, partitions }) => role === "worker" && partitions > 0);
  assert.deepEqual({ voters: voters.length, workers: workers.length }, size, table);
  assert.equal(members.length, size.voters + size.workers, table);
  assert.ok(members.every(({ isHealthy }) => isHealthy), table);
}

export function untilMembers(cli: Cli, size: Size): Promise<void> {
  return retry(`the cluster has ${JSON.stringify(size)}`, async () => {
    await sleep(POLL_PAUSE_MS);
    await assertMembers(cli, size);
  });
}
