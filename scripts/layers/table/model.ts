import { type Layers, pure } from "../layer.ts";

export const MODEL: Layers = {
  "model/expressions": pure({
    purpose: "CEL expressions on records, regular expressions, time patterns",
    folders: ["base", "base/config"],
    packages: [
      "@marcbachmann/cel-js",
      "@marcbachmann/cel-js/evaluator",
      "decimal.js",
      "re2js",
      "node:crypto",
    ],
    subfolders: {
      time: { purpose: "Reading and writing times by patterns", folders: [] },
      numbers: { purpose: "Decimals and doubles, and their arithmetic", folders: [] },
      functions: { purpose: "Table of the functions of expressions", folders: ["numbers", "time"] },
    },
    shared: "all",
  }),
  "model/pipeline": pure({
    purpose: "Pipeline specifications, their validation, conditions on records",
    folders: ["base", "model/expressions"],
    packages: ["node:crypto"],
  }),
  "model/job": pure({
    purpose: "Settings of jobs, their slots, periods and order",
    folders: ["base", "model/pipeline"],
    packages: ["croner"],
  }),
  "model/aliases": pure({
    purpose: "Old spellings in stored pipelines, and shorthands of options",
    folders: ["base"],
  }),
  "model/manifest": pure({
    purpose: "Pipelines as YAML files",
    folders: ["base", "base/config", "model/aliases", "model/job", "model/pipeline"],
    packages: ["yaml", "zod"],
  }),
  "model/record": pure({
    purpose: "A record and a batch of them in all their forms, and the result of a step",
    folders: ["base", "base/protobuf", "model/expressions", "model/pipeline"],
    packages: ["node:buffer", "node:zlib"],
    shared: ["shape.ts"],
    subfolders: {
      cells: {
        purpose: "Rows as cells, for tabular sources and sinks",
        folders: ["bytes", "json"],
      },
      json: { purpose: "Scans JSON, and edits it without touching the rest", folders: ["bytes"] },
      bytes: { purpose: "UTF-8 that is being read or written", folders: [] },
    },
  }),
  "model/values": pure({
    purpose: "Parses, prints, compares and widens typed values, for all formats and databases",
    folders: ["model/record"],
  }),
};
