/**
 * Import rules for lib/. `deno task layers` enforces them; docs/folders.md shows them as a table that
 * `deno task fix` generates from this file.
 */

export type Layer = {
  /** One line for the table in docs/folders.md. */
  readonly purpose: string;
  /**
   * A pure folder has no `await`, timers, clock, randomness, input or output; time and random
   * numbers are arguments.
   */
  readonly pure: boolean;
  /** Folders of lib/ that it may import. */
  readonly folders: readonly string[];
  /** Packages, as named in deno.json; `node:` allows all of Node's built-in modules. */
  readonly packages: readonly string[];
  /** Whether it may import the types generated from proto/. */
  readonly generatedTypes: boolean;
  /** Every sub-folder. Files directly in the folder may import all of them. */
  readonly subfolders: Readonly<Record<string, Subfolder>>;
  /** Files directly in the folder that its sub-folders may import; "all" for all of them. */
  readonly shared: readonly string[] | "all";
};

export type Subfolder = {
  readonly purpose: string;
  /** Sub-folders of the same folder that it may import. */
  readonly folders: readonly string[];
};

type Rules = Pick<Layer, "purpose" | "folders"> & Partial<Layer>;

const DEFAULTS = { pure: false, packages: [], generatedTypes: false, subfolders: {}, shared: [] };

const pure = (rules: Rules): Layer => ({ ...DEFAULTS, ...rules, pure: true });

const impure = (rules: Rules): Layer => ({
  ...DEFAULTS,
  ...rules,
  folders: [...rules.folders, "telemetry"],
  packages: [...rules.packages ?? [], "node:"],
});

const GRPC = ["@grpc/grpc-js", "@grpc/proto-loader", "protobufjs"];

