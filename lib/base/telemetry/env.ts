import type { Rng, Timing } from "../mod.ts";
import type { Logger } from "./logger.ts";

/** What a part gets from its process. The simulator replaces all of it. */
export type Env = Timing & {
  readonly rng: Rng;
  readonly logger: Logger;
};

/** The environment of a part that draws no random numbers. */
export type LogEnv = Omit<Env, "rng">;
