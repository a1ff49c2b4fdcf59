/** Generators of unusual but valid input for property tests. */
import * as fc from "fast-check";
import type { Condition, PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import { EFFECTS, nodeId, type Problem, type Timestamp } from "../../base/mod.ts";
import type { CheckpointContent, OffsetsBySource } from "./checkpoints/commands.ts";
import type { Command, Outcome } from "./command.ts";
import type {
  ComponentHealth,
  HealthStatus,
  ServiceHealth,
  ServiceSpec,
} from "./services/service.ts";
import type { SidecarSpec } from "./sidecars/sidecar.ts";
import type { PartitionEpoch } from "./sources/commands.ts";
import { ReplicatedState } from "./state.ts";

/** Limits the time for shrinking a failure to 15 seconds. */
export function assertProperty<T>(property: fc.Property<T>, numRuns = 100): Promise<void> {
  return fc.assert(property, { numRuns, plugins: [fc.interruptAfterTimeLimit(15_000)] });
}

const STATUSES: readonly HealthStatus[] = ["healthy", "degraded", "unhealthy"];
const SPECIAL_STRINGS = [
  "",
  "__proto__",
  "constructor",
  "\u0000",
  "\ufeff",
  "\ufeff" + "x".repeat(300),
  "\ufeff\ufeff" + "\u00e4".repeat(150),
  "\ufffd",
  "\ud83d\ude00".repeat(60),
  "a\nb",
  "x".repeat(70_000),
];

/** Any well-formed string, often one that has broken codecs before. */
export const string: fc.Arbitrary<string> = fc.oneof(
  { weight: 5, arbitrary: fc.string({ unit: "binary" }) },
  { weight: 2, arbitrary: fc.string({ unit: "grapheme", maxLength: 300, size: "max" }) },
  { weight: 1, arbitrary: fc.constantFrom(...SPECIAL_STRINGS) },
);

const strings = fc.array(string, { maxLength: 5 });
const uint32 = fc.oneof(fc.nat(), fc.constantFrom(0, 127, 128, 65_536, 2 ** 32 - 1));
const uint64 = fc.bigInt({ min: 0n, max: 2n ** 64n - 1n });
const millis = fc.oneof(fc.maxSafeNat(), fc.double({ min: 0, max: 1e15, noNaN: true }))
  .map((value) => value === 0 ? 0 : value);

/** By default, some objects of `fc.record` have no prototype. */
function plain<T>(model: { [K in keyof T]: fc.Arbitrary<T[K]> }): fc.Arbitrary<T> {
  return fc.record(model, { noNullPrototype: true });
}

function map<V>(value: fc.Arbitrary<V>): fc.Arbitrary<ReadonlyMap<string, V>> {
  return fc.array(fc.tuple(string, value), { maxLength: 5 }).map((pairs) => new Map(pairs));
}

const component: fc.Arbitrary<ComponentHealth> = plain({
  name: string,
  status: fc.constantFrom(...STATUSES),
  message: string,
});

const health: fc.Arbitrary<ServiceHealth> = plain({
  status: fc.constantFrom(...STATUSES),
  message: string,
  components: map(component),
});

const timestamp: fc.Arbitrary<Timestamp | undefined> = fc.option(
  plain({ seconds: fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }), nanos: uint32 }),
  { nil: undefined },
);

function spec(serviceId: fc.Arbitrary<string>): fc.Arbitrary<ServiceSpec> {
  return plain({
    serviceId,
    serviceType: fc.constantFrom("source", "transform", "sink", "lookup"),
    name: fc.oneof(fc.constantFrom("a", "b"), string),
    version: string,
    capabilities: strings,
    groupId: string,
    endpoint: plain({ host: string, port: uint32, useTls: fc.boolean() }),
    labels: fc.oneof(map(string), map(fc.constantFrom("x", "y"))),
    recordTypes: strings,
    maxConcurrentRequests: uint32,
    weight: uint32,
    heartbeatInterval: millis,
    sidecarId: string,
  });
}

export const serviceSpec = spec(string);

export const serviceStatus = plain({
  health,
  leaseExpired: fc.boolean(),
  drain: fc.option(plain({ reason: string, timeout: millis }), { nil: undefined }),
  resumed: fc.boolean(),
  ownedPartitions: fc.array(
    plain({ groupId: string, partitions: fc.array(uint32, { minLength: 1, maxLength: 3 }) }),
    { maxLength: 2 },
  ),
  modifiedRevision: fc.maxSafeNat(),
});

