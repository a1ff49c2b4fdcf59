import type { GetClusterStatusResponse__Output } from "../../../../../proto/gen/conveyor_etl/router/GetClusterStatusResponse.ts";
import {
  CLI_LIMITS,
  formatPlace,
  groupProblems,
  type Problem,
  type ProblemJson,
  toProblemJson,
} from "../../../../base/mod.ts";
import { sleep } from "../../../../base/wait.ts";
import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import { type ClusterClient, ignoreDeniedCall, NoNodeError, withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { CommandError, EXIT, UsageError } from "../../errors.ts";
import { escapeControlCharacters, formatEnum } from "../../output/format.ts";
import type { Io } from "../../io.ts";
import { printItem, printResult } from "../../output/output.ts";
import { formatNodes } from "../../resources/cluster.ts";
import { cutAdvice, listProblems } from "../../resources/problems.ts";
import { findWaitingNodes } from "../../waiting_nodes.ts";

type ClusterStatus = GetClusterStatusResponse__Output;

/** Output of `status -o json`. Numbers are at most 2^53 - 1. */
type StatusData = {
  readonly cluster_id: string;
  /** 0 without a leader. */
  readonly leader_id: number;
  readonly term: number;
  readonly revision: number;
  readonly health: string;
  readonly warnings: readonly string[];
  /** Null if the node does not list them for this client. */
  readonly problems: readonly ProblemJson[] | null;
  /** Left out if there are none, or if the node does not tell. */
  readonly jobs?: number;
  readonly nodes: readonly {
    readonly id: number;
    readonly address: string;
    readonly role: string;
    readonly healthy: boolean;
    /** Only the leader knows the index of the other nodes. */
    readonly match_index: number;
    /** The node's share of the work; null if it is unknown. */
    readonly partitions_active: number | null;
    /** 1 is a whole core; null if it is unknown. */
    readonly load: number | null;
  }[];
};

const CLEAR_SCREEN = "\x1b[H\x1b[2J";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const isCheck = invocation.flagValues.has("check");
  if (isCheck && invocation.watch) throw new UsageError("--check: cannot be combined with --watch");
  return await withClient(invocation.servers, io, async (client) => {
    if (!invocation.watch) {
      const problems = await printStatus(invocation, io, client);
      return isCheck && countSerious(problems) > 0 ? EXIT.failure : EXIT.ok;
    }
    for (;;) {
      await refreshStatus(invocation, io, client);
      await sleep(io.timers, invocation.intervalMs);
    }
  });
}

async function printStatus(
  invocation: Invocation,
  io: Io,
  client: ClusterClient,
): Promise<readonly Problem[] | undefined> {
  const { watch, output, flagValues } = invocation;
  const status = await client.call(loadProtos().admin.GetClusterStatus, {}).catch(
    async (error: unknown) => {
      const waiting = error instanceof NoNodeError
        ? await findWaitingNodes(invocation.servers, io)
        : [];
      throw waiting.length === 0 ? error : new NoNodeError(waiting.join("\n"));
    },
  );
  const listing = listProblems(client);
  const problems = await (flagValues.has("check") ? listing : listing.catch(ignoreDeniedCall));
  const jobCount = problems === undefined || status.leader_id === "0" ? 0 : await countJobs(client);
  if (watch && output === "table" && io.isTerminal) io.out(CLEAR_SCREEN);
  const print = watch ? printItem : printResult;
  const data = { ...statusData(status, problems), ...jobCount > 0 && { jobs: jobCount } };
  print(io, invocation, data, () => formatStatus(status, problems, jobCount));
  return problems;
}

/** Returns 0 if the node does not tell, as one of an older version. */
function countJobs(client: ClusterClient): Promise<number> {
  return client.call(loadProtos().jobs.ListJobs, { limit: 1 }, CLI_LIMITS.jobCountTimeoutMs)
    .then(({ total }) => total, () => 0);
}

function countSerious(problems: readonly Problem[] = []): number {
  return problems.filter(({ effect }) => effect !== "advice").length;
}

/** Prints errors instead of throwing them: `--watch` continues while the cluster is unavailable. */
async function refreshStatus(
  invocation: Invocation,
  io: Io,
  client: ClusterClient,
): Promise<void> {
  try {
    await printStatus(invocation, io, client);
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    io.err(`${error.message}\n`);
  }
}

function statusData(status: ClusterStatus, problems: readonly Problem[] | undefined): StatusData {
  return {
    cluster_id: status.cluster_id,
    leader_id: Number(status.leader_id),
    term: Number(status.term),
    revision: Number(status.revision),
    health: formatEnum(status.health, "CLUSTER_HEALTH_"),
    warnings: status.warnings,
    problems: problems?.map(toProblemJson) ?? null,
    nodes: status.nodes.map((node) => ({
      id: Number(node.node_id),
      address: node.address,
      role: node.is_worker ? "worker" : formatEnum(node.role, "NODE_ROLE_"),
      healthy: node.healthy,
      match_index: Number(node.match_index),
      partitions_active: node.partitions_active ?? null,
      load: node.load ?? null,
    })),
  };
}

function formatStatus(
  status: ClusterStatus,
  problems: readonly Problem[] | undefined,
  jobCount: number,
): string {
  const count = countSerious(problems);
  const verdict = count === 0 ? "" : `\nProblems:  ${count}; see "get problems"`;
  const warnings = (problems === undefined ? status.warnings : toLines(problems)).map((warning) => {
    return `\nWarning:   ${escapeControlCharacters(warning)}`;
  });
  const jobs = jobCount === 0 ? "" : `\nJobs:      ${jobCount}; see "get jobs"`;
  const leader = status.leader_id === "0" ? "none" : `node ${status.leader_id}`;
  return `Cluster:   ${status.cluster_id}
Health:    ${formatEnum(status.health, "CLUSTER_HEALTH_")}${verdict}
Leader:    ${leader} (term ${status.term})
Revision:  ${status.revision}${jobs}
Source:    node ${status.node_id}, version ${status.version}${warnings.join("")}

${formatNodes(status)}`;
}

function toLines(problems: readonly Problem[]): string[] {
  return groupProblems(problems).map(cutAdvice).flatMap(([shown, rest]) => [
    ...shown.map(toLine),
    ...rest,
  ]);
}

function toLine({ pipelineId, ...problem }: Problem): string {
  const owner = problem.isOfJob ? "job" : "pipeline";
  const subject = pipelineId === undefined ? `node ${problem.nodeId}` : `${owner} ${pipelineId}`;
  const place = pipelineId === undefined ? "" : formatPlace(problem);
  return `${subject}: ${problem.text} (${problem.effect}: ${problem.code}${place && `, ${place}`})`;
}
