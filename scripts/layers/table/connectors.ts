import { impure, type Layer, type Layers } from "../layer.ts";
import { BELOW_STEPS } from "./steps.ts";

/** What every connector may import. Its `layer.json` adds packages, and parts of `STEP_FOLDERS`. */
export const EVERY_CONNECTOR: Layer = impure({
  purpose: "The source, sink, limits and unit tests for one system",
  folders: [...BELOW_STEPS, "base/descriptors", "base/private_files", "base/udp"],
  packages: ["zod"],
});

export const CONNECTORS: Layers = {
  connectors: impure({
    purpose: "`mod.ts` lists the steps of all connectors",
    folders: ["steps", "transforms"],
  }),
};
