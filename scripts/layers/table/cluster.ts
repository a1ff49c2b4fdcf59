import { impure, type Layers, pure } from "../layer.ts";

export const CLUSTER: Layers = {
  "cluster/raft": pure({
    purpose: "Raft consensus core: `step(now, input): Effect[]`",
    folders: ["base"],
  }),
  "cluster/state": pure({
    purpose: "Replicated state machine: commands, queries, snapshots",
    folders: ["base", "base/auth", "model/job", "model/pipeline"],
    packages: ["@msgpack/msgpack", "node:util"],
    subfolders: {
      collections: { purpose: "Sorted records and compact strings", folders: [] },
      encoding: { purpose: "Building blocks of all codecs", folders: ["collections"] },
      services: { purpose: "Service registry", folders: ["collections", "encoding", "pipelines"] },
      checkpoints: {
        purpose: "Offsets, watermarks and checkpoints",
        folders: ["collections", "encoding", "services"],
      },
      sources: {
        purpose: "Owners of source partitions, counts of finished records",
        folders: ["collections", "encoding", "checkpoints", "features", "pipelines"],
      },
      groups: {
        purpose: "Consumer groups and their partitions",
        folders: ["collections", "encoding", "services", "checkpoints", "features"],
      },
      pipelines: { purpose: "Pipelines", folders: ["collections", "encoding", "features"] },
      sidecars: {
        purpose: "Sidecars and the assignment of stages",
        folders: ["collections", "encoding"],
      },
      jobs: {
        purpose: "Jobs, their runs, dead letters and data directories",
        folders: ["encoding", "checkpoints", "pipelines", "sources"],
      },
      notices: {
        purpose: "Notices of input that has vanished",
        folders: ["encoding", "pipelines"],
      },
      problems: {
        purpose: "Losses until they are dismissed, and alerts until they end",
        folders: ["encoding", "pipelines", "sources"],
      },
      tokens: { purpose: "Tokens of clients", folders: ["collections", "encoding"] },
      retention: {
        purpose: "Removal of unused offsets and expired tokens",
        folders: ["encoding", "sources", "groups", "tokens"],
      },
      features: {
        purpose: "What a cluster of different versions can write",
        folders: ["encoding"],
      },
      snapshot: {
        purpose: "Snapshots of the state and of recent events",
        folders: [
          "encoding",
          "services",
          "checkpoints",
          "sources",
          "groups",
          "pipelines",
          "sidecars",
          "jobs",
          "notices",
          "problems",
          "tokens",
          "retention",
          "features",
        ],
      },
    },
    shared: [
      "apply_command.ts",
      "command.ts",
      "event.ts",
      "state.ts",
      "state_parts.ts",
      "version_rules.ts",
    ],
  }),
  "cluster/storage": impure({
    purpose: "Log, snapshots, records and identity on disk",
    folders: ["base", "base/private_files", "cluster/raft"],
    packages: ["@msgpack/msgpack"],
    subfolders: {
      files: { purpose: "Atomic and checksummed files, batches of KV writes", folders: [] },
      backups: { purpose: "Backups that clients create and download", folders: ["files"] },
      identity: { purpose: "Identity of the node", folders: ["files"] },
      log: { purpose: "Raft log", folders: ["files"] },
      snapshots: { purpose: "Snapshots", folders: ["files", "log"] },
      records: { purpose: "Records that wait for delivery, and dead letters", folders: ["files"] },
    },
  }),
  "cluster/transport": impure({
    purpose: "Messages between nodes over TCP",
    folders: ["base", "base/credentials", "base/owner", "base/ports", "cluster/raft"],
    packages: ["@msgpack/msgpack", "protobufjs"],
    generatedTypes: true,
    subfolders: {
      frames: { purpose: "Encoding of frames and messages", folders: [] },
      tcp: { purpose: "Connections between real nodes", folders: ["frames"] },
    },
    shared: ["admission.ts", "introduction.ts", "transport.ts"],
  }),
  "cluster/node": impure({
    purpose: "One cluster member: drives Raft, applies commands, serves reads and watches",
    folders: ["base", "cluster/raft", "cluster/state", "cluster/storage", "cluster/transport"],
    packages: ["@msgpack/msgpack"],
    subfolders: {
      consensus: { purpose: "Raft driver, log writes, proposals, linearizable reads", folders: [] },
      formation: { purpose: "First start of a cluster", folders: [] },
      checkpoints: { purpose: "Uploads of large checkpoints", folders: [] },
      groups: {
        purpose: "Rebalancing of consumer groups, and its deadlines",
        folders: ["consensus", "leases"],
      },
      features: { purpose: "Feature version during upgrades", folders: ["consensus"] },
      retention: { purpose: "Ages unused state, and corrects its time", folders: ["consensus"] },
      leases: {
        purpose: "Leases, drains, and repeated assignments of services and sidecars",
        folders: ["consensus"],
      },
      ownership: { purpose: "Confirms owners of source partitions", folders: ["consensus"] },
      members: { purpose: "Adds, promotes and removes nodes", folders: ["consensus"] },
      watches: { purpose: "Watches of services and assignments", folders: ["consensus"] },
      snapshots: { purpose: "Taking and transferring snapshots", folders: ["consensus"] },
      forwarding: {
        purpose: "Requests between members, mostly to the leader",
        folders: ["consensus", "features", "leases", "members", "ownership"],
      },
    },
    shared: ["api.ts", "logger.ts", "manager_parts.ts", "stats.ts", "tracing.ts"],
  }),
  "cluster/backup": impure({
    purpose: "Format of backups",
    folders: ["base", "cluster/state"],
  }),
};