export const registration = plain({ registrationId: string, registeredAt: millis });

/** `expire_lease` comes more often, because the last two depend on it. */
const LEASE_COMMANDS = [
  "deregister",
  "expire_lease",
  "expire_lease",
  "expire_lease",
  "renew_lease",
  "remove_expired_service",
] as const;

/** Commits of offsets, and watermarks. */
function progressCommand(
  id: fc.Arbitrary<string>,
  partition: fc.Arbitrary<number>,
  position: fc.Arbitrary<bigint>,
): fc.Arbitrary<Command> {
  const commit = { sourceId: id, partition, offset: position, timestamp, reset: fc.boolean() };
  const lowTimestamp = plain({
    seconds: fc.bigInt({ min: 0n, max: 3n }),
    nanos: fc.nat({ max: 1 }),
  });
  return fc.oneof(
    plain({ type: fc.constant("commit_offset" as const), ...commit }),
    plain({ type: fc.constant("commit_offset" as const), ...commit, knownResetRevision: fc.nat() }),
    plain({
      type: fc.constant("commit_group_offset" as const),
      groupId: id,
      ...commit,
      serviceId: fc.oneof({ weight: 4, arbitrary: fc.constant("") }, id),
      generation: fc.oneof({ weight: 4, arbitrary: fc.constant(0n) }, uint64),
    }),
    plain({
      type: fc.constant("report_watermark" as const),
      sourceId: id,
      partition,
      position,
      timestamp: fc.oneof(timestamp, lowTimestamp),
    }),
  );
}

/** `small` numbers make preferences and partitions match. */
function groupCommand(
  groupId: fc.Arbitrary<string>,
  serviceId: fc.Arbitrary<string>,
  registrationId: fc.Arbitrary<string>,
  small: fc.Arbitrary<number>,
  generation: fc.Arbitrary<number>,
): fc.Arbitrary<Command> {
  const member = { groupId, serviceId };
  const join = {
    type: fc.constant("join_group" as const),
    ...member,
    stageId: fc.constantFrom("", "s"),
    partitionCount: small,
    preferences: fc.array(small, { maxLength: 3 }),
  };
  const fencing = plain({
    registrationId: fc.oneof(fc.constant(""), registrationId),
    revokeTimeoutMs: fc.constantFrom(0, 1_500.5),
  });
  return fc.oneof(
    plain(join),
    plain({ ...join, fencing }),
    plain({
      type: fc.constant("leave_group" as const),
      ...member,
      graceful: fc.boolean(),
      generation: fc.oneof({ weight: 4, arbitrary: fc.constant(0) }, generation),
    }),
    plain({
      type: fc.constantFrom("acknowledge_revokes" as const, "evict_member" as const),
      ...member,
      registrationId,
      generation,
    }),
    plain({ type: fc.constant("rebalance_group" as const), groupId }),
  );
}

const optional = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined });
const endpoint = plain({ host: string, port: uint32, useTls: fc.boolean() });

const { condition } = fc.letrec<{ condition: Condition }>((tie) => ({
  condition: fc.oneof(
    { depthSize: "small" },
    plain({ type: fc.constant("always" as const) }),
    plain({ type: fc.constant("record_type" as const), recordType: string }),
    plain({ type: fc.constant("metadata_match" as const), key: string, pattern: string }),
    plain({ type: fc.constant("expression" as const), expression: string }),
    plain({
      type: fc.constantFrom("and" as const, "or" as const),
      conditions: fc.array(tie("condition"), { maxLength: 3 }),
    }),
    plain({ type: fc.constant("not" as const), condition: tie("condition") }),
  ),
}));

const stage: fc.Arbitrary<Stage> = plain({
  id: fc.oneof(fc.constantFrom("a", "b"), string),
  name: string,
  stageType: fc.constantFrom("source", "transform", "sink"),
  selector: plain({
    serviceName: fc.oneof({ weight: 3, arbitrary: fc.constantFrom("a", "b") }, string),
    groupId: string,
    labels: map(string),
    loadBalance: fc.constantFrom(
      ...["round_robin", "least_connections", "weighted_random", "consistent_hash"] as const,
    ),
  }),
  routingRules: fc.array(
    plain({
      name: string,
      condition: optional(condition),
      targetStages: strings,
      priority: uint32,
    }),
    { maxLength: 2 },
  ),
  parallelism: uint32,
  config: map(string),
  endpoint: optional(endpoint),
  builtin: string,
  ordering: fc.constantFrom("partition", "none"),
  batch: plain({ maxRecords: uint32, maxWaitMs: uint32 }),
  maxRecordsPerSecond: uint32,
});

