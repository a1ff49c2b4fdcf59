/**
 * Pins the formats of log entries, outcomes and snapshots. If a test fails, this version cannot read
 * existing data directories: fix the code, not the expected bytes.
 */
import assert from "node:assert/strict";
import { concatBytes, nodeId } from "../../base/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import type { Command, CommandType, Outcome } from "./command.ts";
import type { ServiceEvent } from "./event.ts";
import { FULL_PIPELINE, FULL_SPEC, Replica, spec } from "./fixtures_test.ts";
import { JOB_HISTORY, JOB_SAMPLES } from "./jobs/fixtures_test.ts";
import { encodeSnapshot } from "./snapshot/encoder.ts";
import type { ServiceHealth } from "./services/service.ts";
import type { ReplicatedState } from "./state.ts";
import { decodeCommand, encodeCommand } from "./command_codec.ts";
import { decodeOutcome, encodeOutcome } from "./outcome_codec.ts";

const PROBLEM = {
  code: "c",
  effect: "loss",
  pipelineId: "p",
  stageId: "s",
  nodeId: nodeId(2),
  key: "k",
  since: 1,
  lastAt: 2,
  text: "t",
  detail: undefined,
  failureKind: undefined,
  remedy: "r",
} as const;

const TIMESTAMP = { seconds: -5n, nanos: 7 };
const SERVICE = { serviceId: "s", registrationId: "r" };
const SIDECAR = { sidecarId: "c", registrationId: "r" };
const PARTITIONS = [
  { sourceId: "s", partition: 3, epoch: 9 },
  { sourceId: "s", partition: 300, epoch: 0 },
  { sourceId: "t", partition: 0, epoch: 8 },
];
const HEALTH: ServiceHealth = {
  status: "degraded",
  message: "m",
  components: new Map([["k", { name: "n", status: "unhealthy", message: "x" }]]),
};
const SPEC = {
  ...FULL_PIPELINE,
  stages: FULL_PIPELINE.stages.slice(0, 1),
  description: "",
};

