// Runs commands in the test process, against a fake server.

import assert from "node:assert/strict";
import {
  Metadata,
  type sendUnaryData,
  Server,
  ServerCredentials,
  type ServerUnaryCall,
  type ServerWritableStream,
  status as Code,
} from "@grpc/grpc-js";
import type { MethodDefinition } from "@grpc/proto-loader";
import { systemClock, systemTimers } from "../../base/system.ts";
import { isUnderName } from "../../api/table/mod.ts";
import { loadProtos } from "../../api/grpc/rpc/protos.ts";
import type { GetClusterStatusResponse } from "../../../proto/gen/conveyor_etl/router/GetClusterStatusResponse.ts";
import type { GetPipelineResponse } from "../../../proto/gen/conveyor_etl/router/GetPipelineResponse.ts";
import type { DeadRecord } from "../../../proto/gen/conveyor_etl/router/DeadRecord.ts";
import type { Ledger } from "../../../proto/gen/conveyor_etl/router/Ledger.ts";
import type { ReplayDeadRecordsRequest__Output } from "../../../proto/gen/conveyor_etl/router/ReplayDeadRecordsRequest.ts";
import type { TapEvent } from "../../../proto/gen/conveyor_etl/router/TapEvent.ts";
import type { TapPipelineRequest__Output } from "../../../proto/gen/conveyor_etl/router/TapPipelineRequest.ts";
import type { PipelineSummary } from "../../../proto/gen/conveyor_etl/router/PipelineSummary.ts";
import type { StageStatus } from "../../../proto/gen/conveyor_etl/router/StageStatus.ts";
import type { PipelineConfig__Output } from "../../../proto/gen/conveyor_etl/router/PipelineConfig.ts";
import type { PartitionOwner } from "../../../proto/gen/conveyor_etl/checkpoint/PartitionOwner.ts";
import type { GroupInfo } from "../../../proto/gen/conveyor_etl/registry/GroupInfo.ts";
import type { ExplainStageResponse } from "../../../proto/gen/conveyor_etl/sidecar/ExplainStageResponse.ts";
import type { SidecarInfo } from "../../../proto/gen/conveyor_etl/sidecar/SidecarInfo.ts";
import type { RegisteredService } from "../../../proto/gen/conveyor_etl/registry/RegisteredService.ts";
import { makeTempFolder } from "../../../tests/support/temp_folder.ts";
import { selectProgram } from "./program.ts";
import type { Io } from "./io.ts";
import { runCommand } from "./run.ts";

export type CommandResult = { readonly code: number; readonly out: string; readonly err: string };

export async function run(
  args: readonly string[],
  overrides: Partial<Io> = {},
): Promise<CommandResult> {
  const program = selectProgram(args);
  if (program.kind !== "command") throw new Error(`${args.join(" ")} is not a command`);
  let [out, err] = ["", ""];
  const code = await runCommand(program.command, program.args, {
    out: (text) => out += text,
    outBytes: (bytes) => {
      out += new TextDecoder().decode(bytes);
      return Promise.resolve();
    },
    err: (text) => err += text,
    env: {},
    readFile: () => undefined,
    clock: systemClock,
    timers: systemTimers,
    isTerminal: false,
    version: { version: "1.2.3", commit: "0123abcd" },
    ...overrides,
  });
  return { code, out, err };
}

/** Makes a handler of the fake server fail with a status. */
export class StatusError extends Error {
  constructor(
    readonly code: Code,
    message: string,
    readonly trailers: Record<string, string> = {},
  ) {
    super(message);
  }
}

