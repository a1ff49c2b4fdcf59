import type { Config, Written } from "../options/written.ts";

/** The source creates something in the other system that outlives it, such as a replication slot. */
export type RemoteState = {
  traits: {
    /** Returns the system's address and the state's name. The name is undefined if it follows the stage's id. */
    readonly locate: (config: Config) => { address: string | undefined; name: string | undefined };
    /** Returns a text that says how to remove the state by hand. */
    readonly manualCleanUp: (written: Written, sourceId: string) => string;
  };
  methods: {
    /** Reports how much the other system retains for a disabled pipeline. */
    measure(signal: AbortSignal): Promise<void>;
    /** Removes the state when the pipeline is deleted. Returns a warning if a part of it stays. */
    cleanUp(signal: AbortSignal): Promise<string | undefined>;
  };
};