function pipelineSpec(id: fc.Arbitrary<string>): fc.Arbitrary<PipelineSpec> {
  return plain({
    id,
    name: string,
    description: string,
    stages: fc.array(stage, { maxLength: 2 }),
    edges: fc.array(
      plain({ fromStage: string, toStage: string, condition: optional(condition) }),
      { maxLength: 2 },
    ),
    enabled: fc.boolean(),
    metadata: map(string),
    deadLetter: optional(plain({
      serviceName: string,
      maxRetries: uint32,
      initialBackoff: millis,
      maxBackoff: millis,
      endpoint: optional(endpoint),
      keep: fc.boolean(),
    })),
    maxBufferedRecords: fc.maxSafeNat(),
    nodeId: fc.maxSafeNat(),
    whenFull: fc.constantFrom("pause", "dead_letter"),
  });
}

/** Expected versions are mostly low, so that they match. */
function pipelineCommand(id: fc.Arbitrary<string>): fc.Arbitrary<Command> {
  const expectedVersion = fc.oneof(
    { weight: 4, arbitrary: fc.bigInt({ min: 0n, max: 4n }) },
    uint64,
  );
  return fc.oneof(
    plain({ type: fc.constant("create_pipeline" as const), spec: pipelineSpec(id) }),
    plain({
      type: fc.constant("update_pipeline" as const),
      spec: pipelineSpec(id),
      expectedVersion,
    }),
    plain({
      type: fc.constant("delete_pipeline" as const),
      pipelineId: id,
      force: fc.boolean(),
      expectedVersion,
    }),
    plain({
      type: fc.constant("set_pipeline_enabled" as const),
      pipelineId: id,
      enabled: fc.boolean(),
    }),
    plain({
      type: fc.constant("pause_pipeline" as const),
      pipelineId: id,
      stageId: fc.constantFrom("", "a", "b"),
      reason: string,
    }),
    plain({
      type: fc.constant("resume_pipeline" as const),
      pipelineId: id,
      stageId: fc.constantFrom("", "a", "b"),
    }),
  );
}

function noticeCommand(pipelineId: fc.Arbitrary<string>): fc.Arbitrary<Command> {
  return fc.oneof(
    plain({
      type: fc.constant("add_notice" as const),
      pipelineId,
      stageId: string,
      key: fc.constantFrom("a", "b"),
      message: string,
    }),
    plain({
      type: fc.constant("count_repeats" as const),
      pipelineId,
      createdRevision: fc.nat({ max: 9 }),
      count: fc.nat({ max: 2 }),
    }),
    plain({
      type: fc.constant("keep_losses" as const),
      pipelineId,
      problems: fc.array(problem(), { maxLength: 2 }),
    }),
    plain({ type: fc.constant("dismiss_losses" as const), pipelineId }),
    plain({
      type: fc.constant("update_alerts" as const),
      alerts: fc.array(plain({ id: pipelineId, problem: problem(), isSent: fc.boolean() }), {
        maxLength: 2,
      }),
      endedIds: fc.array(pipelineId, { maxLength: 1 }),
    }),
    plain({ type: fc.constant("dismiss_notices" as const), pipelineId, upTo: fc.nat({ max: 2 }) }),
  );
}

const bytes = fc.uint8Array({ maxLength: 300 });

const offsetsBySource: fc.Arbitrary<OffsetsBySource> = map(
  fc.array(fc.tuple(uint32, uint64), { maxLength: 4 }).map((pairs) => new Map(pairs)),
);

