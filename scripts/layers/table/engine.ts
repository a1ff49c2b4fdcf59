import { impure, type Layers, pure } from "../layer.ts";

export const ENGINE: Layers = {
  engine: impure({
    purpose: "Accepts records, stores them and delivers them to services",
    folders: [
      "base",
      "base/credentials",
      "base/protobuf",
      "model/expressions",
      "model/pipeline",
      "model/record",
      "cluster/node",
      "cluster/state",
      "cluster/storage",
      "steps",
      "formats",
      "transforms",
      "engine/balance/core",
      "engine/buffer",
      "engine/catalog",
      "engine/copies/core",
      "engine/dispatch/core",
      "engine/history",
    ],
    packages: ["@grpc/grpc-js", "@grpc/grpc-js/build/src/constants.js"],
    subfolders: {
      wire: { purpose: "Codecs of records, batches and messages", folders: [] },
      routing: { purpose: "Stages that a record enters next", folders: ["wire", "taps"] },
      store: { purpose: "Contents of the record store, recovery and repair", folders: ["wire"] },
      progress: { purpose: "Committed offsets and watermarks", folders: ["store"] },
      intake: {
        purpose: "Validation, admission and storage of pushed records",
        folders: ["wire", "routing", "store"],
      },
      "copies/ownership": {
        purpose: "One owner per source partition: claims, forwarding, hand-over",
        folders: ["wire", "routing", "store", "intake"],
      },
      "copies/nodes": {
        purpose: "Starts and health of nodes, the choice of holders, and their messages",
        folders: ["wire", "routing", "store", "intake", "copies/ownership"],
      },
      "copies/records": {
        purpose: "Copies of records: storage, comparison and recovery",
        folders: ["wire", "routing", "store", "intake", "copies/ownership", "copies/nodes"],
      },
      "copies/letters": {
        purpose: "Copies of dead letters: storage, adoption and recovery",
        folders: ["wire", "store", "copies/nodes"],
      },
      copies: {
        purpose: "Drives the core of ownership and copies; repair and upkeep",
        folders: [
          "wire",
          "routing",
          "store",
          "intake",
          "copies/ownership",
          "copies/nodes",
          "copies/records",
          "copies/letters",
        ],
      },
      services: { purpose: "Load balancing and calls of services", folders: ["wire", "routing"] },
      dead_letters: {
        purpose: "Records that failed for good: list, search, replay, discard",
        folders: ["wire", "routing", "store", "search"],
      },
      search: { purpose: "The expression of a search, and its counts", folders: ["store"] },
      taps: { purpose: "Samples of passing records", folders: ["wire", "search"] },
      dispatch: {
        purpose: "Drives the core of each pipeline with the records and services of a node",
        folders: ["wire", "routing", "store", "services", "taps"],
      },
      sources: {
        purpose: "Built-in sources, run by the owner of each partition",
        folders: ["wire", "store", "intake", "progress", "routing", "services"],
      },
      balance: {
        purpose: "Drives the plan of all partitions: reports, assignments and moves",
        folders: ["routing", "copies/ownership", "copies/nodes", "copies/records", "sources"],
      },
      trial: {
        purpose: "Transforms of a pipeline on sample records, without a node",
        folders: ["wire", "routing", "services", "taps", "dispatch", "sources"],
      },
      all_nodes: {
        purpose: "Statistics and dead letters of all nodes",
        folders: [
          "wire",
          "routing",
          "balance",
          "dead_letters",
          "dispatch",
          "copies/ownership",
          "copies/nodes",
          "copies/letters",
          "copies",
          "store",
          "search",
          "taps",
        ],
      },
    },
    shared: ["node_parts.ts", "peer_requests.ts", "record_router.ts"],
  }),
  "engine/buffer": pure({
    purpose: "Queues of record references, credits, backpressure, retries",
    folders: ["base", "model/record"],
  }),
  "engine/dispatch/core": pure({
    purpose: "Order, retries and state of the stages of a pipeline: `step(now, input): Effect[]`",
    folders: ["base", "model/record", "engine/buffer"],
  }),
  "engine/copies/core": pure({
    purpose: "The role of each partition, and what needs a copy: `step(now, input): Effect[]`",
    folders: ["base"],
  }),
  "engine/balance/core": pure({
    purpose: "The node of each partition, and when a partition can leave its node",
    folders: ["base"],
  }),
  "engine/history": impure({
    purpose: "Counts per minute and events of each pipeline, for the last 24 hours",
    folders: ["base", "cluster/node", "cluster/state"],
    packages: ["@std/path", "zod"],
  }),
  "engine/catalog": impure({
    purpose: "The table of all steps; checks of whole pipelines, mirrors",
    folders: [
      "base",
      "base/config",
      "model/expressions",
      "model/pipeline",
      "model/record",
      "steps",
      "databases",
      "transforms",
      "connectors",
    ],
  }),
};