export const LAYERS: Readonly<Record<string, Layer>> = {
  base: pure({
    purpose: "Ids, clock and timer types, error codes, limits",
    folders: [],
    packages: ["node:timers"],
    subfolders: {
      limits: {
        purpose: "Every limit and default, by name; those of settings are in `config/schema.ts`",
        folders: [],
      },
    },
  }),
  config: pure({
    purpose: "Flags, environment and settings file to one validated `Config`",
    folders: ["base"],
    packages: ["@std/cli", "@std/yaml", "fastest-levenshtein", "zod"],
  }),
  raft: pure({
    purpose: "Raft consensus core: `step(now, input): Effect[]`",
    folders: ["base"],
  }),
  pipeline: pure({
    purpose: "Pipeline specifications, their validation, conditions on records",
    folders: ["base", "protobuf"],
    packages: ["@marcbachmann/cel-js", "@marcbachmann/cel-js/evaluator", "re2js", "node:crypto"],
    subfolders: {
      time: { purpose: "Reading and writing times by patterns", folders: [] },
      functions: { purpose: "Table of the functions of expressions", folders: ["time"] },
    },
    shared: "all",
  }),
  state: pure({
    purpose: "Replicated state machine: commands, queries, snapshots",
    folders: ["auth", "base", "pipeline"],
    packages: ["@msgpack/msgpack", "node:util"],
    subfolders: {
      collections: { purpose: "Sorted records and compact strings", folders: [] },
      encoding: { purpose: "Building blocks of all codecs", folders: ["collections"] },
      services: { purpose: "Service registry", folders: ["collections", "encoding"] },
      checkpoints: {
        purpose: "Offsets, watermarks and checkpoints",
        folders: ["collections", "encoding"],
      },
      sources: {
        purpose: "Owners of source partitions, counts of finished records",
        folders: ["collections", "encoding", "checkpoints", "features"],
      },
      groups: {
        purpose: "Consumer groups and their partitions",
        folders: ["collections", "encoding", "services", "checkpoints"],
      },
      pipelines: { purpose: "Pipelines", folders: ["collections", "encoding"] },
      sidecars: {
        purpose: "Sidecars and the assignment of stages",
        folders: ["collections", "encoding"],
      },
      tokens: { purpose: "Tokens of clients", folders: ["collections", "encoding"] },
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
          "tokens",
          "features",
        ],
      },
    },
    shared: ["apply_command.ts", "command.ts", "event.ts", "state.ts", "state_parts.ts"],
  }),
  manifest: pure({
    purpose: "Pipelines as YAML files",
    folders: ["base", "config", "pipeline"],
    packages: ["yaml", "zod"],
  }),
  record: pure({
    purpose: "A record and a batch of them in all their forms, and the result of a step",
    folders: ["base", "pipeline", "protobuf"],
    packages: ["node:buffer", "node:zlib"],
    subfolders: { json: { purpose: "Changes JSON text without touching the rest", folders: [] } },
  }),
  buffer: pure({
    purpose: "Queues of record references, credits, backpressure, retries",
    folders: ["base", "record"],
  }),
  dispatch: pure({
    purpose: "Order, retries and state of the stages of a pipeline: `step(now, input): Effect[]`",
    folders: ["base", "buffer", "record"],
  }),
  copies: pure({
    purpose: "The role of each partition, and what needs a copy: `step(now, input): Effect[]`",
    folders: ["base"],
  }),
  protobuf: pure({
    purpose: "Reads and writes protobuf messages without generated types",
    folders: ["base"],
    packages: ["node:buffer"],
  }),
  telemetry: {
    ...DEFAULTS,
    purpose: "Logger and traces",
    folders: ["base"],
    packages: ["@opentelemetry/api"],
  },
  steps: impure({
    purpose: "Built-in sources, transforms and sinks",
    folders: ["base", "config", "credentials", "pipeline", "protobuf", "record"],
    packages: [...[
      "@aws-sdk/client-s3",
      "@platformatic/kafka",
      "@std/path",
      ...["ajv", "ajv/dist/2019.js", "ajv/dist/2020.js"],
      "minimatch",
      "mysql2",
      "pg",
      ...["protobufjs", "protobufjs/ext/descriptor/index.js"],
      "zod",
    ], ...[
      "hyparquet",
      "seek-bzip",
      "xz-decompress",
      "hyparquet/src/column.js",
      "hyparquet/src/datapage.js",
      "hyparquet/src/plain.js",
      "hyparquet-compressors",
      "hyparquet-writer",
    ]],
    subfolders: {
      sources: {
        purpose: "One file per source",
        folders: [
          "options",
          "formats",
          "files",
          "s3",
          "http",
          "sql",
          "postgres",
          "replication",
          "polling",
          "changes",
          "binlog",
          "mysql",
          "mirror",
          "kafka",
          "registry",
        ],
      },
      http: {
        purpose: "Requests, headers, bodies and pages of HTTP",
        folders: ["options", "formats"],
      },
      transforms: { purpose: "One file per transform", folders: ["options", "formats", "files"] },
      sinks: {
        purpose: "One file per sink",
        folders: [
          "options",
          "formats",
          "files",
          "objects",
          "s3",
          "http",
          "sql",
          "postgres",
          "mysql",
          "sqlite",
          "kafka",
          "registry",
        ],
      },
      options: { purpose: "Validation of options, references to secrets", folders: ["formats"] },
      formats: { purpose: "Formats and compression, whatever the transport", folders: ["schemas"] },
      files: {
        purpose: "Reading files as they grow and rotate, appending to files",
        folders: ["formats"],
      },
      objects: {
        purpose: "Sinks that collect records for whole objects or files",
        folders: ["options", "formats", "files"],
      },
      s3: {
        purpose: "Requests to buckets, and which objects are finished",
        folders: ["options", "formats", "objects"],
      },
      sql: {
        purpose: "Records as rows, columns as they are needed",
        folders: ["options", "kafka", "mirror"],
      },
      postgres: {
        purpose: "Connections, cursors and tables of PostgreSQL",
        folders: ["options", "sql", "polling", "mirror"],
      },
      replication: {
        purpose: "Logical replication from PostgreSQL: slots, snapshots, changes",
        folders: ["sql", "postgres", "changes", "mirror"],
      },
      polling: { purpose: "Reading a table in the order of a cursor", folders: ["options"] },
      changes: {
        purpose: "What the sources of changes share: records, first reads, rereads",
        folders: ["mirror"],
      },
      binlog: {
        purpose: "The binary log of MySQL and MariaDB: events, positions, changes",
        folders: ["sql", "mysql", "changes", "mirror"],
      },
      mysql: {
        purpose: "Connections, tables and values of MySQL and MariaDB",
        folders: ["sql", "polling", "changes", "mirror"],
      },
      sqlite: { purpose: "Files, tables and values of SQLite", folders: ["sql", "mirror"] },
      mirror: { purpose: "Comparing the tables of a source with their copies", folders: [] },
      kafka: { purpose: "Connections to Kafka", folders: ["registry", "schemas"] },
      registry: {
        purpose: "Kafka's schema registry, and the changes of Debezium",
        folders: ["http", "schemas"],
      },
      schemas: { purpose: "Avro, Protobuf and JSON Schema to JSON text and back", folders: [] },
    },
    shared: [
      "csv.ts",
      "define_step.ts",
      "hold.ts",
      "in_slices.ts",
      "job.ts",
      "missing_fields.ts",
      "step.ts",
      "time_limit.ts",
      "write_records.ts",
    ],
  }),
  storage: impure({
    purpose: "Log, snapshots, records and identity on disk",
    folders: ["base", "raft"],
    packages: ["@msgpack/msgpack", "@std/path"],
    subfolders: {
      files: { purpose: "Atomic and checksummed files, batches of KV writes", folders: [] },
      backups: { purpose: "Backups that clients create and download", folders: ["files"] },
      identity: { purpose: "Identity of the node", folders: ["files"] },
      log: { purpose: "Raft log", folders: ["files"] },
      snapshots: { purpose: "Snapshots", folders: ["files", "log"] },
      records: { purpose: "Records that wait for delivery, and dead letters", folders: ["files"] },
    },
  }),
  transport: impure({
    purpose: "Messages between nodes over TCP",
    folders: ["base", "credentials", "raft"],
    packages: ["@msgpack/msgpack", "protobufjs"],
    generatedTypes: true,
    subfolders: {
      frames: { purpose: "Encoding of frames and messages", folders: [] },
      tcp: { purpose: "Connections between real nodes", folders: ["frames"] },
    },
    shared: ["admission.ts", "introduction.ts", "transport.ts"],
  }),
  node: impure({
    purpose: "One cluster member: drives Raft, applies commands, serves reads and watches",
    folders: ["base", "raft", "state", "storage", "transport"],
    packages: ["@msgpack/msgpack"],
    subfolders: {
      consensus: { purpose: "Raft driver, log writes, proposals, linearizable reads", folders: [] },
      formation: { purpose: "First start of a cluster", folders: [] },
      checkpoints: { purpose: "Uploads of large checkpoints", folders: [] },
      groups: { purpose: "Rebalancing of consumer groups", folders: ["consensus"] },
      features: { purpose: "Feature version during upgrades", folders: ["consensus"] },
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
        folders: ["consensus", "leases", "members", "ownership"],
      },
    },
    shared: ["api.ts", "logger.ts", "stats.ts", "tracing.ts"],
  }),
  history: impure({
    purpose: "Counts per minute and events of each pipeline, for the last 24 hours",
    folders: ["base", "node", "state"],
    packages: ["@std/path", "zod"],
  }),
  delivery: impure({
    purpose: "Accepts records, stores them and delivers them to services",
    folders: [
      "base",
      "buffer",
      "copies",
      "credentials",
      "dispatch",
      "history",
      "pipeline",
      "protobuf",
      "record",
      "state",
      "steps",
      "storage",
      "node",
    ],
    packages: ["@grpc/grpc-js"],
    subfolders: {
      wire: { purpose: "Codecs of records, batches and service messages", folders: [] },
      routing: { purpose: "Stages that a record enters next", folders: ["wire", "taps"] },
      store: { purpose: "Contents of the record store, recovery and repair", folders: ["wire"] },
      progress: { purpose: "Committed offsets and watermarks", folders: ["store"] },
      intake: {
        purpose: "Validation, admission and storage of pushed records",
        folders: ["wire", "routing", "store"],
      },
      ownership: {
        purpose: "One owner per source partition: claims, forwarding, hand-over",
        folders: ["wire", "routing", "store", "intake"],
      },
      copies: {
        purpose: "Drives the core of ownership and copies; holders and recovery",
        folders: ["wire", "routing", "store", "intake", "ownership"],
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
        folders: ["wire", "intake", "progress", "routing", "services"],
      },
      trial: {
        purpose: "Transforms of a pipeline on sample records, without a node",
        folders: ["wire", "routing", "services", "taps", "dispatch", "sources"],
      },
      cluster: {
        purpose: "Statistics and dead letters of all nodes",
        folders: [
          "wire",
          "routing",
          "dead_letters",
          "dispatch",
          "ownership",
          "copies",
          "store",
          "search",
          "taps",
        ],
      },
    },
    shared: ["node_parts.ts", "record_router.ts", "unless_aborted.ts"],
  }),
  auth: pure({
    purpose: "Identities, roles and the permission of every method and path",
    folders: ["base"],
    packages: ["node:crypto"],
    generatedTypes: true,
  }),
  audit: impure({
    purpose: "Log of changes and refused calls of a node",
    folders: ["base"],
    packages: ["@std/path"],
  }),
  credentials: impure({
    purpose: "Certificates and the admin token, from files that may change",
    folders: ["auth", "base"],
    packages: ["@grpc/grpc-js"],
  }),
  grpc: impure({
    purpose: "Public gRPC interface: decodes, validates, calls, encodes",
    folders: [
      ...[
        "audit",
        "auth",
        "backup",
        "base",
        "credentials",
        "delivery",
        "node",
        "pipeline",
        "protobuf",
        "state",
        "steps",
        "storage",
      ],
    ],
    packages: [
      ...GRPC,
      "@grpc/reflection",
      "grpc-health-check",
      "protobufjs/ext/descriptor/index.js",
    ],
    generatedTypes: true,
    subfolders: {
      rpc: { purpose: "Method registration, streams, validation, error codes", folders: [] },
      standard: { purpose: "Health and reflection services", folders: ["rpc"] },
      groups: { purpose: "Consumer groups", folders: ["rpc"] },
      services: { purpose: "Service registry, heartbeats and watches", folders: ["rpc", "groups"] },
      checkpoints: { purpose: "Offsets, watermarks and checkpoints", folders: ["rpc"] },
      pipelines: { purpose: "Pipelines", folders: ["rpc"] },
      sidecars: { purpose: "Sidecars and their assignments", folders: ["rpc"] },
      records: { purpose: "Pushed records and dead letters", folders: ["rpc"] },
      cluster: { purpose: "Cluster status and metrics", folders: ["rpc"] },
      access: { purpose: "Tokens and the audit log", folders: ["rpc"] },
      backups: { purpose: "Snapshots of the state", folders: ["rpc"] },
    },
  }),
  operations: impure({
    purpose: "What takes several gRPC calls, for commands and the HTTP API",
    folders: ["base", "grpc", "manifest", "pipeline", "steps"],
    packages: ["@std/yaml"],
    generatedTypes: true,
  }),
  metrics: impure({
    purpose: "Prometheus metrics of a node",
    folders: ["base", "node", "delivery", "storage", "transport"],
    packages: ["prom-client"],
  }),
  http: impure({
    purpose: "HTTP API; `/livez`, `/readyz` and `/metrics`; sessions of browsers",
    folders: ["audit", "auth", "base", "credentials", "delivery", "grpc", "manifest", "operations"],
    packages: ["zod"],
    generatedTypes: true,
    subfolders: {
      api: { purpose: "Routes of the API, their schemas and handlers", folders: [] },
    },
    shared: ["browser_requests.ts", "client_identity.ts"],
  }),
  web: impure({
    purpose: "The web page",
    folders: ["base", "http"],
    packages: [
      "preact",
      "preact/hooks",
      "@preact/signals",
      "@dagrejs/dagre",
      "uplot",
      "diff",
      "yaml",
      "@lezer/highlight",
      ...["autocomplete", "commands", "lang-yaml", "language", "lint", "state", "view"].map((
        name,
      ) => `@codemirror/${name}`),
    ],
    subfolders: { page: { purpose: "What runs in the browser", folders: [] } },
  }),
  pipeline_files: impure({
    purpose: "Applies the manifests of a directory",
    folders: ["base", "manifest", "node", "state", "steps"],
    packages: ["@std/path"],
  }),
  migration: impure({
    purpose: "Opens the data directories of all releases",
    folders: ["base", "delivery", "node", "storage"],
    packages: ["@std/path", "node:buffer", "node:fs"],
  }),
  doctor: impure({
    purpose: "Checks a data directory on a copy",
    folders: ["base", "delivery", "migration", "node", "storage"],
    packages: ["@std/path"],
  }),
  backup: impure({
    purpose: "Format of backups",
    folders: ["base", "state"],
  }),
  restore: impure({
    purpose: "Data directories from backups and from those of stopped nodes",
    folders: ["backup", "base", "delivery", "doctor", "migration", "node", "state", "storage"],
    packages: ["@std/path"],
  }),
  once: impure({
    purpose: "Runs pipelines on a node without ports until their sources end",
    folders: [
      ...["base", "config", "credentials", "delivery", "migration", "node", "pipeline", "state"],
      ...["buffer", "manifest", "metrics", "steps", "storage", "transport"],
    ],
    packages: ["@std/path"],
  }),
  cli: impure({
    purpose: "Subcommands for operators, clients of the public gRPC interface",
    folders: [
      ...[
        "auth",
        "backup",
        "base",
        "config",
        "credentials",
        "delivery",
        "doctor",
        "grpc",
        "manifest",
        "once",
        "operations",
        "pipeline",
        "protobuf",
        "restore",
        "steps",
        "storage",
      ],
    ],
    packages: [
      ...GRPC,
      "@peculiar/x509",
      "@std/path",
      "@std/yaml",
      "diff",
      "string-width",
      "reflect-metadata",
      "zod",
    ],
    generatedTypes: true,
    subfolders: {
      pipelines: { purpose: "Reading manifests, finding and printing pipelines", folders: [] },
      records: { purpose: "Ids and payloads of records as text", folders: [] },
      resources: {
        purpose: "Columns and queries of the resources that `get` lists",
        folders: ["pipelines"],
      },
      dead_letters: {
        purpose: "Reading, correcting and replaying dead letters",
        folders: ["pipelines", "records"],
      },
      jobs: {
        purpose: "Progress and dead letters of `once`",
        folders: ["records", "dead_letters"],
      },
      cases: { purpose: "Test cases with expected results", folders: ["records"] },
      commands: {
        purpose: "One file per subcommand",
        folders: ["cases", "pipelines", "records", "resources", "dead_letters", "jobs"],
      },
    },
    shared: "all",
  }),
};

