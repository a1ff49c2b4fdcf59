import { type Clock, type DeliveryLimits, nodeId, seededRng, type Timers } from "../../base/mod.ts";
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import { AllowedFiles } from "../../formats/mod.ts";
import { ON_NODE } from "../../steps/mod.ts";
import { silentLogger } from "../../base/telemetry/mod.ts";
import { MemoryPlane } from "../../../tests/support/memory_plane.ts";
import { type Edge, pipelineOf } from "../../../tests/support/pipelines.ts";
import { UserService } from "../../../tests/support/user_services.ts";
import { type DeadLetterInfo, decodeDeadLetterInfo } from "../store/dead_letter_info.ts";
import type { StepAccess } from "../services/step_service.ts";
import { TestNode } from "../fixtures_test.ts";
import { Dispatcher } from "./dispatcher.ts";

/** Short delays, so that tests are fast. */
const LIMITS: Partial<DeliveryLimits> = {
  initialBackoffMs: 5,
  maxBackoffMs: 20,
  coolDownMs: 5,
  coolDownMaxMs: 20,
  ownerRetryMs: 20,
  removedStageGraceMs: 20,
};

/** Steps may use all files. */
const STEP_ACCESS: StepAccess = {
  files: new AllowedFiles({ folders: ["/"], dataDir: "/nonexistent" }),
  mode: ON_NODE,
  http: { add: () => () => {} },
  env: () => undefined,
};

export type PipelineOptions = {
  /** By stage. */
  readonly services: Readonly<Record<string, UserService | undefined>>;
  readonly parallelism?: number;
  readonly buffer?: TestNode["bufferSettings"];
  readonly limits?: Partial<DeliveryLimits>;
  readonly deadLetter?: Partial<NonNullable<PipelineSpec["deadLetter"]>>;
  readonly whenFull?: PipelineSpec["whenFull"];
  readonly changeStage?: (stage: Stage) => Stage;
  readonly gauge?: TestNode["gauge"];
  readonly clock?: Clock;
  readonly timers?: Timers;
  /** Delivery starts with `TestPipeline.start`. */
  readonly paused?: boolean;
};

/** The pipeline `p` with source `src`, whose records are delivered to services at fixed addresses. */
export class TestPipeline {
  dispatcher!: Dispatcher;

  constructor(readonly node: TestNode, private readonly options: PipelineOptions) {}

  /** Runs a test, and stops everything afterwards. */
  static async run(
    edges: Edge[],
    options: PipelineOptions,
    test: (pipeline: TestPipeline) => Promise<void>,
    plane = new MemoryPlane(),
  ): Promise<void> {
    const node = new TestNode(plane);
    node.bufferSettings = options.buffer ?? node.bufferSettings;
    node.gauge = options.gauge;
    node.clock = options.clock ?? node.clock;
    node.timers = options.timers ?? node.timers;
    const pipeline = new TestPipeline(node, options);
    await node.plane.propose({ type: "create_pipeline", spec: pipeline.spec(edges) });
    await node.restart();
    if (options.paused !== true) pipeline.start();
    try {
      await test(pipeline);
    } finally {
      await pipeline.dispatcher?.stop(0);
      await node.router.stop();
      for (const service of Object.values(options.services)) service?.crash();
    }
  }

  spec(edges: Edge[]): PipelineSpec {
    const {
      services,
      parallelism = 0,
      deadLetter,
      whenFull = "pause",
      changeStage = (stage: Stage) => stage,
    } = this.options;
    const spec = pipelineOf("p", edges, parallelism);
    const stages = spec.stages.map((stage) =>
      changeStage({ ...stage, endpoint: services[stage.id]?.endpoint })
    );
    const defaults = {
      serviceName: "dead",
      maxRetries: 2,
      initialBackoff: 5,
      maxBackoff: 20,
      endpoint: undefined,
      keep: false,
    };
    return { ...spec, stages, whenFull, deadLetter: deadLetter && { ...defaults, ...deadLetter } };
  }

  start(): void {
    const { router: records, plane, clock, timers } = this.node;
    this.node.dispatcher = this.dispatcher = Dispatcher.start({
      ...{ records, plane, clock, timers },
      nodeId: nodeId(1),
      rng: seededRng(1),
      logger: silentLogger(),
      stepAccess: STEP_ACCESS,
      limits: { ...LIMITS, ...this.options.limits },
    });
  }

  /** Restarts the node as after a crash. */
  async crash(): Promise<void> {
    await this.dispatcher.stop(0);
    await this.node.restart();
    this.start();
  }

  /** The dead letters that are stored on the node. */
  deadLetters(): DeadLetterInfo[] {
    return [...this.node.disk.deadLetters.values()].map(({ info }) => decodeDeadLetterInfo(info));
  }
}