/** In-memory server with the methods that the commands call. */
export class FakeServer {
  readonly pipelines = new Map<string, { config: PipelineConfig__Output; version: number }>();
  readonly services: RegisteredService[] = [];
  readonly groups: GroupInfo[] = [];
  readonly sidecars: SidecarInfo[] = [];
  /** Pages of ExplainStage. `next` is the index of the next page. */
  explanationPages: ExplainStageResponse[] = [];
  /** Pending records of every pipeline. Each GetPipeline call reduces the number by one. */
  pendingRecords = 0;
  /** Added to the status of the stage `mask`. */
  stageStatus: StageStatus = {};
  ledger: Ledger | null = null;
  summary: PipelineSummary = {};
  /** Error of DisablePipeline about nodes that did not respond. */
  drainError = "";
  /** What a node has to hand over before it is removed. Each RemoveNode call reduces it by one. */
  pendingPartitions = 0;
  readonly offsets = new Map<string, Record<number, string>>();
  /** Of every source, by partition. */
  owners: Record<number, PartitionOwner> = {};
  /** Of every pipeline; "" for all stages. */
  readonly pausedStages = new Set<string>();
  /** Ids of services with a checkpoint. */
  readonly checkpoints = new Set<string>();
  readonly deadRecords: DeadRecord[] = [];
  /** Requests of ReplayDeadRecords. */
  readonly replays: ReplayDeadRecordsRequest__Output[] = [];
  /** Dead letters that fail again. */
  failedReplays = 0;
  /** Nodes whose dead letters are missing. */
  unreachableNodes: number[] = [];
  /** Events of TapPipeline. Each call sends the next list. */
  readonly tapEvents: TapEvent[][] = [];
  /** `drain` of every DisablePipeline call. */
  readonly drainFlags: boolean[] = [];
  /** Names of the called methods. */
  readonly calls: string[] = [];
  /** Called before each method. Can throw a StatusError. */
  beforeCall: (method: string) => void = () => {};
  address = "";
  readonly #server = new Server();

  private constructor() {}

