/** Sample sidecars and pipelines for tests. */
import {
  PIPELINE_DEFAULTS,
  type PipelineSpec,
  STAGE_DEFAULTS,
  type StageType,
} from "../../../model/pipeline/mod.ts";
import { Replica } from "../fixtures_test.ts";
import type { PlannedPipeline, PlannedSidecar } from "./assignment_planner.ts";
import type { ReportSidecar } from "./commands.ts";
import type { LocalService, SidecarSpec } from "./sidecar.ts";

/** The type defaults to transform. */
export type ServiceName = readonly [name: string, type?: StageType];

export function localService([serviceName, serviceType = "transform"]: ServiceName): LocalService {
  return { serviceName, serviceType, endpoint: "127.0.0.1:9000" };
}

export function sidecarOf(sidecarId: string, ...services: ServiceName[]): PlannedSidecar {
  return {
    sidecarId,
    endpoint: `${sidecarId}:7000`,
    localServices: services.map(localService),
    leaseExpired: false,
    draining: false,
    unhealthyServices: new Set(),
  };
}

/** A pipeline with one stage for each service. */
export function pipelineOf(id: string, ...services: ServiceName[]): PlannedPipeline {
  return {
    id,
    stages: services.map(([serviceName, stageType = "transform"]) => ({
      id: `${stageType}-${serviceName}`,
      stageType,
      selector: { serviceName, groupId: "", labels: new Map(), loadBalance: "round_robin" },
    })),
  };
}

export function sidecarSpec(sidecarId: string, ...services: ServiceName[]): SidecarSpec {
  return {
    sidecarId,
    podName: `${sidecarId}-pod`,
    namespace: "default",
    endpoint: `${sidecarId}:7000`,
    localServices: services.map(localService),
    heartbeatInterval: 10_000,
  };
}

/** A replica with the pipeline `etl` (in, mid, out) and the sidecars `a` (in) and `b` (mid). */
export class SidecarReplica extends Replica {
  constructor() {
    super();
    const { stages } = pipelineOf("etl", ["in", "source"], ["mid"], ["out", "sink"]);
    const defaults = {
      routingRules: [],
      parallelism: 0,
      config: new Map(),
      endpoint: undefined,
      ...STAGE_DEFAULTS,
    };
    const spec: PipelineSpec = {
      id: "etl",
      name: "etl",
      description: "",
      stages: stages.map((stage) => {
        const id = stage.selector.serviceName;
        return { ...stage, ...defaults, id, name: id };
      }),
      edges: [["in", "mid"], ["mid", "out"]].map(([fromStage = "", toStage = ""]) => ({
        fromStage,
        toStage,
        condition: undefined,
      })),
      enabled: true,
      metadata: new Map(),
      deadLetter: undefined,
      ...PIPELINE_DEFAULTS,
    };
    this.apply({ type: "create_pipeline", spec });
    this.registerSidecar("a", ["in", "source"]);
    this.registerSidecar("b", ["mid"]);
  }

  registerSidecar(id: string, ...services: ServiceName[]): void {
    this.apply({ type: "register_sidecar", sidecar: sidecarSpec(id, ...services) });
  }

  registrationOf(sidecarId: string): string {
    return this.state.sidecars.get(sidecarId)!.registrationId;
  }

  report(sidecarId: string, values: Partial<ReportSidecar>): ReturnType<Replica["apply"]> {
    return this.apply({
      type: "report_sidecar",
      sidecarId,
      registrationId: this.registrationOf(sidecarId),
      unhealthyServices: new Set(),
      appliedVersions: undefined,
      rejections: new Map(),
      sentRevocations: new Set(),
      ...values,
    });
  }

  changeLease(
    type: "expire_sidecar_lease" | "renew_sidecar_lease" | "remove_sidecar",
    sidecarId: string,
  ): void {
    this.apply({ type, sidecarId, registrationId: this.registrationOf(sidecarId) });
  }

  setEnabled(enabled: boolean): void {
    this.apply({ type: "set_pipeline_enabled", pipelineId: "etl", enabled });
  }

  /** The endpoint to which `a` sends the records of `mid`. */
  get midEndpoint(): string | undefined {
    return this.state.sidecars.assignment("a", "etl")?.targets[1]?.endpoint;
  }

  versionOf(sidecarId: string): number {
    return this.state.sidecars.assignment(sidecarId, "etl")?.version ?? 0;
  }
}
