import type { Timers } from "../../base/mod.ts";
import type { Command } from "../state/mod.ts";
import type { Applier } from "./consensus/applier.ts";

/** What a manager needs to watch the state, and to change it while this node is the leader. */
export type ManagerParts = {
  readonly applier: Pick<Applier, "state">;
  readonly timers: Timers;
  readonly propose: (command: Command) => Promise<unknown>;
};