const COMMANDS: { readonly [Type in CommandType]: Extract<Command, { readonly type: Type }> } = {
  register: { type: "register", service: FULL_SPEC },
  deregister: { type: "deregister", ...SERVICE },
  report_health: { type: "report_health", ...SERVICE, health: HEALTH },
  expire_lease: { type: "expire_lease", ...SERVICE },
  renew_lease: { type: "renew_lease", ...SERVICE },
  remove_expired_service: { type: "remove_expired_service", ...SERVICE },
  commit_offset: {
    type: "commit_offset",
    sourceId: "s",
    partition: 3,
    offset: 2n ** 64n - 1n,
    timestamp: TIMESTAMP,
    reset: false,
    knownResetRevision: 9,
  },
  commit_group_offset: {
    type: "commit_group_offset",
    groupId: "g",
    sourceId: "s",
    partition: 3,
    offset: 8n,
    timestamp: undefined,
    reset: true,
    serviceId: "m",
    generation: 4n,
  },
  report_watermark: {
    type: "report_watermark",
    sourceId: "s",
    partition: 3,
    position: 8n,
    timestamp: TIMESTAMP,
  },
  stage_checkpoint: {
    type: "stage_checkpoint",
    uploadId: "u",
    bytes: 300,
    part: 1,
    data: Uint8Array.of(1, 2),
  },
  save_checkpoint: {
    type: "save_checkpoint",
    serviceId: "s",
    checkpointId: "c",
    sourceOffsets: new Map([["o", new Map([[1, 2n]])]]),
    content: { kind: "staged", uploadId: "u", parts: 2 },
  },
  restore_state: { type: "restore_state", uploadId: "u", parts: 2 },
  drop_upload: { type: "drop_upload", uploadId: "u" },
  drain_service: { type: "drain_service", ...SERVICE, reason: "y", timeout: 1_500.5 },
  end_drain: { type: "end_drain", ...SERVICE },
  join_group: {
    type: "join_group",
    groupId: "g",
    serviceId: "s",
    stageId: "t",
    partitionCount: 4,
    preferences: [3, 1],
  },
  leave_group: {
    type: "leave_group",
    groupId: "g",
    serviceId: "s",
    graceful: true,
    generation: 6,
  },
  acknowledge_revokes: { type: "acknowledge_revokes", groupId: "g", ...SERVICE, generation: 6 },
  evict_member: { type: "evict_member", groupId: "g", ...SERVICE, generation: 6 },
  rebalance_group: { type: "rebalance_group", groupId: "g" },
  create_pipeline: { type: "create_pipeline", spec: SPEC },
  update_pipeline: {
    type: "update_pipeline",
    spec: { ...SPEC, stages: [], edges: [], deadLetter: undefined },
    expectedVersion: 2n,
  },
  delete_pipeline: {
    type: "delete_pipeline",
    pipelineId: "p",
    force: true,
    expectedVersion: 2n,
  },
  set_pipeline_enabled: { type: "set_pipeline_enabled", pipelineId: "p", enabled: true },
  register_sidecar: {
    type: "register_sidecar",
    sidecar: {
      sidecarId: "c",
      podName: "p",
      namespace: "n",
      endpoint: "h:1",
      localServices: [{ serviceName: "a", serviceType: "sink", endpoint: "l:2" }],
      heartbeatInterval: 1_000,
    },
  },
  deregister_sidecar: { type: "deregister_sidecar", sidecarId: "c", drain: true },
  report_sidecar: {
    type: "report_sidecar",
    ...SIDECAR,
    unhealthyServices: new Set(["a"]),
    appliedVersions: new Map([["p", 5]]),
    rejections: new Map([["q", "no"]]),
    sentRevocations: new Set(["o"]),
  },
  expire_sidecar_lease: { type: "expire_sidecar_lease", ...SIDECAR },
  renew_sidecar_lease: { type: "renew_sidecar_lease", ...SIDECAR },
  remove_sidecar: { type: "remove_sidecar", ...SIDECAR },
  claim_partitions: { type: "claim_partitions", nodeId: nodeId(2), partitions: PARTITIONS },
  commit_partition_offsets: {
    type: "commit_partition_offsets",
    nodeId: nodeId(2),
    offsets: PARTITIONS.map((one) => ({ ...one, offset: 2n ** 64n - 1n })),
  },
  settle_partitions: { type: "settle_partitions", nodeId: nodeId(2), partitions: PARTITIONS },
  release_partitions: { type: "release_partitions", nodeId: nodeId(2), partitions: PARTITIONS },
  reset_partition_offset: {
    type: "reset_partition_offset",
    nodeId: nodeId(2),
    sourceId: "s",
    partition: 3,
    epoch: 9,
    offset: 8n,
  },
  forget_node: { type: "forget_node", nodeId: nodeId(2) },
  set_copies: {
    type: "set_copies",
    nodeId: nodeId(2),
    change: "mark",
    removalCount: 1,
    partitions: [{ sourceId: "s", partition: 3, epoch: 4 }],
  },
  age_state: { type: "age_state", elapsedMs: 1, groupOffsetsMs: 2, expiredTokensMs: 3 },
  delete_group_offsets: { type: "delete_group_offsets", groupId: "g", sourceId: undefined },
  retire_partitions: {
    type: "retire_partitions",
    nodeId: nodeId(2),
    change: "forget",
    partitions: [{ sourceId: "s", partition: 3, epoch: 4, offset: 8n }],
  },
  enroll_worker: { type: "enroll_worker", incarnation: "a", members: [nodeId(2)] },
  confirm_worker: { type: "confirm_worker", nodeId: nodeId(2), uncopiedSince: 7 },
  stamp_disk: { type: "stamp_disk", nodeId: nodeId(2), stamp: 7 },
  report_presence: {
    type: "report_presence",
    nodeId: nodeId(2),
    event: "leave",
    knownRevision: 7,
    members: [nodeId(1), nodeId(2)],
  },
  clear_lost: {
    type: "clear_lost",
    losses: [{ sourceId: "s", partition: 3, nodeId: nodeId(2) }],
  },
  delete_offsets: { type: "delete_offsets", sourceId: "s", partition: undefined },
  delete_checkpoint: { type: "delete_checkpoint", serviceId: "s" },
  pause_pipeline: { type: "pause_pipeline", pipelineId: "p", stageId: "s", reason: "r" },
  resume_pipeline: { type: "resume_pipeline", pipelineId: "p", stageId: "" },
  count_repeats: { type: "count_repeats", pipelineId: "p", createdRevision: 1, count: 2 },
  keep_losses: { type: "keep_losses", pipelineId: "p", problems: [PROBLEM] },
  dismiss_losses: { type: "dismiss_losses", pipelineId: "p" },
  update_alerts: {
    type: "update_alerts",
    alerts: [{ id: "a", problem: PROBLEM, isSent: true }],
    endedIds: ["b"],
  },
  add_notice: { type: "add_notice", pipelineId: "p", stageId: "s", key: "k", message: "m" },
  dismiss_notices: { type: "dismiss_notices", pipelineId: "p", upTo: 2 },
  create_token: {
    type: "create_token",
    name: "ci",
    role: "operator",
    only: ["orders*"],
    hash: "h",
    expiresAfter: 1_000,
  },
  revoke_token: { type: "revoke_token", name: "ci" },
  raise_feature_version: { type: "raise_feature_version", version: 1 },
  ...JOB_SAMPLES,
};

