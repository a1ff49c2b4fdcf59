/** How a sink keeps records beyond a call, until the object that has them is complete. */
import type { Millis } from "../base/mod.ts";
import type { StepResult } from "../model/record/mod.ts";

export interface Hold {
  readonly stageId: string;
  /** `failing`: the sink retries. `lost`: the records have to be delivered again. */
  readonly state: "pending" | "failing" | "written" | "lost";
  /** False once the sink has begun to write it. */
  readonly isOpen?: boolean;
  /** The time until the sink writes the object. A full or flushed object is written earlier. */
  readonly remainingMs?: Millis;
  /** Resolves when it is written or lost. */
  readonly ended: Promise<void>;
  /** Writes the records without waiting for more. */
  flush(): void;
  /** Ends it as lost, unless it is written. */
  abandon(): void;
}

/** The result of a record that is not delivered before `hold` is written. */
export function held(hold: Hold): StepResult {
  const result = { kind: "done", hold } as const;
  return result;
}

export function holdOf(result: StepResult | undefined): Hold | undefined {
  return (result as { readonly hold?: Hold } | undefined)?.hold;
}
