import type { NodeStatus__Output } from "../../../../../proto/gen/conveyor_etl/router/NodeStatus.ts";
import { CLI_LIMITS } from "../../../../base/mod.ts";
import { sleep } from "../../../../base/wait.ts";
import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import { type ClusterClient, ignoreDeniedCall, withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { commandLine } from "../../command_line.ts";
import { CommandError, EXIT, UsageError } from "../../errors.ts";
import { formatCount } from "../../output/format.ts";
import type { Io } from "../../io.ts";
import { printResult } from "../../output/output.ts";
import { listProblems } from "../../resources/problems.ts";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const [action, id, address] = invocation.args;
  if (address !== undefined && action !== "add") {
    throw new UsageError(`unexpected argument ${JSON.stringify(address)}`);
  }
  await withClient(invocation.servers, io, async (client) => {
    if (action === "transfer") return await transfer(client, id, invocation, io);
    const node_id = parseId(id);
    if (action === "remove") return await remove(client, node_id, invocation, io);
    if (address === undefined) throw new UsageError("ADDRESS: is missing");
    await add(client, node_id, address, invocation, io);
  });
  return EXIT.ok;
}

async function add(
  client: ClusterClient,
  node_id: number,
  raft_address: string,
  invocation: Invocation,
  io: Io,
): Promise<void> {
  await client.call(loadProtos().admin.AddNode, { node_id, raft_address });
  const nodes = await listNodes(client);
  const peers = nodes.filter((node) =>
    node.node_id !== String(node_id) && node.role !== "NODE_ROLE_AWAITED" && !node.is_worker
  )
    .map(({ address }) => address);
  printResult(
    io,
    invocation,
    { node_id, raft_address, action: "added", peers },
    () =>
      `node ${node_id} added; start it with an empty data directory:
  ${commandLine("run")} --node-id ${node_id} --raft-addr ${raft_address} --peers ${
        peers.join(",")
      }`,
  );
}

async function remove(
  client: ClusterClient,
  node_id: number,
  invocation: Invocation,
  io: Io,
): Promise<void> {
  await waitUntilRemoved(client, node_id, invocation.force, io);
  const { nodes } = await client.call(loadProtos().admin.GetClusterStatus, {});
  const voters = nodes.filter(({ role }) => !NO_VOTERS.has(role)).length;
  const problems = await listProblems(client).catch(ignoreDeniedCall) ?? [];
  for (const { code, nodeId, pipelineId, text } of problems) {
    if (code !== "pipeline_without_node" || nodeId !== node_id) continue;
    io.err(`warning: pipeline ${pipelineId}: ${text}\n`);
  }
  const noun = nodes.some(({ is_worker }) => is_worker) ? "voter" : "node";
  printResult(
    io,
    invocation,
    { node_id, action: "removed", voters },
    () => `node ${node_id} removed; ${describeTolerance(voters, noun)}`,
  );
}

const NO_VOTERS: ReadonlySet<string> = new Set(["NODE_ROLE_LEARNER", "NODE_ROLE_AWAITED"]);

function describeTolerance(voters: number, noun: string): string {
  const losses = Math.floor((voters - 1) / 2);
  if (voters === 1) return `one ${noun} is left, and the cluster stops if it fails`;
  return `${voters} ${noun}s are left, and the cluster ` +
    (losses === 0 ? "stops if one of them fails" : `survives the loss of ${losses}`);
}

/** The node hands its records over first. Fails if it makes no progress. */
async function waitUntilRemoved(
  client: ClusterClient,
  node_id: number,
  force: boolean,
  io: Io,
): Promise<void> {
  let lowest = Infinity;
  let progressAt = io.clock.monotonic();
  for (;;) {
    const { success, pending_partitions: pending, error } = await client.call(
      loadProtos().admin.RemoveNode,
      { node_id, force },
    );
    if (success) return;
    if (pending < lowest) {
      io.err(`waiting for ${formatCount(pending, "partition")} of node ${node_id}\n`);
      [lowest, progressAt] = [pending, io.clock.monotonic()];
    } else if (io.clock.monotonic() - progressAt > CLI_LIMITS.handOverTimeoutMs) {
      throw new CommandError(`${error}, or use --force to lose their records`);
    }
    await sleep(io.timers, CLI_LIMITS.statusPollMs);
  }
}

async function transfer(
  client: ClusterClient,
  id: string | undefined,
  invocation: Invocation,
  io: Io,
): Promise<void> {
  const node_id = id === undefined ? 0 : parseId(id);
  const { leader_id } = await client.call(loadProtos().admin.TransferLeadership, { node_id });
  printResult(io, invocation, { leader_id: Number(leader_id) }, () => `node ${leader_id} leads`);
}

async function listNodes(client: ClusterClient): Promise<readonly NodeStatus__Output[]> {
  return (await client.call(loadProtos().admin.GetClusterStatus, {})).nodes;
}

function parseId(value: string | undefined): number {
  if (value === undefined) throw new UsageError("ID: is missing");
  const id = Number(value);
  if (/^\d+$/.test(value) && id >= 1 && Number.isSafeInteger(id)) return id;
  throw new UsageError(`ID: must be the number of a node, got ${JSON.stringify(value)}`);
}