/** The encoded records, without version and time. */
const COMMAND_BYTES: Readonly<Record<CommandType, string>> = {
  register:
    "92009faa656e7269636865722d3102a8656e726963686572a5312e322e3392a56261746368a673747265616da66f7264657273ae656e7269636865722e6c6f63616ccdffffc394a47a6f6e65a162a3656e76a470726f6491ad6f726465722e63726561746564ceffffffff07cd05dca9736964656361722d39",
  deregister: "9301a173a172",
  report_health: "9402a173a1729301a16d94a16ba16e02a178",
  expire_lease: "9303a173a172",
  renew_lease: "9304a173a172",
  remove_expired_service: "9305a173a172",
  commit_offset: "9706a17303cfffffffffffffffff92cffffffffffffffffb07c209",
  commit_group_offset: "9907a167a17303cf0000000000000008c0c3a16dcf0000000000000004",
  report_watermark: "9508a17303cf000000000000000892cffffffffffffffffb07",
  stage_checkpoint: "9509a175cd012c01c4020102",
  save_checkpoint: "970aa173a16392a16f9201cf0000000000000002c0a17502",
  restore_state: "9327a17502",
  drop_upload: "920ba175",
  drain_service: "950ca173a172a179cb4097720000000000",
  end_drain: "930da173a172",
  join_group: "960ea167a173a17404920301",
  leave_group: "950fa167a173c306",
  acknowledge_revokes: "9510a167a173a17206",
  evict_member: "9553a167a173a17206",
  rebalance_group: "9211a167",
  create_pipeline:
    "921298a66f7264657273a64f7264657273a09198a2696ea2496e0094a473686f70a16792a47a6f6e65a162039194a37669709204939201ad6f726465722e6372656174656492069302a474696572a25e62920591910091a36f7574ceffffffff0492a5746f706963a66f7264657273c09193a2696ea36f75749203b57265636f72642e706172746974696f6e203d3d2033c392a56f776e6572a46461746195a4646561640364cd753093aa646561642e6c6f63616c01c2",
  update_pipeline:
    "931398a66f7264657273a64f7264657273a09090c392a56f776e6572a464617461c0cf0000000000000002",
  delete_pipeline: "9414a170c3cf0000000000000002",
  set_pipeline_enabled: "9315a170c3",
  register_sidecar: "921696a163a170a16ea3683a3193a16102a36c3a32cd03e8",
  deregister_sidecar: "9317a163c3",
  report_sidecar: "921896a163a17291a16192a1700592a171a26e6f91a16f",
  expire_sidecar_lease: "9319a163a172",
  renew_sidecar_lease: "931aa163a172",
  remove_sidecar: "931ba163a172",
  claim_partitions: "931c0294a173940309cd012c00a174920008",
  commit_partition_offsets:
    "931d0294a173960309cfffffffffffffffffcd012c00cfffffffffffffffffa174930008cfffffffffffffffff",
  settle_partitions: "931e0294a173940309cd012c00a174920008",
  release_partitions: "931f0294a173940309cd012c00a174920008",
  reset_partition_offset: "962002a1730309cf0000000000000008",
  forget_node: "922102",
  set_copies: "95280292a1739203040101",
  age_state: "9450010203",
  delete_group_offsets: "9351a167c0",
  retire_partitions: "9452020292a173930304cf0000000000000008",
  enroll_worker: "932da1619102",
  confirm_worker: "932e0207",
  stamp_disk: "932c0207",
  report_presence: "9529020307920102",
  clear_lost: "922292a173920302",
  delete_offsets: "9323a173c0",
  delete_checkpoint: "9224a173",
  pause_pipeline: "9425a170a173a172",
  resume_pipeline: "9326a170a0",
  count_repeats: "9432a1700102",
  keep_losses: "935aa170919ca16300a170a17302a16b0102a174c0c0a172",
  dismiss_losses: "925ba170",
  update_alerts: "935c9193a1619ca16300a170a17302a16b0102a174c0c0a172c391a162",
  add_notice: "952aa170a173a16ba16d",
  dismiss_notices: "932ba17002",
  create_token: "963ca263690191a76f72646572732aa168cd03e8",
  revoke_token: "923da26369",
  raise_feature_version: "924601",
  put_job:
    "9364939198a16aa64f7264657273a09090c392a56f776e6572a464617461c09892a163a17a900102030405c094c3c3c2c302",
  delete_job: "9365a16ac0",
  pause_job: "9366a16ac3",
  dismiss_job_loss: "9367a16a03",
  start_backfill: "9368a16a920102",
  cancel_run: "9369a16a03",
  open_run: "996aa16a010000cd138892030493050607c3",
  start_attempt: "986ba16aa1610102000405",
  renew_attempt: "966ca16aa16101cb3fe0000000000000a16c",
  end_attempt: "996da16aa16102c39901c00203049195a174a36e65770506a163a165a163a16c92a17501c29107",
  expire_attempt: "946ea16aa16101",
  add_job_letters: "956fa16aa1610091a16c",
  change_job_letters: "9470a16a9102919201a16d",
};

