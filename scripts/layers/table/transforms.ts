import { impure, type Layers } from "../layer.ts";
import { BELOW_STEPS } from "./steps.ts";

export const TRANSFORMS: Layers = {
  transforms: impure({
    purpose: "One file per transform",
    folders: [...BELOW_STEPS, "steps/options", "formats", "formats/csv", "formats/syslog"],
    packages: ["zod"],
    subfolders: {
      lookup: {
        purpose: "The batches, cache and files of `lookup`",
        folders: ["lookup_systems", "formats", "formats/files", "formats/options", "steps/options"],
      },
      lookup_systems: {
        purpose: "What the systems that `lookup` asks implement and share",
        folders: ["steps/options"],
      },
    },
    shared: ["transform_each.ts"],
  }),
};
