import { ConveyorError, nodeId } from "../../../base/mod.ts";
import { type ConfigError, formatConfigErrors, resolveConfig } from "../../../config/mod.ts";
import { checkDataDir, type Diagnosis, type Findings } from "../../../doctor/mod.ts";
import type { Invocation } from "../../command.ts";
import { CommandError, EXIT } from "../../errors.ts";
import type { Io } from "../../io.ts";
import { printResult } from "../../output.ts";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const { errors, dataDir, id } = readConfiguration(invocation, io);
  const diagnosis = dataDir === undefined
    ? undefined
    : await diagnose(dataDir, invocation.scratch, id);
  const problems = errors.map(({ message, ...error }) => ({ ...error, problem: message }));
  const data = {
    configuration: { sound: errors.length === 0, problems },
    data_dir: diagnosis === undefined ? null : { path: dataDir, ...diagnosis },
  };
  printResult(io, invocation, data, () => formatReport(errors, dataDir, diagnosis));
  const isHealthy = errors.length === 0 && diagnosis?.kind !== "damaged" &&
    !(diagnosis?.kind === "sound" && diagnosis.findings.records.damaged > 0);
  return isHealthy ? EXIT.ok : EXIT.failure;
}

type Configuration = {
  readonly errors: readonly ConfigError[];
  /** Undefined if the configuration is invalid and there is no --data-dir. */
  readonly dataDir: string | undefined;
  readonly id: number | undefined;
};

/** Resolves the configuration like a node, except that the node id is optional. */
function readConfiguration({ config, dataDir }: Invocation, io: Io): Configuration {
  const args = [
    ...(config === undefined ? [] : ["--config", config]),
    ...(dataDir === undefined ? [] : ["--data-dir", dataDir]),
  ];
  const resolution = resolve(args, io);
  if (resolution.kind === "run") {
    const { node } = resolution.config;
    return { errors: [], dataDir: node.dataDir, id: node.id };
  }
  const errors = resolution.errors.filter((error) => !isMissingId(error));
  if (errors.length === resolution.errors.length) return { errors, dataDir, id: undefined };
  const withAnyId = resolve([...args, "--node-id", "1"], io);
  return withAnyId.kind === "run"
    ? { errors: [], dataDir: withAnyId.config.node.dataDir, id: undefined }
    : { errors, dataDir, id: undefined };
}

function isMissingId({ path, value }: ConfigError): boolean {
  return path === "node.id" && value === undefined;
}

function resolve(args: readonly string[], { env, readFile }: Io) {
  const resolution = resolveConfig({ args, env, readFile });
  if (resolution.kind === "run" || resolution.kind === "invalid") return resolution;
  throw new Error(`unexpected resolution ${resolution.kind}`);
}

async function diagnose(
  path: string,
  scratch: string,
  id: number | undefined,
): Promise<Diagnosis> {
  try {
    return await checkDataDir(path, scratch, id === undefined ? undefined : nodeId(id));
  } catch (error) {
    if (error instanceof ConveyorError) throw new CommandError(error.message);
    throw error;
  }
}

function formatReport(
  errors: readonly ConfigError[],
  path: string | undefined,
  diagnosis: Diagnosis | undefined,
): string {
  const configuration = errors.length === 0 ? "configuration: ok" : formatConfigErrors(errors);
  if (diagnosis === undefined) return configuration;
  return `${configuration}\ndata directory ${path}: ${formatDiagnosis(diagnosis)}`;
}

function formatDiagnosis(diagnosis: Diagnosis): string {
  switch (diagnosis.kind) {
    case "fresh":
      return "empty";
    case "restored":
      return "restored from a backup; start a node on it";
    case "damaged":
      return `damaged: ${diagnosis.problem}`;
    case "sound":
      return formatFindings(diagnosis.findings);
    default: {
      const rest: never = diagnosis;
      return rest;
    }
  }
}

function formatFindings(findings: Findings): string {
  const { log, snapshot, records, node_id, cluster_id, voted_for } = findings;
  const vote = voted_for === 0 ? "no vote" : `voted for node ${voted_for}`;
  const entries = log.last < log.first ? "empty" : `entries ${log.first} to ${log.last}`;
  const snapshotText = snapshot === null
    ? "none"
    : `entry ${snapshot.index}, ${snapshot.bytes} bytes in ${snapshot.chunks} chunks`;
  return `${records.damaged === 0 ? "ok" : `${records.damaged} damaged records`}
  Node:      ${node_id}, incarnation ${findings.incarnation}
  Cluster:   ${cluster_id || "none"}
  Term:      ${findings.term}, ${vote}
  Log:       ${entries}, committed up to at least ${findings.committed}
  Snapshot:  ${snapshotText}
  State:     ${findings.services} services, ${findings.pipelines} pipelines
  Records:   ${records.waiting} queued, ${records.damaged} damaged, ${records.dead} dead letters`;
}