const GLOBAL = { partition: 1, position: 2n, timestamp: TIMESTAMP };
const OUTCOMES: readonly (readonly [Outcome, string])[] = [
  [{ ok: false, code: "aborted", message: "m" }, "940100a761626f72746564a16d"],
  [
    { ok: true, result: { registrationId: "r", leaseId: "l", leaseTtl: 3_000 } },
    "950101a172a16ccd0bb8",
  ],
  [{ ok: true, result: { changed: true } }, "930102c3"],
  [{ ok: true, result: { generation: 6, partitions: [1, 300] } }, "940103069201cd012c"],
  [{ ok: true, result: { pipelineVersion: 2 } }, "93010402"],
  [{ ok: true, result: { sidecarRegistrationId: "r", leaseTtl: 3_000 } }, "940105a172cd0bb8"],
  [
    { ok: true, result: { accepted: true, global: GLOBAL } },
    "960106c301cf000000000000000292cffffffffffffffffb07",
  ],
  [{ ok: true, result: { applied: [true, false] } }, "93010992c3c2"],
  [{ ok: true, result: { deletedPartitions: 300 } }, "93010acd012c"],
  [{ ok: true, result: { checkpointId: "c", createdAt: 9.5 } }, "940108a163cb4023000000000000"],
];

/** Claims partition 3 of sources, each with its current epoch. */
function claim(id: number, ...sources: readonly (readonly [string, number])[]): Command {
  const partitions = sources.map(([sourceId, epoch]) => ({ sourceId, partition: 3, epoch }));
  return { type: "claim_partitions", nodeId: nodeId(id), partitions };
}

