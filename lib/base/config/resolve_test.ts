import assert from "node:assert/strict";
import { formatConfigError, resolveConfig } from "./mod.ts";
import type { Config, Resolution } from "./mod.ts";

type Input = { args?: string[]; env?: Record<string, string>; file?: string };

/** Resolves with node id 1. `file` is the content of the settings file, if it exists. */
function resolve({ args = [], env = {}, file }: Input): Resolution {
  return resolveConfig({ args: ["--node-id", "1", ...args], env, readFile: () => file });
}

function configOf(input: Input): Config {
  const result = resolve(input);
  assert.equal(result.kind, "run", JSON.stringify(result));
  return (result as Extract<Resolution, { kind: "run" }>).config;
}

function errorsOf(result: Resolution): string[] {
  assert.equal(result.kind, "invalid", JSON.stringify(result));
  return (result as Extract<Resolution, { kind: "invalid" }>).errors.map(formatConfigError);
}

Deno.test("only the node id is required", () => {
  assert.deepEqual(configOf({}), {
    node: {
      id: 1,
      listenAddr: { host: "127.0.0.1", port: 50051, hostPort: "127.0.0.1:50051" },
      raftAddr: { host: "127.0.0.1", port: 50052, hostPort: "127.0.0.1:50052" },
      raftAdvertiseAddr: undefined,
      peers: [],
      dataDir: "./data",
      pipelinesDir: "",
    },
    cluster: {
      electionTimeoutMs: 300,
      heartbeatIntervalMs: 100,
      snapshotInterval: 10_000,
      secret: undefined,
      certificateName: undefined,
    },
    buffer: { maxTotalRecords: 100_000, maxPerStage: 10_000, backpressureThreshold: 0.8 },
    jobs: { maxRuns: 4, leaseMs: 15_000 },
    records: {
      ownerTimeoutSecs: 10,
      balance: true,
      preferWorkers: false,
      copies: 2,
      maxDeadLetterBytes: 1_073_741_824,
      maxDeadLettersInARow: 1_000,
    },
    grpc: {
      maxMessageSize: 16_777_216,
      keepaliveIntervalSecs: 30,
      maxConnections: 10_000,
      maxStreamsPerConnection: 1_024,
      maxWatches: 10_000,
      maxUnreadBytes: 67_108_864,
    },
    http: {
      listenAddr: { host: "127.0.0.1", port: 9090, hostPort: "127.0.0.1:9090" },
      isDefaultAddr: true,
      publicHost: "127.0.0.1",
      hostnames: [],
    },
    steps: { paths: [], listen: [] },
    dns: undefined,
    tls: { grpc: undefined, raft: undefined, http: undefined },
    security: {
      adminTokenFile: undefined,
      isInsecure: false,
      settingsFile: "config/router.yaml",
      openAddresses: [],
    },
    sidecars: { heartbeatIntervalSecs: 10 },
    limits: { maxStateBytes: 1_073_741_824, memoryThreshold: 0.85 },
    retention: { filesMs: 604_800_000, groupOffsetsMs: 0, expiredTokensMs: 604_800_000 },
    alerts: {
      url: undefined,
      format: undefined,
      routingKey: "",
      afterMs: 60_000,
      heartbeatUrl: undefined,
    },
    log: { level: "info", format: "text" },
  });
});

Deno.test("the HTTP address can be changed or disabled", () => {
  const of = (address: string) => configOf({ args: ["--http-addr", address, "--insecure"] }).http;
  const rest = { isDefaultAddr: false, hostnames: [] };
  assert.deepEqual(of(""), { listenAddr: undefined, publicHost: undefined, ...rest });
  const listenAddr = { host: "0.0.0.0", port: 9090, hostPort: "0.0.0.0:9090" };
  assert.deepEqual(of("0.0.0.0:9090"), { listenAddr, publicHost: "127.0.0.1", ...rest });
  assert.deepEqual(of("127.0.0.1:9090"), configOf({}).http);
  const file = 'http: {listen_addr: ""}';
  assert.equal(configOf({ file }).http.listenAddr, undefined);
  for (const wrong of ["9090", "localhost", "a:65536"]) {
    const args = ["--node-id=1", "--http-addr", wrong];
    const [error = ""] = errorsOf(resolve({ args }));
    assert.match(error, /^http\.listen_addr = .*: must be empty, or host:port/);
  }
});

