import { sleep } from "../../../lib/base/wait.ts";
import type { Hold } from "../../../lib/steps/hold.ts";
import type { StepContext } from "../../../lib/steps/step.ts";
import type { Item } from "../record_path/item.ts";
import type { Target } from "./target.ts";

/** Records that a sink holds. They are written together, or lost. */
export class Upload implements Hold {
  readonly stageId: string;
  readonly items: (Item & { readonly heldSince: number })[] = [];
  readonly ended: Promise<void>;
  state: Hold["state"] = "pending";
  isOpen = true;
  #isAbandoned = false;
  readonly #flushed = Promise.withResolvers<void>();

  constructor(target: Target, context: StepContext) {
    this.stageId = context.stageId;
    context.timers.after(target.random.pick([200, 900, 2_000]), () => this.flush());
    this.ended = this.#run(target, context);
  }

  flush(): void {
    this.isOpen = false;
    this.#flushed.resolve();
  }

  abandon(): void {
    this.#isAbandoned = true;
    this.flush();
  }

  async #run(target: Target, context: StepContext): Promise<void> {
    const { timers } = context;
    const { random, world } = target;
    await this.#flushed.promise;
    await sleep(timers, random.exponential(20));
    while (!this.#isAbandoned && target.isDown(this.stageId)) {
      this.state = "failing";
      await sleep(timers, 200);
    }
    const isLost = this.#isAbandoned || (!world.isHealed && random.chance(0.15));
    if (!isLost) target.add(this.items, context);
    this.state = isLost ? "lost" : "written";
    world.coverage.count(`holds ${this.state}`);
  }
}