/** A state whose snapshot has records of every kind. */
function sampleState(): { state: ReplicatedState; events: ServiceEvent[] } {
  const replica = new Replica();
  for (const id of ["a", "b", "c"]) replica.register(id);
  const a = { serviceId: "a", registrationId: "reg-1" };
  const uploads = ["u", "v"].map((uploadId) => ({ ...COMMANDS.stage_checkpoint, uploadId }));
  const sidecar = { ...COMMANDS.register_sidecar.sidecar, sidecarId: "d" };
  const shop = { serviceName: "shop", serviceType: "source", endpoint: "l:2" } as const;
  const report = { ...COMMANDS.report_sidecar, sidecarId: "d", registrationId: "reg-22" };
  const commands: Command[] = [
    { type: "register", service: FULL_SPEC },
    { ...COMMANDS.report_health, ...a },
    { ...COMMANDS.expire_lease, ...a },
    { ...COMMANDS.drain_service, serviceId: "b", registrationId: "" },
    { type: "register", service: spec("b", { groupId: "g" }) },
    { ...COMMANDS.join_group, serviceId: "a" },
    { ...COMMANDS.join_group, serviceId: "b", preferences: [] },
    { ...COMMANDS.rebalance_group },
    { ...COMMANDS.leave_group, serviceId: "a", generation: 0 },
    COMMANDS.commit_offset,
    { ...COMMANDS.commit_offset, offset: 3n, reset: true },
    { ...COMMANDS.commit_group_offset, serviceId: "", generation: 0n },
    COMMANDS.report_watermark,
    ...uploads.map((upload) => ({ ...upload, part: 0 })),
    { ...COMMANDS.save_checkpoint, content: { kind: "staged", uploadId: "u", parts: 1 } },
    { type: "create_pipeline", spec: FULL_PIPELINE },
    { type: "register_sidecar", sidecar: { ...sidecar, sidecarId: "c", localServices: [shop] } },
    {
      type: "register_sidecar",
      sidecar: { ...sidecar, localServices: [...sidecar.localServices, shop] },
    },
    { ...report, appliedVersions: new Map(), rejections: new Map([["orders", "no"]]) },
    { type: "deregister", serviceId: "c", registrationId: "" },
    { type: "pause_pipeline", pipelineId: "orders", stageId: "out", reason: "r" },
    claim(2, ["v", 0], ["t", 0]),
    claim(1, ["t", 26]),
    claim(3, ["u", 0]),
    { type: "forget_node", nodeId: nodeId(3) },
  ];
  const events = commands.flatMap((command) => {
    const { outcome, event } = replica.apply(command);
    assert.ok(outcome.ok, `${command.type} was refused`);
    assert.ok(!("applied" in outcome.result) || outcome.result.applied.every(Boolean));
    return event ?? [];
  });
  return { state: replica.state, events };
}

function hexOf(bytes: Uint8Array): string {
  return bytes.toHex();
}

Deno.test("the encoding of every command type is stable", () => {
  for (const [type, command] of Object.entries(COMMANDS)) {
    const bytes = encodeCommand({ at: 1.5, command });
    assert.equal(hexOf(bytes.subarray(0, 9)), "013ff8000000000000", type);
    assert.equal(hexOf(bytes.subarray(9)), COMMAND_BYTES[command.type], type);
    assert.deepEqual(decodeCommand(bytes), { at: 1.5, command });
  }
});

