import { impure, type Layers, pure } from "../layer.ts";

export const SCHEDULER: Layers = {
  "scheduler/core": pure({
    purpose: "Decides which run is due, which node takes it, and when a lease has ended",
    folders: ["base", "model/job", "cluster/state"],
  }),
  scheduler: impure({
    purpose: "Opens runs on the leader, and carries out attempts on every node",
    folders: ["base", "model/job", "cluster/node", "cluster/state", "scheduler/core"],
  }),
};