/** Uses `id` for services and uploads. */
function checkpointCommand(
  id: fc.Arbitrary<string>,
  part: fc.Arbitrary<number>,
): fc.Arbitrary<Command> {
  const content: fc.Arbitrary<CheckpointContent> = fc.oneof(
    plain({ kind: fc.constant("inline" as const), data: bytes }),
    plain({ kind: fc.constant("staged" as const), uploadId: id, parts: part }),
  );
  return fc.oneof(
    {
      weight: 3,
      arbitrary: plain({
        type: fc.constant("stage_checkpoint" as const),
        uploadId: id,
        bytes: fc.nat({ max: 2 ** 29 }),
        part,
        data: bytes,
      }),
    },
    {
      weight: 3,
      arbitrary: plain({
        type: fc.constant("save_checkpoint" as const),
        serviceId: id,
        checkpointId: string,
        sourceOffsets: offsetsBySource,
        content,
      }),
    },
    plain({ type: fc.constant("drop_upload" as const), uploadId: id }),
    plain({ type: fc.constant("delete_checkpoint" as const), serviceId: id }),
    plain({ type: fc.constant("delete_checkpoint" as const), serviceId: id, registrationId: id }),
    plain({
      type: fc.constant("save_checkpoint" as const),
      serviceId: id,
      checkpointId: string,
      sourceOffsets: offsetsBySource,
      content,
      registrationId: id,
    }),
  );
}

function sidecarSpec(sidecarId: fc.Arbitrary<string>): fc.Arbitrary<SidecarSpec> {
  return plain({
    sidecarId,
    podName: string,
    namespace: string,
    endpoint: string,
    localServices: fc.array(
      plain({
        serviceName: fc.oneof({ weight: 3, arbitrary: fc.constantFrom("a", "b") }, string),
        serviceType: fc.constantFrom("source", "transform", "sink"),
        endpoint: string,
      }),
      { maxLength: 5 },
    ),
    heartbeatInterval: millis,
  });
}

function sidecarCommand(
  sidecarId: fc.Arbitrary<string>,
  registrationId: fc.Arbitrary<string>,
): fc.Arbitrary<Command> {
  const registration = { sidecarId, registrationId };
  const set = (item: fc.Arbitrary<string>) => fc.array(item).map((items) => new Set(items));
  return fc.oneof(
    {
      weight: 2,
      arbitrary: plain({
        type: fc.constant("register_sidecar" as const),
        sidecar: sidecarSpec(sidecarId),
      }),
    },
    plain({ type: fc.constant("deregister_sidecar" as const), sidecarId, drain: fc.boolean() }),
    plain({
      type: fc.constantFrom(
        "expire_sidecar_lease",
        "expire_sidecar_lease",
        "renew_sidecar_lease",
        "remove_sidecar",
      ),
      ...registration,
    }),
    plain({
      type: fc.constant("report_sidecar" as const),
      ...registration,
      unhealthyServices: set(fc.oneof(fc.constantFrom("a", "b"), string)),
      appliedVersions: fc.option(map(fc.maxSafeNat()), { nil: undefined }),
      rejections: map(string),
      sentRevocations: set(string),
    }),
  );
}

/** Nodes 1 to 4, of which node 4 is removed now and then. */
const nodes = fc.integer({ min: 1, max: 4 }).map(nodeId);

/** Placeholder that `resolveEpochs` replaces with the current epoch. */
const CURRENT_EPOCH = 2 ** 50;

