import { ConveyorError, nodeId } from "../../../../base/mod.ts";
import {
  type Config,
  type ConfigError,
  formatConfigErrors,
  resolveConfig,
} from "../../../../base/config/mod.ts";
import { openNodeCredentials } from "../../../../base/credentials/mod.ts";
import { silentLogger } from "../../../../base/telemetry/mod.ts";
import { temporaryFolder } from "../../../../base/system.ts";
import { checkDataDir, type Diagnosis, type Findings } from "../../../doctor/mod.ts";
import { locateDataDir } from "../../../migration/mod.ts";
import type { Invocation } from "../../command.ts";
import { CommandError, EXIT } from "../../errors.ts";
import type { Io } from "../../io.ts";
import { printResult } from "../../output/output.ts";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  if (invocation.flagValues.has("server")) {
    const { checkPipelines } = await import("./doctor_pipelines.ts");
    return await checkPipelines(invocation, io);
  }
  const { errors, warnings = [], dataDir: configured, id } = readConfiguration(invocation, io);
  const dataDir = configured && locateDataDir(configured);
  const diagnosis = dataDir === undefined
    ? undefined
    : await diagnose(dataDir, invocation.scratch ?? temporaryFolder(), id);
  const problems = errors.map(({ message, ...error }) => ({ ...error, problem: message }));
  const data = {
    configuration: {
      sound: errors.length === 0,
      problems,
      ...(warnings.length > 0 && { warnings }),
    },
    data_dir: diagnosis === undefined ? null : { path: dataDir, ...diagnosis },
  };
  printResult(io, invocation, data, () => formatReport(errors, warnings, dataDir, diagnosis));
  const isHealthy = errors.length === 0 && diagnosis?.kind !== "damaged" &&
    !(diagnosis?.kind === "sound" && diagnosis.findings.records.damaged > 0);
  return isHealthy ? EXIT.ok : EXIT.failure;
}

type Configuration = {
  readonly errors: readonly ConfigError[];
  readonly warnings?: readonly string[];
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
    return { ...checkCredentials(resolution.config, io), dataDir: node.dataDir, id: node.id };
  }
  const errors = resolution.errors.filter((error) => !isMissingId(error));
  if (errors.length === resolution.errors.length) return { errors, dataDir, id: undefined };
  const withAnyId = resolve([...args, "--node-id", "1"], io);
  return withAnyId.kind === "run"
    ? {
      ...checkCredentials(withAnyId.config, io),
      dataDir: withAnyId.config.node.dataDir,
      id: undefined,
    }
    : { errors, dataDir, id: undefined };
}

/** Opens the certificates and the admin token like a node. */
function checkCredentials(
  { node, tls, security }: Config,
  { clock, timers }: Io,
): Pick<Configuration, "errors" | "warnings"> {
  const files = { tls, adminToken: security.adminTokenFile, hasPeers: node.peers.length > 0 };
  try {
    const credentials = openNodeCredentials(files, { clock, timers, logger: silentLogger() });
    credentials.stop();
    // A node that stays alone can work with an invalid certificate.
    const { errors = [], warnings = [] } = Object.groupBy(
      credentials.problems(),
      ({ code }) => files.hasPeers && code === "certificate_invalid" ? "errors" : "warnings",
    );
    return {
      errors: errors.map(({ text }) => ({ path: "tls", message: text })),
      warnings: warnings.map(({ text }) => text),
    };
  } catch (error) {
    if (!(error instanceof ConveyorError)) throw error;
    const isToken = error.message.startsWith(`${files.adminToken}: `);
    return {
      errors: [{ path: isToken ? "security.admin_token_file" : "tls", message: error.message }],
    };
  }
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
  warnings: readonly string[],
  path: string | undefined,
  diagnosis: Diagnosis | undefined,
): string {
  const count = warnings.length === 1 ? "1 warning" : `${warnings.length} warnings`;
  const verdict = `configuration: ${warnings.length === 0 ? "ok" : count}`;
  const configuration = [
    errors.length === 0 ? verdict : formatConfigErrors(errors),
    ...warnings.map((warning) => `  warning: ${warning}`),
  ].join("\n");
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
