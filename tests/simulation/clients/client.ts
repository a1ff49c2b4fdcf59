import type { ConveyorError, ErrorCode } from "../../../lib/base/mod.ts";
import type { Heartbeat, HeartbeatResult } from "../../../lib/cluster/node/mod.ts";
import type { Command, ReplicatedState, ResultOf } from "../../../lib/cluster/state/mod.ts";
import type { NodeProcess } from "../machine.ts";
import type { Random } from "../random.ts";
import type { World } from "../world.ts";
import { sleep } from "../../../lib/base/wait.ts";

export type WriteResult<C extends Command> =
  | { readonly type: "done"; readonly result: ResultOf<C> }
  /** The command is committed, but the state machine rejected it. */
  | { readonly type: "rejected"; readonly code: ErrorCode }
  /** The command is not committed and never will be. */
  | { readonly type: "refused" }
  | { readonly type: "unknown" };

/** Calls nodes, one call at a time, until it is stopped. */
export abstract class Client {
  readonly random: Random;
  #isStopped = false;
  #isBusy = false;

  constructor(readonly world: World, readonly number: number, name: string) {
    this.random = world.random(`${name} ${number}`);
  }

  /** Runs one sequence of calls. */
  protected abstract runOnce(): Promise<void>;

  /** Mean time between two runs. */
  protected get meanPause(): number {
    return this.world.settings.thinkTime;
  }

  start(): void {
    this.world.time.after(this.random.exponential(this.meanPause), () => {
      if (this.#isStopped) return;
      this.#isBusy = true;
      this.runOnce().then(() => {
        this.#isBusy = false;
        this.start();
      }, (error) => this.#onError(error));
    });
  }

  get isBusy(): boolean {
    return this.#isBusy;
  }

  stop(): void {
    this.#isStopped = true;
  }

  protected get isStopped(): boolean {
    return this.#isStopped;
  }

  #onError(error: unknown): void {
    const message = error instanceof Error ? error.stack ?? error.message : String(error);
    this.world.fail("calls fail with expected errors only", message);
  }

  /** A random node that can be called. */
  protected pickProcess(): NodeProcess | undefined {
    const { servingProcesses } = this.world;
    return servingProcesses.length === 0 ? undefined : this.random.pick(servingProcesses);
  }

  protected sleep(span: number): Promise<void> {
    return sleep(this.world.time, span);
  }

  /** Cancels some calls after a random time. */
  protected randomCancellation(process: NodeProcess): { signal?: AbortSignal } {
    if (!this.random.chance(0.05)) return {};
    const controller = new AbortController();
    const span = this.random.exponential(300);
    this.world.time.after(span, () => process.run(() => controller.abort()));
    return { signal: controller.signal };
  }

  protected async write<C extends Command>(
    process: NodeProcess,
    command: C,
  ): Promise<WriteResult<C>> {
    const options = this.randomCancellation(process);
    const callResult = await process.call((node) => node.propose(command, options));
    switch (callResult.type) {
      case "answered": {
        const { result, revision } = callResult.value;
        this.world.onAcknowledged({ command, revision, by: process });
        return { type: "done", result };
      }
      case "died":
        return { type: "unknown" };
      case "failed":
        return this.#resultOfError(command, callResult.error);
    }
  }

  #resultOfError<C extends Command>(
    command: C,
    { code, message }: { code: ErrorCode; message: string },
  ): WriteResult<C> {
    switch (code) {
      case "not_found":
      case "already_exists":
      case "aborted":
      case "failed_precondition":
        return { type: "rejected", code };
      case "unavailable":
      case "resource_exhausted":
        this.world.onRefused(command);
        return { type: "refused" };
      case "outcome_unknown":
      case "cancelled":
      case "deadline_exceeded":
        this.world.coverage.count("writes with unknown outcome");
        return { type: "unknown" };
      case "invalid_argument":
      case "unauthenticated":
      case "permission_denied":
      case "out_of_range":
      case "data_loss":
      case "unimplemented":
      case "internal":
        this.world.fail("calls fail with expected errors only", `${code}: ${message}`);
        return { type: "unknown" };
      default: {
        const rest: never = code;
        return rest;
      }
    }
  }

  /** Sends a heartbeat; returns undefined if the call failed. */
  protected async callHeartbeat(
    process: NodeProcess,
    heartbeat: Heartbeat,
  ): Promise<HeartbeatResult | undefined> {
    const callResult = await process.call((node) =>
      node.heartbeat([heartbeat], this.randomCancellation(process))
    );
    if (callResult.type === "answered") return callResult.value[0];
    if (callResult.type === "failed") this.#checkHeartbeatError(callResult.error);
    return undefined;
  }

  /** Nodes retry heartbeats themselves after leader changes, because they are idempotent. */
  #checkHeartbeatError({ code, message }: ConveyorError): void {
    if (code === "unavailable" || code === "cancelled") return;
    this.world.fail("heartbeats fail only without a leader", `${code}: ${message}`);
  }

  /** Returns undefined if the read failed. */
  protected async linearizableRead<T>(
    process: NodeProcess,
    query: (state: ReplicatedState) => T,
  ): Promise<{ readonly value: T } | undefined> {
    const floor = this.world.linearizableReads.floor;
    const callResult = await process.call((node) =>
      node.read((state, revision) => ({ value: query(state), revision }), {
        consistency: "linearizable",
        ...this.randomCancellation(process),
      })
    );
    if (callResult.type !== "answered") {
      this.world.coverage.count("linearizable reads failed");
      return undefined;
    }
    this.world.onRead(callResult.value.revision, floor);
    return callResult.value;
  }
}