  static async start(): Promise<FakeServer> {
    const fake = new FakeServer();
    fake.#addPipelineMethods();
    fake.#addOtherMethods();
    const port = await new Promise<number>((resolve, reject) =>
      fake.#server.bindAsync(
        "127.0.0.1:0",
        ServerCredentials.createInsecure(),
        (error, bound) => error === null ? resolve(bound) : reject(error),
      )
    );
    fake.address = `127.0.0.1:${port}`;
    return fake;
  }

  stop(): void {
    this.#server.forceShutdown();
  }

  #unary<In, Out>(
    method: MethodDefinition<never, Out, In, unknown>,
    handler: (request: In) => Out,
  ): void {
    const run = (call: ServerUnaryCall<In, Out>, reply: sendUnaryData<Out>) => {
      const name = method.path.split("/").at(-1) ?? "";
      this.calls.push(name);
      try {
        this.beforeCall(name);
        reply(null, handler(call.request));
      } catch (error) {
        if (!(error instanceof StatusError)) throw error;
        const metadata = new Metadata();
        for (const [key, text] of Object.entries(error.trailers)) metadata.set(key, text);
        reply({ code: error.code, details: error.message, metadata });
      }
    };
    this.#server.register(
      method.path,
      run,
      method.responseSerialize,
      method.requestDeserialize,
      "unary",
    );
  }

  #addTap(): void {
    const { path, responseSerialize, requestDeserialize } = loadProtos().admin.TapPipeline;
    const run = (call: ServerWritableStream<TapPipelineRequest__Output, TapEvent>) => {
      this.calls.push("TapPipeline");
      for (const event of this.tapEvents.shift() ?? []) call.write(event);
      call.end();
    };
    this.#server.register(path, run, responseSerialize, requestDeserialize, "serverStream");
  }

  #addPipelineMethods(): void {
    const { admin } = loadProtos();
    const stored = (id: string) => this.pipelines.get(id);
    this.#addTap();
    this.#unary(admin.ListDeadRecords, ({ stage_id, after, ids }) => {
      const numbers = ids.map(({ sequence_number }) => sequence_number);
      const all = this.deadRecords.filter((one) =>
        (stage_id === "" || one.stage_id === stage_id) &&
        (ids.length === 0 || numbers.includes(String(one.record?.id?.sequence_number)))
      );
      const from = Number(after || 0);
      const next = from + 2 < all.length ? String(from + 2) : "";
      const unreachable_nodes = this.unreachableNodes;
      return { records: all.slice(from, from + 2), next, unreachable_nodes };
    });
    // Two per request.
    this.#unary(admin.DiscardDeadRecords, ({ ids, after }) => {
      const left = (ids.length || this.deadRecords.length) - Number(after);
      return {
        discarded: Math.min(2, left),
        next: left > 2 ? String(Number(after) + 2) : "",
        unreachable_nodes: this.unreachableNodes,
      };
    });
    this.#unary(admin.ReplayDeadRecords, (request) => {
      this.replays.push(request);
      const { ids, records, after } = request;
      const left = (ids.length || records.length || this.deadRecords.length) - Number(after);
      if (this.ledger !== null) {
        this.ledger = { ...this.ledger, replays_failed: this.failedReplays };
      }
      return {
        replayed: Math.min(2, left),
        next: left > 2 ? String(Number(after) + 2) : "",
        unreachable_nodes: this.unreachableNodes,
      };
    });
    this.#unary(admin.CreatePipeline, ({ config, validate_only }) => {
      const id = config?.id ?? "";
      if (stored(id)) throw new StatusError(Code.ALREADY_EXISTS, `pipeline ${id} already exists`);
      if (config && !validate_only) this.pipelines.set(id, { config, version: 1 });
      return { success: true, pipeline_id: id };
    });
    this.#unary(
      admin.UpdatePipeline,
      ({ pipeline_id, config, expected_version, validate_only }) => {
        const before = stored(pipeline_id);
        if (before === undefined || config === null) {
          throw new StatusError(Code.NOT_FOUND, "pipeline not found");
        }
        if (expected_version !== "0" && expected_version !== String(before.version)) {
          throw new StatusError(Code.ABORTED, `version is ${before.version}`);
        }
        const version = before.version + 1;
        if (!validate_only) this.pipelines.set(pipeline_id, { config, version });
        return { success: true, version };
      },
    );
    this.#unary(admin.DeletePipeline, ({ pipeline_id, force }) => {
      const before = stored(pipeline_id);
      if (before === undefined) {
        throw new StatusError(Code.NOT_FOUND, `pipeline ${pipeline_id} not found`);
      }
      if (before.config.enabled && !force) {
        throw new StatusError(Code.FAILED_PRECONDITION, "pipeline is enabled");
      }
      this.pipelines.delete(pipeline_id);
      return { success: true };
    });
    const setEnabled = (pipeline_id: string, enabled: boolean) => {
      const before = stored(pipeline_id);
      if (before === undefined) {
        throw new StatusError(Code.NOT_FOUND, `pipeline ${pipeline_id} not found`);
      }
      before.config.enabled = enabled;
    };
    this.#unary(admin.EnablePipeline, ({ pipeline_id }) => {
      setEnabled(pipeline_id, true);
      return { success: true };
    });
    this.#unary(admin.DisablePipeline, ({ pipeline_id, drain }) => {
      setEnabled(pipeline_id, false);
      this.drainFlags.push(drain);
      return { success: true, pending_records: this.pendingRecords, error: this.drainError };
    });
    this.#unary(admin.PausePipeline, ({ pipeline_id, stage_id }) => {
      if (!stored(pipeline_id)) throw new StatusError(Code.NOT_FOUND, "pipeline not found");
      this.pausedStages.add(stage_id);
      return { success: true };
    });
    this.#unary(admin.ResumePipeline, ({ stage_id }) => {
      if (stage_id === "") this.pausedStages.clear();
      else this.pausedStages.delete(stage_id);
      return { success: true };
    });
    this.#unary(admin.GetPipeline, ({ pipeline_id }): GetPipelineResponse => {
      const found = stored(pipeline_id);
      if (found === undefined) return { found: false };
      const created_at = { seconds: 1_700_000_000, nanos: 0 };
      const stage_statuses = {
        mask: {
          records_processed: 12,
          records_buffered: this.pendingRecords === 0 ? 0 : this.pendingRecords--,
          records_in_flight: 1,
          avg_latency_ms: 2.5,
          ...this.stageStatus,
        },
      };
      const { version, config: { enabled } } = found;
      return {
        found: true,
        config: found.config,
        status: {
          enabled,
          version,
          created_at,
          updated_at: { seconds: 1_700_000_000, nanos: 500_000_000 },
          stage_statuses,
          unhosted_stages: ["warehouse"],
          ledger: this.ledger,
          paused_stages: [...this.pausedStages],
          rejections: [{ sidecar_id: "sc-1", version: 1, reason: "no capacity", at: created_at }],
        },
      };
    });
    this.#unary(admin.ListPipelineSummaries, () => ({
      pipelines: [...this.pipelines.keys()].map((id) => ({
        id,
        ledger: this.ledger,
        ...this.summary,
      })),
    }));
    this.#unary(admin.ListPipelines, () => ({
      pipelines: [...this.pipelines.values()].map(({ config }) => config),
    }));
  }

  #addOtherMethods(): void {
    const { admin, checkpoint, registry, sidecars } = loadProtos();
    this.#unary(sidecars.ListSidecars, ({ sidecar_id }) => ({
      sidecars: this.sidecars.filter((one) => sidecar_id === "" || one.sidecar_id === sidecar_id),
    }));
    this.#unary(sidecars.ExplainStage, ({ after }) => {
      const page = this.explanationPages[Number(after)];
      if (page === undefined) throw new StatusError(Code.NOT_FOUND, "stage not found");
      return page;
    });
    this.#unary(admin.AddNode, () => ({ success: true }));
    this.#unary(admin.RemoveNode, () => {
      const pending_partitions = this.pendingPartitions;
      if (pending_partitions > 0) this.pendingPartitions--;
      return { success: pending_partitions === 0, pending_partitions };
    });
    this.#unary(admin.TransferLeadership, ({ node_id }) => ({ success: true, leader_id: node_id }));
    this.#unary(admin.ListProblems, () => {
      throw new StatusError(Code.PERMISSION_DENIED, "this token cannot list problems");
    });
    this.#unary(admin.GetClusterStatus, (): GetClusterStatusResponse => ({
      warnings: ["certificate a.crt expires on 2026-01-31T12:00:00Z; renew it"],
      node_id: 1,
      leader_id: 2,
      term: 4,
      commit_index: 17,
      applied_index: 17,
      nodes: [
        {
          node_id: 1,
          address: "10.0.0.1:50052",
          role: "NODE_ROLE_FOLLOWER",
          healthy: true,
          match_index: 17,
          partitions_active: 4,
          load: 0.824,
        },
        {
          node_id: 2,
          address: "10.0.0.2:50052",
          role: "NODE_ROLE_LEADER",
          healthy: true,
          match_index: 17,
          partitions_active: 0,
          load: 0,
        },
        {
          node_id: 3,
          address: "10.0.0.3:50052",
          role: "NODE_ROLE_FOLLOWER",
          healthy: false,
          match_index: 9,
        },
      ],
      health: "CLUSTER_HEALTH_DEGRADED",
      revision: 17,
      version: "1.2.3",
      cluster_id: "c0ffee",
    }));
    this.#unary(registry.ListServices, ({ type_filter }) => ({
      services: this.services.filter(({ identity }) =>
        type_filter === "SERVICE_TYPE_UNSPECIFIED" || identity?.service_type === type_filter
      ),
    }));
    // One group per page.
    this.#unary(registry.ListGroups, ({ group_id, after }) => {
      const left = this.groups.filter((one) =>
        group_id === "" ? String(one.group_id) > after : one.group_id === group_id
      );
      return {
        groups: left.slice(0, 1),
        next: left.length > 1 ? String(left[0]?.group_id) : "",
      };
    });
    this.#unary(checkpoint.ListGroupOffsets, () => ({}));
    // One source per page.
    this.#unary(checkpoint.ListSources, ({ after, name }) => {
      const left = [...this.offsets.keys()].sort()
        .filter((id) => id > after && (name === "" || isUnderName(id, name)));
      return { source_ids: left.slice(0, 1), next: left.length > 1 ? left[0]! : "" };
    });
    this.#unary(checkpoint.GetSourceOffset, ({ source_id, partition }) => {
      const offsets = Object.entries(this.offsets.get(source_id) ?? {})
        .filter(([key]) => partition === undefined || Number(key) === partition);
      return {
        offsets: Object.fromEntries(offsets),
        timestamps: { 0: { seconds: 1_700_000_000, nanos: 0 } },
        owners: this.owners,
      };
    });
    this.#unary(checkpoint.CommitOffset, ({ source_id, partition, offset, reset }) => {
      const offsets = this.offsets.get(source_id);
      if (offsets === undefined || !reset) throw new StatusError(Code.FAILED_PRECONDITION, "no");
      offsets[partition] = offset;
      return { success: true };
    });
    this.#unary(checkpoint.DeleteOffsets, ({ source_id, partition }) => {
      const offsets = this.offsets.get(source_id) ?? {};
      const keys = Object.keys(offsets).map(Number)
        .filter((key) => partition === undefined || key === partition);
      for (const key of keys) delete offsets[key];
      return { deleted: keys.length };
    });
    this.#unary(checkpoint.DeleteCheckpoint, ({ service_id }) => ({
      deleted: this.checkpoints.delete(service_id),
    }));
  }
}