Deno.test("PagerDuty needs a routing key, which no error shows", () => {
  const env = { CONVEYOR_ALERTS__URL: "https://events.eu.pagerduty.com/v2/enqueue" };
  const withKey = (key: string) => ({ env: { ...env, CONVEYOR_ALERTS__ROUTING_KEY: key } });
  assert.match(errorsOf(resolve({ env })).join(), /alerts.routing_key.*is required for PagerDuty/);
  assert.match(errorsOf(resolve(withKey("hidden"))).join(), /\(secret\).*32 characters/);
  assert.equal(configOf(withKey("0".repeat(32))).alerts.routingKey, "0".repeat(32));
});

Deno.test("the configuration is deeply frozen", () => {
  const config = configOf({ args: ["--peers", "a:1"] });
  assert.ok(Object.isFrozen(config) && Object.isFrozen(config.node));
  assert.ok(Object.isFrozen(config.node.peers) && Object.isFrozen(config.node.peers[0]));
});

Deno.test("flags override the environment, which overrides the file, which overrides defaults", () => {
  const file = "log: {level: debug, format: json}\ncluster: {snapshot_interval: 5}";
  const env = { CONVEYOR_LOG__LEVEL: "warn", CONVEYOR_LOG__FORMAT: "text" };
  const config = configOf({ args: ["--log-level", "error"], env, file });
  assert.deepEqual(config.log, { level: "error", format: "text" });
  assert.equal(config.cluster.snapshotInterval, 5);
  assert.equal(config.cluster.electionTimeoutMs, 300);
});

Deno.test("overridden values are not validated", () => {
  const config = configOf({ args: ["--log-level=warn"], file: "log: {level: loud}" });
  assert.equal(config.log.level, "warn");
});

Deno.test("the last occurrence of a flag wins", () => {
  assert.equal(configOf({ args: ["-n", "7"] }).node.id, 7);
  assert.equal(configOf({ args: ["-n", "7", "--node-id=8"] }).node.id, 8);
});

Deno.test("the node id can come from a flag, the environment or the file", () => {
  const bare = (input: Input) =>
    resolveConfig({ args: [], env: input.env ?? {}, readFile: () => input.file });
  assert.equal(bare({ env: { CONVEYOR_NODE__ID: "4" } }).kind, "run");
  assert.equal(bare({ file: "node: {id: 4}" }).kind, "run");
  assert.deepEqual(errorsOf(bare({})), [
    "node.id: is required; set --node-id N, CONVEYOR_NODE__ID, or node.id in the settings file",
  ]);
});

Deno.test("settings can be set in the environment", () => {
  const config = configOf({
    args: [],
    env: {
      CONVEYOR_NODE__LISTEN_ADDR: "127.0.0.1:0",
      CONVEYOR_NODE__PEERS: "a:1, b:2",
      CONVEYOR_CLUSTER__HEARTBEAT_INTERVAL_MS: "20",
      CONVEYOR_BUFFER__BACKPRESSURE_THRESHOLD: "0.25",
      CONVEYOR_GRPC__MAX_MESSAGE_SIZE: "4096",
    },
  });
  assert.equal(config.node.listenAddr.port, 0);
  assert.deepEqual(config.node.peers.map((peer) => peer.hostPort), ["a:1", "b:2"]);
  assert.equal(config.cluster.heartbeatIntervalMs, 20);
  assert.equal(config.buffer.backpressureThreshold, 0.25);
  assert.equal(config.grpc.maxMessageSize, 4096);
});

