/**
 * The transform waits for another system, so it implements `call` and is a stage of its own. It gets the retries, rate
 * limit and parallelism of a service, and StepUnavailableError blocks it. The web editor never opens it.
 */
export type CallsOut = {
  methods: {
    /** Resolves if the system is available. If it fails too, an error of `call` counts as an outage. */
    probe(signal: AbortSignal): Promise<void>;
  };
};
