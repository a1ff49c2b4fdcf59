import { STEP_LIMITS } from "../../base/mod.ts";
import type { StepStatus } from "../step.ts";

/** What a sink keeps per table, topic or file. Beyond the limit, the least recently used one is closed. */
export class OpenTargets<Target> {
  /** A target was closed for lack of room. */
  hasOverflowed = false;
  readonly #targets = new Map<string, Target>();

  /** `close` can get a target that an overlapping call still uses. */
  constructor(
    private readonly open: (name: string) => Target,
    private readonly close: (target: Target) => void = () => {},
    private readonly limit: number = STEP_LIMITS.openTargets,
  ) {}

  get(name: string): Target {
    const target = this.#targets.get(name) ?? this.open(name);
    this.#targets.delete(name);
    this.#targets.set(name, target);
    for (const oldest of this.#targets.keys()) {
      if (this.#targets.size <= this.limit) break;
      this.hasOverflowed = true;
      this.delete(oldest);
    }
    return target;
  }

  /** Warns once `option` has led to more targets than stay open. `cost` follows "and each". */
  warnOfOverflow(status: StepStatus, option: string, targets: string, cost: string): void {
    if (!this.hasOverflowed) return;
    const warning = `${option} has led to more than ${this.limit} ${targets}, and each ${cost}; ` +
      "if that is not meant, use a value with fewer variants";
    status.report({ kind: "warning", code: "target_layout", key: targets, text: warning });
  }

  delete(name: string): void {
    const target = this.#targets.get(name);
    if (this.#targets.delete(name)) this.close(target as Target);
  }

  clear(): void {
    for (const name of this.#targets.keys()) this.delete(name);
  }
}