Deno.test("errors of all sources are reported together", () => {
  const errors = errorsOf(resolve({
    args: ["--log-level", "loud", "--frob"],
    env: { CONVEYOR_CLUSTER__ELECTION_TIMEOUT_MS: "fast", CONVEYOR_NODE__IDD: "3" },
    file: "buffer: {max_per_stag: 1}\ngrpc: {max_message_size: '1024'}",
  }));
  assert.deepEqual(errors, [
    "--frob: unknown flag",
    'CONVEYOR_NODE__IDD = "3": unknown environment variable; did you mean CONVEYOR_NODE__ID?',
    "buffer.max_per_stag = 1 (file config/router.yaml): unknown key; did you mean buffer.max_per_stage?",
    'cluster.election_timeout_ms = "fast" (environment CONVEYOR_CLUSTER__ELECTION_TIMEOUT_MS): ' +
    "must be an integer from 10 to 600000",
    'grpc.max_message_size = "1024" (file config/router.yaml): ' +
    "must be an integer from 1024 to 1073741824",
    'log.level = "loud" (flag --log-level): must be one of debug, info, warn, error',
  ]);
});

Deno.test("the heartbeat interval must be less than half of the election timeout", () => {
  const cluster = (election: number, heartbeat: number) =>
    resolve({
      file: `cluster: {election_timeout_ms: ${election}, heartbeat_interval_ms: ${heartbeat}}`,
    });
  assert.equal(cluster(300, 149).kind, "run");
  assert.equal(cluster(301, 150).kind, "run");
  assert.deepEqual(errorsOf(cluster(300, 150)), [
    "cluster.heartbeat_interval_ms = 150 (file config/router.yaml): " +
    "must be less than half of cluster.election_timeout_ms (300)",
  ]);
});

Deno.test("the error of a rule on two keys can refer to a default", () => {
  assert.deepEqual(errorsOf(resolve({ file: "cluster: {election_timeout_ms: 200}" })), [
    "cluster.heartbeat_interval_ms = 100 (default): " +
    "must be less than half of cluster.election_timeout_ms (200)",
  ]);
});

Deno.test("rules are checked if their keys are valid, whatever errors other keys have", () => {
  const errors = errorsOf(resolve({
    file: "cluster: {election_timeout_ms: 100, snapshot_interval: 0}\n" +
      "buffer: {max_total_records: no, max_per_stage: 5}",
  }));
  assert.equal(errors.length, 3, errors.join("\n"));
  assert.ok(errors.some((line) => line.includes("(100)")));
});

Deno.test("the queue of a stage cannot exceed that of the node", () => {
  const buffer = (perStage: number) =>
    resolve({ file: `buffer: {max_total_records: 10, max_per_stage: ${perStage}}` });
  assert.equal(buffer(10).kind, "run");
  assert.equal(errorsOf(buffer(11)).length, 1);
});

Deno.test("the gRPC and Raft addresses must differ unless their port is 0", () => {
  const same = (address: string) =>
    resolve({ args: ["--listen-addr", address, "--raft-addr", address] });
  assert.equal(same("127.0.0.1:0").kind, "run");
  assert.deepEqual(errorsOf(same("127.0.0.1:5")), [
    'node.raft_addr = "127.0.0.1:5" (flag --raft-addr): must differ from node.listen_addr',
  ]);
});

Deno.test("peers: the node's own address is removed", () => {
  const args = ["--raft-addr", "a:1", "--peers", "A:1,b:1,c:1", "--insecure"];
  const config = configOf({ args });
  assert.deepEqual(config.node.peers.map((peer) => peer.hostPort), ["b:1", "c:1"]);
});

Deno.test("a node that listens on 0.0.0.0 needs an advertised address", () => {
  const args = ["--insecure", "--raft-addr", "0.0.0.0:1", "--peers", "a:1,b:1"];
  const { node } = configOf({ args: [...args, "--raft-advertise-addr", "A:1"] });
  assert.deepEqual([node.raftAddr.hostPort, node.raftAdvertiseAddr?.hostPort], [
    "0.0.0.0:1",
    "a:1",
  ]);
  assert.deepEqual(node.peers.map((peer) => peer.hostPort), ["b:1"]);
  assert.deepEqual(errorsOf(resolve({ args })), [
    'node.raft_advertise_addr = "" (default): is required: ' +
    "other nodes cannot connect to the host of node.raft_addr",
  ]);
  assert.equal(resolve({ args: args.slice(0, 3) }).kind, "run");
  for (const address of ["a", "a:0", "0.0.0.0:1", "[::]:1"]) {
    const errors = errorsOf(resolve({ args: ["--raft-advertise-addr", address] }));
    assert.match(errors[0] ?? "", /^node\.raft_advertise_addr .*that other nodes can connect to/);
    assert.equal(errors.length, 1);
  }
});