function sourceCommand(
  sourceId: fc.Arbitrary<string>,
  partition: fc.Arbitrary<number>,
  offset: fc.Arbitrary<bigint>,
): fc.Arbitrary<Command> {
  const epoch = fc.oneof(
    { weight: 8, arbitrary: fc.constant(CURRENT_EPOCH) },
    fc.nat({ max: 60 }),
  );
  const place = { sourceId, partition, epoch };
  const entries = <T>(entry: fc.Arbitrary<T>) => fc.array(entry, { maxLength: 4 });
  return fc.oneof(
    {
      weight: 4,
      arbitrary: plain({
        type: fc.constant("claim_partitions" as const),
        nodeId: nodes,
        partitions: entries(plain(place)),
      }),
    },
    {
      weight: 3,
      arbitrary: plain({
        type: fc.constant("commit_partition_offsets" as const),
        nodeId: nodes,
        offsets: entries(plain({ ...place, offset })),
      }),
    },
    plain({
      type: fc.constantFrom("settle_partitions", "settle_partitions", "release_partitions"),
      nodeId: nodes,
      partitions: entries(plain(place)),
    }),
    plain({
      type: fc.constant("reset_partition_offset" as const),
      nodeId: nodes,
      ...place,
      offset,
    }),
    plain({ type: fc.constant("forget_node" as const), nodeId: fc.constant(nodeId(4)) }),
    plain({
      type: fc.constant("claim_partitions" as const),
      nodeId: nodes,
      partitions: entries(plain(place)),
      copies: plain({ isWanted: fc.boolean(), members: fc.constant([1, 2, 3, 4].map(nodeId)) }),
    }),
    plain({
      type: fc.constant("set_copies" as const),
      nodeId: nodes,
      change: fc.constantFrom("start", "mark", "end", "unmark"),
      removalCount: fc.nat({ max: 1 }),
      partitions: entries(plain(place)),
    }),
    plain({
      type: fc.constant("set_copies" as const),
      nodeId: nodes,
      change: fc.constant("excuse" as const),
      removalCount: fc.nat({ max: 1 }),
      partitions: entries(plain(place)),
      knownRevision: fc.nat({ max: 100 }),
    }),
    plain({ type: fc.constant("stamp_disk" as const), nodeId: nodes, stamp: fc.nat({ max: 100 }) }),
    plain({
      type: fc.constant("report_presence" as const),
      nodeId: nodes,
      event: fc.constantFrom("start", "empty_start", "return", "leave"),
      knownRevision: fc.nat({ max: 100 }),
      members: fc.constant([1, 2, 3, 4].map(nodeId)),
    }),
    plain({
      type: fc.constant("clear_lost" as const),
      losses: entries(plain({ sourceId, partition, nodeId: nodes })),
    }),
    plain({
      type: fc.constant("delete_offsets" as const),
      sourceId,
      partition: fc.option(partition, { nil: undefined }),
    }),
  );
}

/** Everything but sidecars. Uses `id` for services, sources, pipelines and uploads. */
function anyCommand(
  id: fc.Arbitrary<string>,
  registrationId: fc.Arbitrary<string>,
  partition: fc.Arbitrary<number>,
  offset: fc.Arbitrary<bigint>,
  group: fc.Arbitrary<Command>,
): fc.Arbitrary<Command> {
  const lease = { serviceId: id, registrationId };
  return fc.oneof(
    plain({ type: fc.constant("register" as const), service: spec(id) }),
    { weight: 3, arbitrary: plain({ type: fc.constantFrom(...LEASE_COMMANDS), ...lease }) },
    plain({ type: fc.constant("end_drain" as const), ...lease }),
    plain({ type: fc.constant("report_health" as const), ...lease, health }),
    { weight: 2, arbitrary: progressCommand(id, partition, offset) },
    pipelineCommand(id),
    checkpointCommand(id, partition),
    plain({
      type: fc.constant("drain_service" as const),
      ...lease,
      reason: string,
      timeout: millis,
    }),
    { weight: 5, arbitrary: group },
    sourceCommand(id, partition, offset),
  );
}

/** Commands with unrelated values. */
export const command: fc.Arbitrary<Command> = fc.oneof(
  {
    weight: 6,
    arbitrary: anyCommand(
      string,
      string,
      uint32,
      uint64,
      groupCommand(string, string, string, uint32, fc.maxSafeNat()),
    ),
  },
  sidecarCommand(string, string),
  noticeCommand(string),
);

export const at: fc.Arbitrary<number> = millis;

/** Placeholder that `resolveRegistrations` replaces with the current registration id. */
const CURRENT = "current";

const IDS = fc.constantFrom("a", "b", "__proto__");
const REGISTRATIONS = fc.oneof(
  { weight: 8, arbitrary: fc.constant(CURRENT) },
  { weight: 1, arbitrary: fc.constant("") },
  { weight: 1, arbitrary: fc.integer({ min: 1, max: 40 }).map((index) => `reg-${index}`) },
);

/**
 * Commands for the revisions from 1 on that affect each other: few ids, mostly current registrations
 * and low offsets.
 */
export const commandHistory: fc.Arbitrary<readonly Command[]> = fc.array(
  anyCommand(
    IDS,
    REGISTRATIONS,
    fc.nat({ max: 2 }),
    fc.oneof(fc.bigInt({ min: 0n, max: 5n }), uint64),
    groupCommand(
      fc.constant("__proto__"),
      IDS,
      REGISTRATIONS,
      fc.nat({ max: 4 }),
      fc.nat({ max: 60 }),
    ),
  ),
  { maxLength: 60, size: "max" },
).map(resolveRegistrations).map(resolveEpochs);

