/** A node, and the gRPC calls that the program's own client makes to it. */
import assert from "node:assert/strict";
import { until } from "../../support/until.ts";
import type { Process } from "./process.ts";
import type { Workspace } from "./workspace.ts";

export type NodeOptions = {
  readonly dataDir: string;
  /** Override the defaults: node 1, on ports that the system chooses. */
  readonly flags?: readonly string[];
  readonly prefix?: readonly string[];
};

export type Node = {
  readonly process: Process;
  readonly grpc: string;
  readonly http: string;
};

type ServiceList = { readonly services: readonly { identity: { service_id: string } }[] };

export function nodeArguments({ dataDir, flags = [] }: NodeOptions): string[] {
  const anyPorts = ["listen", "raft", "http"].map((name) => `--${name}-addr=127.0.0.1:0`);
  return ["--node-id=1", "--log-format=json", `--data-dir=${dataDir}`, ...anyPorts, ...flags];
}

/** Returns when the node serves. */
export async function startNode(work: Workspace, options: NodeOptions): Promise<Node> {
  const process = work.start(nodeArguments(options), options.prefix);
  const line = await until(`the node on ${options.dataDir} serves`, () => {
    assert.equal(process.code, undefined, `the node has ended:\n${process.describe()}`);
    return /^.*"message":"serving".*\n/m.exec(process.stdout)?.[0];
  });
  const { grpc, http } = JSON.parse(line);
  return { process, grpc, http };
}

export async function apply(work: Workspace, { grpc }: Node, spec: object): Promise<void> {
  await work.run("apply", "-f", work.writePipeline("rows", spec), "--server", grpc);
}

export async function call<Response>(
  work: Workspace,
  { grpc }: Node,
  method: string,
  request: object,
): Promise<Response> {
  const { stdout } = await work.run("call", method, JSON.stringify(request), "--server", grpc);
  return JSON.parse(stdout);
}

/** Registers a service for half an hour. A repeat has no further effect. */
export async function register(work: Workspace, node: Node, id: string): Promise<void> {
  const { success } = await call<{ success: boolean }>(work, node, "Register", {
    identity: { service_id: id, name: "vat", service_type: "SERVICE_TYPE_TRANSFORM" },
    endpoint: { host: "127.0.0.1", port: 7001 },
    heartbeat_interval: "600s",
  });
  assert.equal(success, true);
}

export async function listServiceIds(work: Workspace, node: Node): Promise<string[]> {
  const { services } = await call<ServiceList>(work, node, "ListServices", {});
  return services.map(({ identity }) => identity.service_id).sort();
}