Deno.test("peers: duplicates and unspecified addresses are invalid", () => {
  const errorsOfPeers = (peers: string) => errorsOf(resolve({ args: ["--peers", peers] }));
  assert.match(errorsOfPeers("a:1,A:1")[0] ?? "", /must not contain duplicates/);
  for (const peers of ["a:0", "0.0.0.0:1", "[::]:1", "a", "a:1,,b:1", "a:1,"]) {
    assert.match(
      errorsOfPeers(peers)[0] ?? "",
      /^node\.peers .*must be a list of at most 30 addresses/,
    );
    assert.equal(errorsOfPeers(peers).length, 1);
  }
});

Deno.test("peers: the length of the list is limited", () => {
  const list = (n: number) => Array.from({ length: n }, (_, i) => `peer-${i}:1`).join(",");
  assert.equal(configOf({ args: ["--peers", list(30)] }).node.peers.length, 30);
  assert.equal(errorsOf(resolve({ args: ["--peers", list(31)] })).length, 1);
});

Deno.test("peers: an empty flag or variable is an empty list", () => {
  for (const args of [["--peers", ""], ["--peers="]]) {
    assert.deepEqual(configOf({ args, file: "node: {peers: [a:1]}" }).node.peers, []);
  }
  assert.deepEqual(configOf({ env: { CONVEYOR_NODE__PEERS: "" } }).node.peers, []);
});

Deno.test("--help and --version have priority over errors", () => {
  for (const args of [["--help"], ["-h", "--frob", "stray"], ["--version", "--help"]]) {
    assert.equal(resolveConfig({ args, env: {}, readFile: () => undefined }).kind, "help");
  }
  for (const args of [["--version"], ["-V", "--node-id", "x"]]) {
    assert.equal(resolveConfig({ args, env: {}, readFile: () => undefined }).kind, "version");
  }
});

Deno.test("a file set by --config must exist; the default file is optional", () => {
  const asked: string[] = [];
  const readFile = (path: string) => {
    asked.push(path);
    return undefined;
  };
  const args = ["--node-id", "1"];
  assert.equal(resolveConfig({ args, env: {}, readFile }).kind, "run");
  assert.deepEqual(errorsOf(resolveConfig({ args: [...args, "-c", "x"], env: {}, readFile })), [
    '--config = "x": not found',
  ]);
  assert.deepEqual(asked, ["config/router.yaml", "x"]);
});

Deno.test("an unreadable file is reported with the other errors", () => {
  const readFile = () => {
    throw new Error("permission denied");
  };
  const result = resolveConfig({ args: ["--frob"], env: { CONVEYOR_NODE__ID: "1" }, readFile });
  assert.deepEqual(errorsOf(result), [
    "--frob: unknown flag",
    '--config = "config/router.yaml": cannot be read: permission denied',
  ]);
});

Deno.test("a worker needs peers and no id, and starts beside a node with the same settings file", () => {
  const readFile = (): string => "node: { id: 1, raft_addr: '127.0.0.1:50052' }";
  const resolve = (...args: string[]) =>
    resolveConfig({ args: ["--worker", ...args], env: {}, readFile });
  const resolution = resolve("--peers", "127.0.0.1:50052");
  assert.ok(resolution.kind === "run");
  const { id, raftAddr, dataDir } = resolution.config.node;
  assert.deepEqual([id, raftAddr.port, dataDir], [undefined, 0, "./worker-data"]);
  assert.match(JSON.stringify(resolve("--node-id", "2")), /leave it out.*set --peers/);
});