/** The same, with only sidecars and pipelines. */
export const sidecarHistory: fc.Arbitrary<readonly Command[]> = fc.array(
  fc.oneof(sidecarCommand(IDS, REGISTRATIONS), pipelineCommand(IDS)),
  { maxLength: 40, size: "max" },
).map(resolveRegistrations);

/** The same, with only one pipeline and its notices. */
export const noticeHistory: fc.Arbitrary<readonly Command[]> = fc.array(
  fc.oneof(pipelineCommand(fc.constant("p")), noticeCommand(fc.constant("p"))),
  { maxLength: 20, size: "max" },
);

const LOW_OFFSETS = fc.bigInt({ min: 0n, max: 5n });

/** The same, with only offsets and owners of source partitions. */
export const sourceHistory: fc.Arbitrary<readonly Command[]> = fc.array(
  fc.oneof(
    { weight: 3, arbitrary: sourceCommand(IDS, fc.nat({ max: 2 }), LOW_OFFSETS) },
    progressCommand(IDS, fc.nat({ max: 2 }), LOW_OFFSETS),
  ),
  { maxLength: 60, size: "max" },
).map(resolveEpochs);

function resolveRegistrations(commands: readonly Command[]): readonly Command[] {
  const current = new Map<string, string>();
  const sidecars = new Map<string, string>();
  return commands.map((command, i) => {
    if (command.type === "register") current.set(command.service.serviceId, `reg-${i + 1}`);
    if (command.type === "register_sidecar") {
      sidecars.set(command.sidecar.sidecarId, `reg-${i + 1}`);
    }
    if (!("registrationId" in command) || command.registrationId !== CURRENT) return command;
    const registrationId = "sidecarId" in command
      ? sidecars.get(command.sidecarId)
      : current.get(command.serviceId);
    return { ...command, registrationId: registrationId ?? "none" };
  });
}

/** Applies the commands to know the epochs. */
function resolveEpochs(commands: readonly Command[]): readonly Command[] {
  const state = new ReplicatedState();
  const resolve = <T extends PartitionEpoch>(one: T): T => {
    const { epoch } = state.offsets.ownership(one.sourceId, one.partition);
    return one.epoch === CURRENT_EPOCH ? { ...one, epoch } : one;
  };
  return commands.map((command, i) => {
    let resolved = command;
    if (command.type === "reset_partition_offset") resolved = resolve(command);
    else if (command.type === "retire_partitions") {
      resolved = { ...command, partitions: command.partitions.map(resolve) };
    } else if ("partitions" in command) {
      resolved = { ...command, partitions: command.partitions.map(resolve) };
    } else if ("offsets" in command) {
      resolved = { ...command, offsets: command.offsets.map(resolve) };
    }
    state.apply({ at: 0, command: resolved }, i + 1);
    return resolved;
  });
}

export const outcome: fc.Arbitrary<Outcome> = fc.oneof(
  plain({
    ok: fc.constant(true as const),
    result: fc.oneof(
      plain({ changed: fc.boolean() }),
      plain({ applied: fc.array(fc.boolean()) }),
      plain({ deletedPartitions: fc.maxSafeNat() }),
      plain({ pipelineVersion: fc.maxSafeNat() }),
      plain({ registrationId: string, leaseId: string, leaseTtl: millis }),
      plain({ generation: fc.maxSafeNat(), partitions: fc.array(uint32, { maxLength: 5 }) }),
      plain({ checkpointId: string, createdAt: millis }),
      plain({ sidecarRegistrationId: string, leaseTtl: millis }),
      plain({
        accepted: fc.boolean(),
        global: plain({ partition: uint32, position: uint64, timestamp }),
      }),
    ),
  }),
  plain({
    ok: fc.constant(false as const),
    code: fc.constantFrom("not_found", "aborted", "failed_precondition", "internal"),
    message: string,
  }),
);

function problem(): fc.Arbitrary<Problem> {
  const maybe = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined });
  const word = fc.constantFrom("a", "b");
  return plain({
    code: word,
    effect: fc.constantFrom(...EFFECTS),
    pipelineId: maybe(word),
    stageId: maybe(word),
    nodeId: maybe(fc.constant(nodeId(2))),
    key: maybe(word),
    since: maybe(fc.nat()),
    lastAt: maybe(fc.nat()),
    text: string,
    detail: maybe(word),
    failureKind: maybe(word),
    remedy: word,
  });
}