/** Runs `body` with a fake server, and a function that runs commands against it. */
export async function withServer(
  body: (
    server: FakeServer,
    runOnServer: (...args: string[]) => Promise<CommandResult>,
  ) => Promise<void>,
): Promise<void> {
  const server = await FakeServer.start();
  try {
    await body(server, (...args) => run([...args, "--server", server.address]));
  } finally {
    server.stop();
  }
}

/** Runs `body` with a temporary directory that contains `files`. */
export async function withFiles(
  files: Readonly<Record<string, string>>,
  body: (dir: string) => Promise<void>,
): Promise<void> {
  const dir = await makeTempFolder("conveyor-cli-");
  try {
    for (const [name, text] of Object.entries(files)) {
      const path = `${dir}/${name}`;
      await Deno.mkdir(path.replace(/\/[^/]*$/, ""), { recursive: true });
      await Deno.writeTextFile(path, text);
    }
    await body(dir);
  } finally {
    await Deno.remove(dir, { recursive: true });
  }
}

const service = (kind: string, name: string, config = "") =>
  `---
apiVersion: conveyor.etl/v1
kind: ${kind}
metadata: {name: ${name}}
spec:
  grpc: {endpoint: "${name}:7001"}
${config}`;

/** Four services and a pipeline with three stages. */
export const MANIFESTS: Readonly<Record<string, string>> = {
  "services.yaml": [
    service("Source", "orders"),
    service("Transform", "mask", '  config: {fields: [email, phone], with: "*"}\n'),
    service("Sink", "warehouse"),
    service("Sink", "rejected"),
  ].join(""),
  "pipelines/clean.yml": `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata:
  name: clean
  labels: {team: billing}
  annotations: {description: Orders without addresses}
spec:
  source: orders
  steps: [mask]
  sink: warehouse
  dlq: {sink: rejected}
`,
};

/** Like `withServer`, after applying MANIFESTS. */
export function withPipeline(
  body: (
    tools: {
      server: FakeServer;
      runOnServer: (...args: string[]) => Promise<CommandResult>;
      dir: string;
    },
  ) => Promise<void>,
): Promise<void> {
  return withFiles(MANIFESTS, (dir) =>
    withServer(async (server, runOnServer) => {
      assert.equal((await runOnServer("apply", "-f", dir)).code, 0);
      await body({ server, runOnServer, dir });
    }));
}
