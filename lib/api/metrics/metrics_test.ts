import assert from "node:assert/strict";
import { nodeId } from "../../base/mod.ts";
import type { NodeStats } from "../../cluster/node/mod.ts";
import { RecordBuffer } from "../../engine/buffer/mod.ts";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { getStateSizes, ReplicatedState } from "../../cluster/state/mod.ts";
import { Metrics } from "./metrics.ts";
import type { RecordSource } from "./record_metrics.ts";

const STATS: NodeStats = {
  raft: {
    hasLeader: true,
    isLeader: true,
    term: 7,
    commitIndex: 40,
    appliedIndex: 39,
    lastIndex: 41,
    leaderChanges: 3,
    voters: 3,
    healthyVoters: 2,
    peers: [
      { nodeId: nodeId(2), lagEntries: 1, sinceLastContactMs: 50, roundTripMs: 2 },
      { nodeId: nodeId(3), lagEntries: 9, sinceLastContactMs: 4_000, roundTripMs: undefined },
    ],
  },
  proposals: { submitted: 12, failed: 2, waitingCount: 1, waitingBytes: 300 },
  snapshots: { taken: 1, received: 0, lastIndex: 30, lastBytes: 9_000, lastDurationMs: 20 },
  leases: { active: 5, heartbeats: 100, expired: 2, removed: 1 },
  state: {
    services: [{ type: "sink", health: "healthy", count: 4 }],
    groups: 2,
    rebalancingGroups: 1,
    pipelines: 3,
    enabledPipelines: 1,
    noticeCounts: new Map([["orders", 3]]),
    sidecars: 6,
    bytes: 5_000,
    sizes: { ...getStateSizes(new ReplicatedState()), offsets: 5_000 },
    maxBytes: 9_000,
  },
  serviceWatches: 8,
  assignmentWatches: 9,
};

function records(): RecordSource {
  const settings = { maxTotalRecords: 100, maxPerStage: 10, backpressureThreshold: 0.8 };
  const stage = {
    ...{ stageId: 'a"b', buffered: 4, inFlight: 1, averageLatency: 3, recordsSent: {} },
    ...{ warnings: [], problems: [], isPaused: false, skipped: 0 },
    ...{ processed: 20, errors: 3, deadLettered: 1, dead: 2, oldestBuffered: 1_500, bytes: 99 },
    ...{ lastError: "no", lastErrorAt: 5, blockedBy: "no service", blockedSince: 6 },
  };
  const ledger = { accepted: 30, delivered: 20, filtered: 3, dead: 2, waiting: 5 };
  const replays = { waiting: 0, failed: 0 };
  const pipeline = {
    pipelineId: "orders",
    capacity: 10,
    ledger,
    replays,
    isDeleted: false,
    unacceptedCount: 0,
    repeatedCount: 0,
    onOneDisk: 4,
    stages: [stage],
  };
  return {
    pipelines: () => [pipeline],
    missing: () => new Map([["orders", { heldBy: new Set([nodeId(3)]), lostPartitions: 2 }]]),
    buffer: new RecordBuffer(settings),
    intake: { counts: { accepted: 30, duplicate: 1, rejected: 2 } },
  };
}

async function withMetrics(body: (metrics: Metrics, time: VirtualTime) => Promise<void>) {
  const time = new VirtualTime();
  const build = { version: "1.2.3", commit: "abc" };
  const metrics = new Metrics({ build, clock: time, timers: time });
  try {
    await body(metrics, time);
  } finally {
    metrics.stop();
  }
  assert.equal(time.next, undefined, "a timer is still active");
}

