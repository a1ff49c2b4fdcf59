import { NO_BYTES } from "../../../lib/base/mod.ts";
import type { ResumedOffsets } from "../../../lib/engine/mod.ts";
import { Client } from "../clients/client.ts";
import type { NodeProcess } from "../machine.ts";
import { batchOf } from "../records/wire.ts";
import type { World } from "../world.ts";
import type { BalanceOracle } from "./oracle.ts";
import type { Pipeline } from "./pipelines.ts";
import type { Systems } from "./steps.ts";

/** Posts to a webhook on any node, or pushes on one stream that has resumed. */
export class Sender extends Client {
  #lastNumber = 0;
  #answeredAt = this.world.now;
  #stream: { readonly process: NodeProcess; readonly resumedOffsets: ResumedOffsets } | undefined;

  constructor(
    world: World,
    private readonly pipeline: Pipeline,
    private readonly systems: Systems,
    private readonly oracle: BalanceOracle,
  ) {
    super(world, 0, pipeline.id);
  }

  protected override get meanPause(): number {
    return 500;
  }

  protected async runOnce(): Promise<void> {
    if (!this.#stream?.process.isServing) this.#stream = undefined;
    const process = this.#stream?.process ?? this.pickProcess();
    if (!process?.records?.router.nodeStart.isRunning) return;
    const isPost = this.pipeline.input === "webhook";
    // A post that was accepted comes again now and then, and must be recognized by its key.
    const isRetry = isPost && this.#lastNumber > 0 && this.random.chance(0.2);
    const number = this.#lastNumber + (isRetry ? 0 : 1);
    const result = await process.call(() =>
      isPost ? this.#post(process, number) : this.#push(process, number)
    );
    if (result.type === "answered" && result.value) {
      this.oracle.onAccepted(this.pipeline, this.#lastNumber = number);
      this.#answeredAt = this.world.now;
    } else if (result.type === "failed" && process.isServing) {
      this.#stream = undefined;
      this.oracle.onFailedPush(this.pipeline, this.#answeredAt, result.error.message);
    }
  }

  async #post({ clock }: NodeProcess, number: number): Promise<boolean> {
    const push = this.systems.webhooks.get(clock)?.get(this.pipeline.id);
    const payload = new TextEncoder().encode(`payload ${number}`);
    await push?.([{ sequence: 0n, position: NO_BYTES, payload, idempotencyKey: payload }]);
    return push !== undefined;
  }

  async #push(process: NodeProcess, number: number): Promise<boolean> {
    this.#stream ??= { process, resumedOffsets: new Map([[0, BigInt(number - 1)]]) };
    const batch = batchOf(this.pipeline.id, [number]);
    const { results } = await process.records!.router.pushes.push([batch], {
      signal: new AbortController().signal,
      onBackpressure: () => {},
      resumedOffsets: this.#stream.resumedOffsets,
    });
    return results[0]?.[0]?.result.status !== "rejected";
  }
}
