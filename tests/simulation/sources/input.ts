import type { Millis } from "../../../lib/base/mod.ts";
import { Client } from "../clients/client.ts";
import type { World } from "../world.ts";
import type { Entry } from "./entry.ts";
import type { Plan } from "./plan.ts";

/** A file, table or log, and the program that changes it without regard to its readers. */
export class Input extends Client {
  /** What each partition has now, in the order of reading. */
  readonly partitions: Entry[][];
  /** When the file was replaced, which also identifies it. */
  replacedAt: Millis = 0;
  readonly #ends: number[];
  #count = 0;

  constructor(world: World, readonly plan: Plan) {
    super(world, 0, "input");
    this.partitions = Array.from({ length: plan.partitionCount }, () => []);
    this.#ends = this.partitions.map(() => 0);
  }

  protected override get meanPause(): number {
    return 250;
  }

  protected runOnce(): Promise<void> {
    const { random } = this;
    const partition = random.integer(0, this.partitions.length);
    if (random.chance(0.3)) this.#remove(partition);
    for (let left = random.integer(1, 7); left > 0; left--) {
      const distance = random.chance(0.25) ? random.integer(1, 12) : 0;
      this.#append(partition, this.#count + 1 - distance);
    }
    return Promise.resolve();
  }

  #append(partition: number, key: number): void {
    const size = this.plan.input === "file" ? this.random.integer(20, 60) : 1;
    const place = this.#ends[partition]! += size;
    this.partitions[partition]!.push({ n: ++this.#count, key, place });
  }

  #remove(partition: number): void {
    const { random, world, plan: { input } } = this;
    const entries = this.partitions[partition]!;
    if (input === "file") {
      entries.length = this.#ends[partition] = 0;
      this.replacedAt = world.time.wall();
    } else if (input === "log") {
      entries.splice(0, entries.length - random.integer(0, 3));
    } else {
      const gone = entries.filter(() => random.chance(0.5));
      this.partitions[partition] = entries.filter((it) => !gone.includes(it));
      // An update moves a row behind the others.
      for (const { key } of gone) if (random.chance(0.2)) this.#append(partition, key);
    }
    world.trace.note(
      `${input} ${partition} keeps ${this.partitions[partition]!.map(({ n }) => n)}`,
    );
  }
}
