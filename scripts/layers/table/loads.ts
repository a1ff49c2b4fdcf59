import { impure, type Layers } from "../layer.ts";

export const LOADS: Layers = {
  loads: impure({
    purpose: "Reads the files and tables of a job, delivers them through the engine, and commits",
    folders: [
      "base",
      "base/private_files",
      "model/pipeline",
      "model/record",
      "cluster/node",
      "cluster/state",
      "cluster/storage",
      "steps",
      "engine",
      "engine/buffer",
      "engine/catalog",
    ],
    packages: ["node:crypto", "node:fs/promises", "zod"],
    subfolders: {
      job: { purpose: "What a job gives to its loads; dead letters and faults", folders: [] },
      sinks: { purpose: "Plans, options and the commit of the built-in sinks", folders: ["job"] },
      list: {
        purpose: "The list of loads, and the checks of its targets",
        folders: ["job", "sinks"],
      },
      files: {
        purpose: "Which files and lines are left to load",
        folders: ["job", "sinks", "list", "formats", "formats/files", "formats/typing"],
      },
      tables: {
        purpose: "Which tables and rows are left to load; the sync",
        folders: [
          "job",
          "sinks",
          "list",
          "databases/changes",
          "databases/mirror",
          "databases/tables",
        ],
      },
    },
    shared: ["group.ts", "parts.ts", "report.ts"],
  }),
};
