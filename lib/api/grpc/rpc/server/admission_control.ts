import { type Admission, ConveyorError, WAIT_LIMITS } from "../../../../base/mod.ts";

/**
 * Methods that add state or memory to a node. An overloaded node rejects them and still serves all
 * others: heartbeats, reads, and everything that frees resources.
 */
export const LOAD_ADDING_METHODS: ReadonlySet<string> = new Set([
  "/conveyor_etl.registry.ServiceRegistry/Register",
  "/conveyor_etl.registry.ServiceRegistry/WatchServices",
  "/conveyor_etl.registry.ServiceRegistry/JoinGroup",
  "/conveyor_etl.sidecar.SidecarCoordinator/RegisterSidecar",
  "/conveyor_etl.sidecar.SidecarCoordinator/WatchPipelineAssignments",
  "/conveyor_etl.checkpoint.CheckpointService/SaveCheckpoint",
  "/conveyor_etl.router.RouterAdmin/CreatePipeline",
  "/conveyor_etl.router.RouterAdmin/UpdatePipeline",
  "/conveyor_etl.source.SourceRouter/PushRecords",
]);

const WATCH_METHODS: ReadonlySet<string> = new Set([
  "/conveyor_etl.registry.ServiceRegistry/WatchServices",
  "/conveyor_etl.sidecar.SidecarCoordinator/WatchPipelineAssignments",
]);

/** Rejects calls while the node is overloaded, and watches beyond their limit. */
export class AdmissionControl {
  #watchCount = 0;

  constructor(
    readonly memory: Admission,
    private readonly maxWatches: number,
  ) {}

  /** Throws ConveyorError `resource_exhausted` if the method at `path` is not served now. */
  admit(path: string): void {
    if (!LOAD_ADDING_METHODS.has(path)) return;
    const reason = this.memory.overloadReason();
    if (reason === undefined) return;
    const message =
      `${reason}; only heartbeats, reads and removals are served; retry later or use another node`;
    throw new ConveyorError("resource_exhausted", message, WAIT_LIMITS.retryAfterMs);
  }

  /** Like `admit`. A watch counts towards the limit until `onEnd` calls its listener. */
  admitStream(path: string, onEnd: (listener: () => void) => void): void {
    this.admit(path);
    if (!WATCH_METHODS.has(path)) return;
    if (this.#watchCount >= this.maxWatches) {
      const message = `limit of ${this.maxWatches} watches reached (grpc.max_watches); ` +
        "retry later or use another node";
      throw new ConveyorError("resource_exhausted", message, WAIT_LIMITS.retryAfterMs);
    }
    this.#watchCount++;
    onEnd(() => this.#watchCount--);
  }
}
