import type { Config } from "../options/written.ts";

/**
 * The transform waits for another system, so it implements `call` and is a stage of its own. It gets the retries, rate
 * limit and parallelism of a service, and StepUnavailableError blocks it. `test` and the web editor never open it.
 */
export type CallsOut = {
  /** A function says whether the transform calls out with these options. If not, it must be a `PassStep`. */
  traits: true | ((config: Config) => boolean);
  methods: {
    /** Resolves if the system is available. If it fails too, an error of `call` counts as an outage. */
    probe(signal: AbortSignal): Promise<void>;
  };
};