Deno.test("pipeline options that were added later are stored only if they are set", () => {
  const [stage] = SPEC.stages;
  assert.ok(stage !== undefined && SPEC.deadLetter !== undefined);
  const options = {
    builtin: "filter",
    ordering: "none",
    batch: { maxRecords: 500, maxWaitMs: 9 },
    maxRecordsPerSecond: 7,
  } as const;
  const spec: PipelineSpec = {
    ...SPEC,
    stages: [{ ...stage, ...options }],
    deadLetter: { ...SPEC.deadLetter, keep: true },
    maxBufferedRecords: 8,
    whenFull: "dead_letter",
    nodeId: 5,
  };
  const bytes = encodeCommand({ at: 1.5, command: { type: "create_pipeline", spec } });
  assert.equal(
    hexOf(bytes.subarray(9)),
    "92129ba66f7264657273a64f7264657273a0919da2696ea2496e0094a473686f70a16792a47a6f6e65a162039194a37669709204939201ad6f726465722e6372656174656492069302a474696572a25e62920591910091a36f7574ceffffffff0492a5746f706963a66f7264657273c0a666696c74657201cd01f409079193a2696ea36f75749203b57265636f72642e706172746974696f6e203d3d2033c392a56f776e6572a46461746196a4646561640364cd753093aa646561642e6c6f63616c01c2c3080105",
  );
  assert.deepEqual(decodeCommand(bytes).command, { type: "create_pipeline", spec });
});

Deno.test("the encoding of the removal of a node that never started is stable", () => {
  const members = [nodeId(1)];
  const command: Command = { type: "forget_node", nodeId: nodeId(2), members, isUnstarted: true };
  const bytes = encodeCommand({ at: 1.5, command });
  assert.equal(hexOf(bytes.subarray(9)), "9421029101c3");
  assert.deepEqual(decodeCommand(bytes).command, command);
  const replica = new Replica();
  replica.apply(command);
  const snapshot = concatBytes([...encodeSnapshot(replica.state.freeze(), 1_000)]);
  assert.match(hexOf(snapshot), /00000003921802/);
});

Deno.test("the snapshot of a job is stable", () => {
  const replica = new Replica();
  for (const command of JOB_HISTORY) assert.ok(replica.apply(command).outcome.ok, command.type);
  const snapshot = concatBytes([...encodeSnapshot(replica.state.freeze(), 1_000)]);
  assert.equal(
    hexOf(snapshot),
    "0100000006930008cd03e800000009954701a16d92030408000000069248c4020102000000c1dc001546939198a16aa64f7264657273a09090c392a56f776e6572a464617461c09892a163a17a900102030405c094c3c3c2c301cd03e801c2cd1388cd1388040192010202c092dc00110100070592030493050607c302cd03e8c0cd03e8c00000c0c29900c000000090a0a0a0dc0011020004cd1388920304c0c302cd03e8cd03e8cd03e8040100c0c29901c00203049195a174a36e65770506a163a165a163a16c95020406cd03e8a163c095020406cd03e8a16391930304c2900194c0a0c20400000003920303",
  );
});

Deno.test("the encoding of every kind of outcome is stable", () => {
  for (const [outcome, hex] of OUTCOMES) {
    assert.equal(hexOf(encodeOutcome(outcome)), hex);
    assert.deepEqual(decodeOutcome(Uint8Array.fromHex(hex)), outcome);
  }
});

Deno.test("the encoding of snapshots is stable", async () => {
  const { state, events } = sampleState();
  const chunks = [...encodeSnapshot(state.freeze(), 1_000, { afterRevision: 3, events })];
  const digest = await crypto.subtle.digest("SHA-256", concatBytes(chunks).slice());
  assert.equal(
    hexOf(new Uint8Array(digest)),
    "eeeb35747a6878491ae949982c88eb3d3f83a1f51f52d479b02af8d1d3af6c9f",
  );
});