Deno.test("before the node starts, there is no leader, and other Raft metrics have no value", () =>
  withMetrics(async (metrics) => {
    const values = await metrics.values();
    assert.equal(values.get("conveyor_raft_has_leader"), 0);
    assert.equal(values.get("conveyor_raft_term"), undefined);
    assert.match(await metrics.text(), /^# TYPE conveyor_raft_term gauge$/m);
  }));

Deno.test("statistics are exported with names, units and labels", () =>
  withMetrics(async (metrics) => {
    const grpc = { counts: { connections: 3, connectionsRefused: 0, streams: 2 } };
    metrics.attach({ node: { stats: () => STATS }, records: records(), grpc });
    const values = await metrics.values();
    const expected = {
      conveyor_raft_has_leader: 1,
      conveyor_raft_is_leader: 1,
      conveyor_raft_term: 7,
      conveyor_raft_commit_index: 40,
      conveyor_raft_applied_index: 39,
      conveyor_raft_leader_changes_total: 3,
      conveyor_raft_healthy_voters: 2,
      'conveyor_raft_peer_round_trip_seconds{peer="2"}': 0.002,
      'conveyor_raft_peer_last_contact_seconds{peer="3"}': 4,
      'conveyor_raft_peer_lag_entries{peer="3"}': 9,
      conveyor_raft_proposals_failed_total: 2,
      conveyor_snapshot_last_duration_seconds: 0.02,
      'conveyor_leases_expired_total{outcome="lapsed"}': 2,
      'conveyor_services{type="sink",health="healthy"}': 4,
      'conveyor_pipelines{enabled="true"}': 1,
      'conveyor_pipelines{enabled="false"}': 2,
      'conveyor_watchers{kind="assignments"}': 9,
      'conveyor_records_pushed_total{result="accepted"}': 30,
      conveyor_buffer_capacity_records: 100,
      'conveyor_buffer_records{pipeline="orders",stage="a\\"b"}': 4,
      'conveyor_buffer_bytes{pipeline="orders",stage="a\\"b"}': 99,
      'conveyor_stage_retries_total{pipeline="orders",stage="a\\"b"}': 2,
      'conveyor_stage_dead_letters_total{pipeline="orders",stage="a\\"b"}': 1,
      'conveyor_buffer_utilization_ratio{pipeline="orders",stage="a\\"b"}': 0.4,
      'conveyor_buffer_oldest_record_seconds{pipeline="orders",stage="a\\"b"}': 1.5,
      'conveyor_stage_last_error_timestamp_seconds{pipeline="orders",stage="a\\"b"}': 0.005,
      'conveyor_stage_blocked{pipeline="orders",stage="a\\"b"}': 1,
      'conveyor_ledger_records{pipeline="orders",state="accepted"}': 30,
      'conveyor_ledger_records{pipeline="orders",state="waiting"}': 5,
      'conveyor_dead_records{pipeline="orders",stage="a\\"b"}': 2,
      'conveyor_absent_record_nodes{pipeline="orders"}': 1,
      'conveyor_vanished_inputs{pipeline="orders"}': 3,
      'conveyor_lost_partitions{pipeline="orders"}': 2,
      'conveyor_records_on_one_disk{pipeline="orders"}': 4,
      conveyor_grpc_streams: 2,
    };
    for (const [name, value] of Object.entries(expected)) {
      assert.equal(values.get(name), value, name);
    }
    assert.ok(!values.has('conveyor_raft_peer_round_trip_seconds{peer="3"}'));
    const text = await metrics.text();
    for (const [name, value] of Object.entries(expected)) {
      assert.ok(text.includes(`\n${name} ${value}\n`), name);
    }
  }));

Deno.test("calls are counted by method and code, and unary calls are timed", () =>
  withMetrics(async (metrics) => {
    const report = { method: "p.S/Get", code: "OK", seconds: 0.003, isStreaming: false };
    metrics.grpc.onCall(report);
    metrics.grpc.onCall({ ...report, code: "NOT_FOUND" });
    metrics.grpc.onCall(report);
    metrics.grpc.onCall({ method: "p.S/Watch", code: "OK", seconds: 9, isStreaming: true });
    metrics.grpc.onWatchLimitReached();
    const values = await metrics.values();
    assert.equal(values.get('conveyor_grpc_requests_total{method="p.S/Get",code="OK"}'), 2);
    assert.equal(values.get('conveyor_grpc_requests_total{method="p.S/Get",code="NOT_FOUND"}'), 1);
    assert.equal(values.get('conveyor_grpc_requests_total{method="p.S/Watch",code="OK"}'), 1);
    const count = (method: string) =>
      values.get(`conveyor_grpc_request_duration_seconds_count{method="${method}"}`);
    assert.deepEqual([count("p.S/Get"), count("p.S/Watch")], [3, undefined]);
    assert.equal(values.get("conveyor_slow_watchers_ended_total"), 1);
  }));

Deno.test("peer connections are counted and log writes are timed", () =>
  withMetrics(async (metrics) => {
    metrics.peers.onRejected("garbage");
    metrics.peers.onRejected("garbage");
    metrics.peers.onDropped(nodeId(2), 5);
    metrics.peers.onConnected(nodeId(2), true);
    metrics.peers.onConnected(nodeId(3), false);
    metrics.onCommit(0.004);
    const values = await metrics.values();
    const refused = 'conveyor_transport_connections_refused_total{reason="garbage"}';
    assert.equal(values.get(refused), 2);
    assert.equal(values.get('conveyor_transport_messages_dropped_total{peer="2"}'), 5);
    assert.equal(values.get('conveyor_transport_connected{peer="2"}'), 1);
    assert.equal(values.get('conveyor_transport_connected{peer="3"}'), 0);
    const bucket = (le: string) =>
      values.get(`conveyor_storage_commit_duration_seconds_bucket{le="${le}"}`);
    assert.deepEqual([bucket("0.0025"), bucket("0.005"), bucket("+Inf")], [0, 1, 1]);
  }));

Deno.test("a removed peer has no series", () =>
  withMetrics(async (metrics) => {
    metrics.peers.onDropped(nodeId(2), 5);
    metrics.peers.onConnected(nodeId(2), false);
    metrics.peers.onRemoved(nodeId(2));
    const names = [...(await metrics.values()).keys()];
    assert.deepEqual(
      names.filter((name) => name.includes('peer="2"') && name.includes("transport")),
      [],
    );
  }));

Deno.test("build, process and event loop metrics are exported", () =>
  withMetrics(async (metrics, time) => {
    await time.advance(2_000);
    const values = await metrics.values();
    const build = `version="1.2.3",commit="abc",deno="${Deno.version.deno}"`;
    assert.equal(values.get(`conveyor_build_info{${build}}`), 1);
    for (const name of ["process_cpu_seconds_total", "process_resident_memory_bytes"]) {
      assert.ok(values.get(name)! > 0, name);
    }
    assert.ok(values.get("conveyor_memory_limit_bytes")! > values.get("conveyor_heap_used_bytes")!);
    assert.equal(values.get("conveyor_event_loop_lag_seconds_count"), 4);
  }));

Deno.test("two Metrics instances are independent", () =>
  withMetrics((one) =>
    withMetrics(async (other) => {
      one.onCommit(1);
      const name = "conveyor_storage_commit_duration_seconds_count";
      assert.equal((await one.values()).get(name), 1);
      assert.equal((await other.values()).get(name), 0);
    })
  ));
