import type { Millis } from "../../../lib/base/mod.ts";
import { pipelineOf } from "../../support/pipelines.ts";
import { serviceSpec } from "../clients/service_spec.ts";
import type { World } from "../world.ts";
import type { RoutingOracle } from "./oracle.ts";
import { RoutingClient } from "./routing_client.ts";

/** Long enough that no lease expires before the next process has the address. */
const HEARTBEAT_INTERVAL_MS: Millis = 5_000;
/** An earlier attempt to register can be committed late, and would suspend the next process. */
const MAX_MESSAGE_AGE_MS: Millis = 4_000;

/** Longer than a node waits for a registration, so that only the check of the id protects the records. */
const MAX_CHECKING_START_MS: Millis = 4_000;

/** The process that listens at the address of a pod. */
export type SinkProcess = {
  readonly serviceId: string;
  readonly name: string;
  /** Whether the process refuses calls for another id, as generated services do. */
  readonly checksId: boolean;
  /** When its registration returned. */
  registeredAt: Millis;
};

/** An address that two sinks take in turn. Each is killed, and so stays registered. */
export class Pod extends RoutingClient {
  readonly host = `pod-${this.number}`;
  readonly #names = [`billing-${this.number}`, `mailer-${this.number}`];
  listener: SinkProcess | undefined;
  #processCount = 0;

  constructor(world: World, number: number, oracle: RoutingOracle) {
    super(world, number, "pod", oracle);
  }

  protected async runOnce(): Promise<void> {
    if (this.#processCount === 0) await this.#createPipelines();
    const pushForBoth = async () => {
      for (const name of this.#names) await this.push(`for-${name}`, new Set([name]));
    };
    await this.#runProcess(pushForBoth, pushForBoth);
  }

  /** Runs the next sink while `work` lasts, and pushes nothing. */
  runIdle(work: () => Promise<void>): Promise<void> {
    return this.#runProcess(work);
  }

  async #createPipelines(): Promise<void> {
    for (const name of this.#names) {
      const spec = pipelineOf(name, [[`for-${name}`, name]]);
      await this.commit({ type: "create_pipeline", spec });
    }
  }

  /** `earlyWork` runs before a process that checks ids registers, while the dead one still gets calls. */
  async #runProcess(work: () => Promise<void>, earlyWork?: () => Promise<void>): Promise<void> {
    const name = this.#names[++this.#processCount % 2]!;
    const serviceId = `${name}-${this.#processCount}`;
    const checksId = this.random.chance(0.3);
    const listener = this.listener = { serviceId, name, checksId, registeredAt: Infinity };
    this.world.trace.note(`${serviceId} listens at ${this.host}`);
    if (checksId) await earlyWork?.();
    await this.sleep(this.random.between(0, checksId ? MAX_CHECKING_START_MS : 10));
    const startedAt = this.world.now;
    const registered = await this.commit({
      type: "register",
      service: {
        ...serviceSpec(serviceId, serviceId, HEARTBEAT_INTERVAL_MS, 0),
        serviceType: "sink",
        name,
        endpoint: { host: this.host, port: 1, useTls: false },
      },
    });
    listener.registeredAt = this.world.now;
    this.world.trace.note(`${serviceId} is registered`);
    this.world.coverage.count("addresses reused");
    const hadRetries = registered.type !== "done" || this.world.now - startedAt > 100;
    await work();
    await this.sleep(this.random.between(50, 500));
    if (hadRetries) await this.sleep(MAX_MESSAGE_AGE_MS);
    this.listener = undefined;
  }
}
