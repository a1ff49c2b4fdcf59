import type { TestWorker } from "../../../support/test_worker.ts";
import type { Clients } from "../clients.ts";
import type { Tally } from "../tally.ts";

export type World = {
  readonly clients: Clients;
  readonly tally: Tally;
  /** A folder that built-in steps may use. */
  readonly folder: string;
  /** Returns a name that was never used before. */
  readonly freshName: (prefix: string) => string;
  readonly startWorker: () => Promise<TestWorker>;
  /** Ends what lives as long as the run. */
  readonly cleanup: AsyncDisposableStack;
};

/** Creates things, uses them, and removes or abandons them, so that the live state stays constant. */
export type Cycle = (round: number) => Promise<void>;

export type Churn = {
  readonly name: string;
  /** Time from the start of a cycle to the start of the next, unless the cycle takes longer. */
  readonly everyMs: number;
  readonly prepare: (world: World) => Cycle | Promise<Cycle>;
};
