import { type Cancel, ConveyorError, type Millis, type Timers } from "../../base/mod.ts";

export type SinkCall = { readonly signal: AbortSignal; readonly end: () => void };

type OpenCall = { readonly target: string; readonly abort: AbortController; cancelTimer?: Cancel };

/**
 * The open calls to the sinks of a pipeline. After an edit, a record waits until its open call ends. So a call to a
 * target that the pipeline no longer has gets `graceMs`, whatever its own time limit.
 */
export class SinkCalls {
  readonly #open = new Set<OpenCall>();

  constructor(private readonly timers: Timers, private readonly graceMs: Millis) {}

  /** `target` is `StageIdentity.key`. */
  start(target: string): SinkCall {
    const call: OpenCall = { target, abort: new AbortController() };
    this.#open.add(call);
    const end = (): void => {
      call.cancelTimer?.();
      this.#open.delete(call);
    };
    return { signal: call.abort.signal, end };
  }

  /** Call it with the targets of each new version. */
  keepOnly(targets: ReadonlySet<string>): void {
    for (const call of this.#open) {
      if (targets.has(call.target)) continue;
      call.cancelTimer ??= this.timers.after(this.graceMs, () => {
        call.abort.abort(new ConveyorError("unavailable", "the former target has not answered"));
      });
    }
  }
}