/** Files that other folders may import, besides each folder's `mod.ts`. */
export const ENTRIES: readonly string[] = [
  // Apart from credentials/mod.ts, so that a health check does not load grpc-js.
  "credentials/channel.ts",
  // Apart from base/mod.ts, so that pure folders cannot reach the real clock.
  "base/system.ts",
  // Apart from base/mod.ts, so that pure folders cannot wait.
  "base/concurrency.ts",
  "base/wait.ts",
  // Apart from delivery/mod.ts, which loads the whole delivery.
  "delivery/trial/mod.ts",
  // Apart from metrics/mod.ts, so that a job does not load prom-client.
  "metrics/memory_guard.ts",
  // The types of a node without its implementation.
  "node/api.ts",
  // The gRPC method definitions without the server, for clients.
  "grpc/rpc/protos.ts",
  "grpc/standard/descriptor_set.ts",
  "grpc/pipelines/requests.ts",
  "grpc/pipelines/pipeline_config.ts",
  "grpc/pipelines/stage_options.ts",
  // Apart from operations/mod.ts, so that most commands do not load the built-in steps.
  "operations/load_pipelines.ts",
  "operations/manifest_schema.ts",
  "operations/format_manifest.ts",
  "operations/verification.ts",
  // What the web page needs of the HTTP API, without the server.
  "http/api/contract.ts",
  "http/api/commands.ts",
  "http/api/request.ts",
  "http/api/verification.ts",
];

/** Files that may read the real clock and the system's randomness. */
export const CLOCK_FILES: readonly string[] = [
  "lib/base/system.ts",
  "lib/web/page/state/clock.ts",
];

/** Files of a pure folder that may use promises. */
export const ASYNC_FILES: readonly string[] = ["lib/base/concurrency.ts", "lib/base/wait.ts"];

/** They compose a node from all parts, so they may import everything. */
export const ROOT_FILES: readonly string[] = [
  "lib/node_access.ts",
  "lib/node_components.ts",
  "lib/serve.ts",
];
