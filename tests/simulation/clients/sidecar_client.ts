import type { ConveyorError, Revision } from "../../../lib/base/mod.ts";
import type { StageType } from "../../../lib/model/pipeline/mod.ts";
import { toLeaseTtl } from "../../../lib/base/mod.ts";
import type {
  AssignmentChange,
  LocalService,
  SidecarSpec,
} from "../../../lib/cluster/state/mod.ts";
import type { NodeProcess } from "../machine.ts";
import type { World } from "../world.ts";
import { Client } from "./client.ts";
import { SERVICES } from "./pipeline_client.ts";

/** A sidecar that confirms its assignments, and sometimes stops its heartbeats or deregisters. */
export class SidecarClient extends Client {
  /** Confirmed versions by pipeline. */
  readonly #running = new Map<string, Revision>();
  #count = 0;

  constructor(world: World, number: number) {
    super(world, number, "sidecar client");
  }

  get #id(): string {
    return `sidecar-${this.number}`;
  }

  protected async runOnce(): Promise<void> {
    const process = this.pickProcess();
    if (process === undefined) return;
    const interval = this.random.pick([200, 400]);
    const sidecar = this.#randomSpec(interval);
    const written = await this.write(process, { type: "register_sidecar", sidecar });
    if (written.type !== "done") return;
    this.#running.clear();
    for (let left = this.random.integer(2, 12); left > 0 && !this.isStopped; left--) {
      if (this.random.chance(0.3)) await this.#watch(interval);
      if (!await this.#sendHeartbeat()) return;
      await this.sleep(this.random.between(0.5, 1.5) * interval);
    }
    if (this.random.next() < 0.5) return await this.#leave();
    await this.sleep(this.random.between(0.5, 2.5) * toLeaseTtl(interval));
  }

  #randomSpec(heartbeatInterval: number): SidecarSpec {
    const localServices = SERVICES.filter(() => this.random.chance(0.5))
      .map(([serviceName, serviceType]: readonly [string, StageType]): LocalService => ({
        serviceName,
        serviceType,
        endpoint: `127.0.0.1:${this.random.integer(1, 3)}`,
      }));
    return {
      sidecarId: this.#id,
      podName: `s${this.number}-${++this.#count}`,
      namespace: "",
      endpoint: `10.0.0.${this.number}:${this.random.integer(1, 3)}`,
      localServices,
      heartbeatInterval,
    };
  }

  async #leave(): Promise<void> {
    const process = this.pickProcess();
    if (process === undefined) return;
    const drain = this.random.chance(0.5);
    await this.write(process, { type: "deregister_sidecar", sidecarId: this.#id, drain });
    if (drain) await this.#sendHeartbeat();
  }

  /** Returns false when the sidecar is no longer registered. */
  async #sendHeartbeat(): Promise<boolean> {
    const process = this.pickProcess();
    if (process === undefined) return true;
    const heartbeat = {
      sidecarId: this.#id,
      health: new Map(this.random.chance(0.2) ? [["clean", this.random.chance(0.5)]] : []),
      appliedVersions: new Map(this.#running),
      rejectionReasons: new Map(this.random.chance(0.1) ? [["p-0", "no"]] : []),
      activeRequests: this.random.integer(0, 2),
    };
    const result = await process.call((node) =>
      node.sidecarHeartbeat(heartbeat, this.randomCancellation(process))
    );
    if (result.type !== "answered") return true;
    this.world.coverage.count("sidecar heartbeats");
    const { acknowledged, assign, revoke } = result.value;
    for (const { pipelineId, version } of assign) this.#running.set(pipelineId, version);
    for (const pipelineId of revoke) this.#running.delete(pipelineId);
    return acknowledged;
  }

  /** Watches assignments for `span` and checks the events. */
  #watch(span: number): Promise<void> {
    const process = this.pickProcess();
    if (process === undefined) return Promise.resolve();
    return new Promise((resolve) => {
      let isOpen = true;
      let cancel = () => {};
      const finish = () => {
        isOpen = false;
        resolve();
      };
      const assigned = new Map<string, Revision>();
      const listener = {
        next: (change: AssignmentChange) => {
          if (isOpen && process.isAlive) this.#checkChange(process, assigned, change);
        },
        end: (error: Error) => {
          if (isOpen && process.isAlive) this.#checkError(error as ConveyorError);
          finish();
        },
      };
      process.run(() => {
        const options = { consistency: "linearizable" } as const;
        cancel = process.node!.controlPlane.watchAssignments(this.#id, options, listener);
      });
      this.world.time.after(span, () => {
        if (!isOpen) return;
        if (process.isAlive) process.run(cancel);
        finish();
      });
    });
  }

  #checkChange(
    process: NodeProcess,
    assigned: Map<string, Revision>,
    { kind, assignment }: AssignmentChange,
  ): void {
    this.world.coverage.count("assignment events");
    const { pipelineId, version } = assignment;
    const previous = assigned.get(pipelineId);
    const isValid = kind === "assigned" ? previous === undefined : previous !== undefined;
    const isNewer = kind === "revoked" || version > (previous ?? -1);
    if (!isValid || !isNewer) {
      this.world.fail(
        "sidecars get each assignment once",
        `${process.name} sends ${this.#id} ${kind} ${pipelineId} ${version} after ${previous}`,
      );
    }
    if (kind === "revoked") assigned.delete(pipelineId);
    else assigned.set(pipelineId, version);
  }

  #checkError({ code, message }: ConveyorError): void {
    if (["not_found", "aborted", "unavailable", "cancelled"].includes(code)) return;
    this.world.fail("watches fail with expected errors only", `${code}: ${message}`);
  }
}
