/** Connects the HTTP server to the other components of a node, which start later. */
import { checkReadiness, HttpApi, NodeUrls, PostRoutes, startHttpServer } from "../api/http/mod.ts";
import type { Metrics } from "../api/metrics/mod.ts";
import { PageFiles } from "../api/web/mod.ts";
import type { Config } from "../base/config/mod.ts";
import { type Admission, ConveyorError } from "../base/mod.ts";
import type { Ports } from "../base/ports/mod.ts";
import { systemClock, systemTimers } from "../base/system.ts";
import type { Logger } from "../base/telemetry/mod.ts";
import { listPushPaths } from "../engine/catalog/mod.ts";
import type { Components } from "./components.ts";

type HttpParts = {
  readonly version: string;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly stopping: AbortSignal;
  readonly posts: PostRoutes;
  readonly admission: Admission;
  readonly ports: Ports;
};

export function createPostRoutes(components: Components): PostRoutes {
  return new PostRoutes(
    async (signal) => {
      if (components.node === undefined) {
        throw new ConveyorError("unavailable", "the node is starting");
      }
      await components.node.controlPlane.read(() => {}, { consistency: "linearizable", signal });
    },
    () => listPushPaths(components.node?.controlPlane.localState.pipelines ?? []),
  );
}

/**
 * The HTTP server starts first, so that the start of the node can be observed. Returns a warning if it is
 * disabled because its port is in use.
 */
export async function startHttp(
  { http: { listenAddr, publicHost, isDefaultAddr, hostnames } }: Config,
  components: Components,
  parts: HttpParts,
): Promise<string | undefined> {
  const { stopping, ports } = parts;
  if (listenAddr === undefined) return undefined;
  const getReadiness = (needsCopies: boolean) => {
    const { node, grpc, clusterRecords } = components;
    const started = node !== undefined && grpc !== undefined && {
      hasLeader: () => node.stats().raft.hasLeader,
      async readLinearizable(signal: AbortSignal): Promise<void> {
        await node.controlPlane.read(() => undefined, { consistency: "linearizable", signal });
        // A rolling restart from a release before 0.8.0 then halts at its first node.
        await node.controlPlane.versionGate.pass(signal);
      },
      ...(needsCopies && clusterRecords && {
        findCopyProblem: () => clusterRecords.copyRecovery.findProblem(),
      }),
    };
    return checkReadiness(started || undefined, stopping.aborted, systemTimers);
  };
  const { host, port } = listenAddr;
  const { access } = components;
  const names = [host, publicHost ?? host, ...hostnames];
  const page = new PageFiles();
  const nodeUrls = new NodeUrls(async () =>
    await components.clusterRecords?.progress.usage() ?? []
  );
  const api = access && new HttpApi({
    ...parts,
    clock: systemClock,
    timers: systemTimers,
    access: access.http,
    calls: () => components.grpc?.calls,
    runTrial: (spec, samples, given) =>
      components.trials?.run(spec, samples, given) ??
        Promise.reject(new ConveyorError("unavailable", "the node is starting", 1_000)),
    stateSize: () => components.node?.controlPlane.localState,
    hostnames: names,
  });
  try {
    components.http = await startHttpServer({
      ...parts,
      host,
      port,
      getReadiness,
      api,
      page,
      nodeUrls,
      access: access?.http,
      tls: access?.httpTls,
      hostnames: names,
      portShare: ports.share("http"),
      getDeadPorts: () => ports.dead,
    });
  } catch (error) {
    const isInUse = error instanceof ConveyorError && error.code === "already_exists";
    if (!isInUse || !isDefaultAddr) throw error;
    return `no web page, health checks and metrics: ${error.message}`;
  }
  return undefined;
}
