import { distinctPlaces } from "./distinct_places.ts";
import {
  type Admission,
  ConveyorError,
  type ErrorCode,
  type Millis,
  type NodeId,
  type Revision,
  STATE_SIZES,
  type Timing,
} from "../../base/mod.ts";
import { sleep, unlessAborted } from "../../base/wait.ts";
import { type Backpressure, type CreditPriority } from "../buffer/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import {
  getOwnership,
  isInternalSource,
  type Ownership,
  type PartitionId,
  publicSourceOf,
} from "../../cluster/state/mod.ts";
import type { CreditGrant, Intake } from "../intake/intake.ts";
import type { PushClient, PushResult, ResultRange, ResumedOffsets } from "../intake/push.ts";
import type { Placement } from "../intake/push_admitter.ts";
import { distanceIn } from "../wire/batch_records.ts";
import { decodeBatch, type RecordBatch } from "../wire/record_batch.ts";
import { type BatchPart, BatchResults, encodePart } from "./batch_split.ts";
import type { Claims } from "./claims.ts";
import type { Losses } from "./losses.ts";
import type { OwnerLease } from "./owner_lease.ts";
import { idOf, partitionKey } from "./partition_queue.ts";
import { RemoteGrants } from "./remote_grants.ts";
import type { PushTo, RemotePush, RemotePushResult } from "./remote_push.ts";

export type PushRouterOptions = Timing & {
  readonly nodeId: NodeId;
  readonly plane: Pick<ControlPlane, "read" | "localState" | "checkRoom">;
  readonly intake: Intake;
  readonly admission?: Admission | undefined;
  readonly claims: Claims;
  readonly losses: Losses;
  readonly placement: Pick<Placement, "sourceOfUnnumbered">;
  readonly lease: OwnerLease;
  readonly pushTo: PushTo;
};

/** Pause before records are offered again to an owner that could not take them. */
const RETRY_INTERVAL_MS: Millis = 100;

/** An owner that has failed a push counts as absent for so long. Later, a claim would undo the balance. */
const ABSENT_MS: Millis = 1_000;

type ResumedStart = { readonly epoch: Revision; readonly offset: bigint };

/** While a partition has no owner that can take its records. */
const PAUSE: Backpressure = {
  level: "critical",
  pause: true,
  batchSize: 1,
  resumeAfter: 1_000,
  stage: undefined,
};

/**
 * Accepts pushes for any partition: records go to the owner of their partition, which alone accepts,
 * numbers and deduplicates them.
 */
export class PushRouter {
  readonly #remoteGrants: RemoteGrants;
  /** Owners that didn't respond, with the time of the last attempt. */
  readonly #absent = new Map<NodeId, Millis>();
  /** Where sources have resumed, and in which epoch, by partition. */
  readonly #starts = new WeakMap<ResumedOffsets, Map<string, ResumedStart>>();
  readonly #stop = new AbortController();

  constructor(private readonly options: PushRouterOptions) {
    this.#remoteGrants = new RemoteGrants(options);
  }

  /**
   * As `Intake.push`, for partitions of any node, and with every change that had returned before. Fails also
   * with `unavailable` if a partition of a source that has resumed gets another owner: the source has to resume
   * again. Fails with `resource_exhausted` if the state has no room for a new partition.
   */
  async push(batches: readonly RecordBatch[], client: PushClient): Promise<PushResult> {
    const { nodeId } = this.options;
    await this.#catchUp(client);
    const { partitions, sourceIds } = await this.#partitionsOf(batches, client);
    if (!client.isBuiltIn) this.#checkRoom(partitions);
    const owners = await this.#findOwners(partitions, client);
    if (partitions.every((id) => owners.get(partitionKey(id)) === nodeId)) {
      const result = await this.#pushHere(batches, client);
      if (result.isComplete) return result;
      return await this.#pushBatches(batches, client, sourceIds, result.results);
    }
    return await this.#pushBatches(batches, client, sourceIds);
  }

  /**
   * Makes one attempt to push records of one partition that have no numbers, and does not wait for room. Returns the
   * results of the first records; none if `isWithdrawn` holds when the owner is known.
   */
  async offer(
    batch: RecordBatch,
    client: PushClient,
    isWithdrawn: () => boolean,
  ): Promise<readonly ResultRange[]> {
    const { nodeId, intake, lease } = this.options;
    await this.#catchUp(client);
    const { partitions } = await this.#partitionsOf([batch], client);
    const [owner = nodeId] = (await this.#findOwners(partitions, client)).values();
    if ((owner === nodeId && !await lease.renewIfExpired()) || isWithdrawn()) return [];
    if (owner === nodeId) {
      const once = { canWait: false, comesAgain: false };
      return (await intake.push([batch], client, once)).results.flat();
    }
    const indexes = Array.from({ length: batch.records.length }, (_, index) => index);
    return await this.#pushPart(owner, batch, { indexes, hasWatermark: false }, client) ?? [];
  }

  /** Pushes that wait fail with `unavailable`. */
  stop(): void {
    this.#stop.abort();
  }

  /** The smallest grant of the nodes that take the source's records. */
  async grant(
    sourceId: string,
    requested: number,
    priority: CreditPriority,
    pipelineId = "",
  ): Promise<CreditGrant> {
    const { intake, plane } = this.options;
    const ask = () => intake.grant(sourceId, requested, priority, pipelineId);
    // Credits promise nothing, so only a refusal needs the latest state.
    const grant = await ask().catch(() => plane.read(ask, { consistency: "linearizable" }));
    return this.#remoteGrants.limit(sourceId, grant);
  }

  /** Credits for a source that has registered at `revision`; 0 if no pipeline takes its records. */
  async initialCredits(sourceId: string, revision: Revision): Promise<number> {
    const { intake, plane } = this.options;
    const ask = () => intake.grant(sourceId, Number.MAX_SAFE_INTEGER, "normal");
    try {
      return (await plane.read(ask, { consistency: "stale", minRevision: revision })).credits;
    } catch (error) {
      if (error instanceof ConveyorError) return 0;
      throw error;
    }
  }

  /** Accepts records that another node has forwarded, as far as there is room. */
  async acceptForwarded(
    push: RemotePush,
  ): Promise<RemotePushResult> {
    const { batch: bytes, resumed, pipelineIds, numbers, creditsFor, keptBy, isOwnCopy } = push;
    const { intake, lease, claims, nodeId, plane } = this.options;
    await plane.read(() => {}, { consistency: "stale", minRevision: push.minRevision });
    const batch = { ...decodeBatch(bytes), numbers: numbers?.map(BigInt) };
    const { partitions, sourceIds } = await this.#partitionsOf([batch], push);
    const found = await claims.findOwners(partitions, () => false);
    if (found.some(({ owner }) => owner !== nodeId) || !await lease.renewIfExpired()) {
      throw new ConveyorError("unavailable", "this node doesn't own the partition");
    }
    // A hand-over brings records that are accepted already.
    if (pipelineIds === undefined && this.options.admission?.overloadReason() !== undefined) {
      return { results: [], resumed, credits: 0, backpressure: PAUSE };
    }
    const resumedOffsets = new Map(resumed);
    const client = {
      signal: this.#stop.signal,
      onBackpressure: () => {},
      isDraining: push.isDraining,
    };
    const { results: [results = []] } = await intake.push([batch], client, {
      canWait: false,
      ...{ pipelineIds, keptBy, isOwnCopy },
    });
    if (pipelineIds === undefined) this.#reportSent(batch, results, resumedOffsets);
    const [sourceId = creditsFor] = sourceIds;
    const grant = sourceId === undefined
      ? undefined
      : await intake.grant(sourceId, Number.MAX_SAFE_INTEGER, "normal").catch(() => undefined);
    return {
      results,
      resumed: [...resumedOffsets],
      credits: grant?.credits ?? 0,
      backpressure: grant?.backpressure,
    };
  }

  async #pushBatches(
    batches: readonly RecordBatch[],
    client: PushClient,
    sourceIds: readonly string[],
    known: PushResult["results"] = [],
  ): Promise<PushResult> {
    const results: ResultRange[][] = [];
    const usedOwners = new Map<string, NodeId>();
    for (const [i, batch] of batches.entries()) {
      const batchResults = new BatchResults(batch);
      const indexes = Array.from({ length: batch.records.length }, (_, index) => index);
      batchResults.add({ indexes, hasWatermark: false }, known[i] ?? []);
      if (!await this.#pushBatch(batchResults, client, usedOwners)) {
        // The source has no acks yet, and must not get them for a disk that may be gone.
        return await this.#pushBatches(batches, client, sourceIds, known);
      }
      results.push(batchResults.ranges());
    }
    return { results, sourceIds, isComplete: true };
  }

  /**
   * Sends the records of a batch to their owners until each has a result. False if another node that makes
   * no copies, which `usedOwners` names by partition, has been replaced since the start of the push.
   */
  async #pushBatch(
    results: BatchResults,
    client: PushClient,
    usedOwners: Map<string, NodeId>,
  ): Promise<boolean> {
    const { nodeId } = this.options;
    const { batch } = results;
    while (!results.isComplete) {
      const { partitions } = await this.#partitionsOf([batch], client);
      const owners = await this.#findOwners(partitions, client);
      for (const [key, owner] of owners) {
        if ((usedOwners.get(key) ?? owner) !== owner) return false;
        const { copies } = getOwnership(this.options.plane.localState, idOf(key));
        if (owner !== nodeId && copies === undefined) usedOwners.set(key, owner);
      }
      // Records that no pipeline takes are rejected here.
      const ownerOf = (id?: PartitionId) => id && owners.get(partitionKey(this.#placeOf(id)));
      const parts = results.pendingParts((id) => ownerOf(id) ?? nodeId);
      const hasProgress = await Promise.all(Array.from(parts, async ([owner, part]) => {
        const ranges = await this.#pushPart(owner, batch, part, client);
        if (ranges !== undefined) results.add(part, ranges);
        return ranges !== undefined && (ranges.length > 0 || part.indexes.length === 0);
      }));
      if (hasProgress.includes(false)) await this.#wait(client);
    }
    return true;
  }

  /** Returns the results of the first records; undefined if the owner could not take any. */
  async #pushPart(
    owner: NodeId,
    batch: RecordBatch,
    part: BatchPart,
    client: PushClient,
  ): Promise<readonly ResultRange[] | undefined> {
    const { nodeId, pushTo, plane } = this.options;
    const bytes = encodePart(batch, part);
    if (owner === nodeId) return (await this.#pushHere([decodeBatch(bytes)], client)).results[0];
    try {
      const resumed = [...client.resumedOffsets ?? []];
      const response = await pushTo(owner, {
        batch: bytes,
        resumed,
        minRevision: plane.localState.revision,
        ...client.isDraining && { isDraining: true },
      });
      this.#absent.delete(owner);
      if (response.results.length > 0) client.onStored?.();
      for (const [partition, offset] of response.resumed) {
        client.resumedOffsets?.set(partition, offset);
      }
      if (response.backpressure !== undefined) client.onBackpressure(response.backpressure);
      const [sourceId] = batch.records.ranges.flatMap(({ id }) => id?.sourceId ?? []);
      if (sourceId !== undefined) this.#remoteGrants.update(sourceId, owner, response);
      return response.results;
    } catch (error) {
      if (!(error instanceof ConveyorError)) throw error;
      // Another node may take the partition over now.
      this.#absent.set(owner, this.options.clock.monotonic());
      client.onBackpressure(PAUSE);
      return undefined;
    }
  }

  /** Accepts records of partitions that this node owns, until it loses one. */
  async #pushHere(batches: readonly RecordBatch[], client: PushClient): Promise<PushResult> {
    const { intake, lease } = this.options;
    if (!await lease.renewIfExpired()) {
      client.onBackpressure(PAUSE);
      await unlessAborted(lease.waitUntilValid(), client.signal);
    }
    const result = await intake.push(batches, client);
    batches.forEach((batch, i) => {
      this.#reportSent(batch, result.results[i] ?? [], client.resumedOffsets);
    });
    return result;
  }

  /** A claim is never refused, since it can be for accepted records. */
  #checkRoom(partitions: readonly PartitionId[]): void {
    const { plane } = this.options;
    const { offsets } = plane.localState;
    const added = partitions.filter(({ sourceId, partition }) =>
      !offsets.get(sourceId)?.has(partition) &&
      !offsets.get(publicSourceOf(sourceId))?.has(partition)
    );
    if (added.length > 0) plane.checkRoom(added.length * STATE_SIZES.partition);
  }

  /** Waits until this node has applied all that the cluster has committed so far. */
  async #catchUp(client: PushClient): Promise<void> {
    const { plane } = this.options;
    for (;;) {
      try {
        return await plane.read(() => {}, { consistency: "linearizable", signal: client.signal });
      } catch (error) {
        if (!(error instanceof ConveyorError) || !RETRYABLE.has(error.code)) throw error;
      }
      client.onBackpressure(PAUSE);
      await this.#wait(client);
    }
  }

  /** Returns the owners by partition. Waits until every partition has one. */
  async #findOwners(
    partitions: readonly PartitionId[],
    client: PushClient,
  ): Promise<ReadonlyMap<string, NodeId>> {
    for (;;) {
      const ownerships = await this.#tryFindOwners(partitions);
      const owners = new Map<string, NodeId>();
      for (const [i, id] of partitions.entries()) {
        const { owner, epoch = 0 } = ownerships[i] ?? {};
        if (owner === undefined) continue;
        owners.set(partitionKey(id), owner);
        if (client.resumedOffsets?.has(id.partition) && !isInternalSource(id.sourceId)) {
          this.#checkEpoch(id, epoch, client.resumedOffsets);
        }
      }
      if (owners.size === partitions.length) return owners;
      client.onBackpressure(PAUSE);
      await this.#wait(client);
    }
  }

  async #tryFindOwners(partitions: readonly PartitionId[]): Promise<readonly Ownership[]> {
    for (const [owner, at] of this.#absent) {
      if (this.options.clock.monotonic() - at > ABSENT_MS) this.#absent.delete(owner);
    }
    try {
      return await this.options.claims.findOwners(partitions, (owner) => this.#absent.has(owner));
    } catch (error) {
      // Without a leader nothing can be claimed.
      if (error instanceof ConveyorError && RETRYABLE.has(error.code)) return [];
      throw error;
    }
  }

  /** A new owner doesn't know what the source has sent to the last one, unless all of it is committed. */
  #checkEpoch(id: PartitionId, epoch: Revision, resumed: ResumedOffsets): void {
    const starts = this.#starts.getOrInsertComputed(resumed, () => new Map());
    const key = partitionKey(id);
    const start = starts.get(key);
    const offset = resumed.get(id.partition) ?? 0n;
    // Until it has pushed something, the owner doesn't matter.
    if (start === undefined || start.offset === offset) starts.set(key, { epoch, offset });
    else if (start.epoch !== epoch) {
      const { offset: committed = 0n, resetRevision = 0 } =
        this.options.plane.localState.offsets.get(id.sourceId)?.get(id.partition) ?? {};
      const hasFinishedAll = committed >= offset && resetRevision <= start.epoch;
      if (hasFinishedAll) return void starts.set(key, { epoch, offset });
      const { partition, sourceId } = id;
      const message = `partition ${partition} of source ${JSON.stringify(sourceId)} has another ` +
        "owner now; resume behind the committed offset";
      throw new ConveyorError("unavailable", message);
    }
  }

  async #wait({ signal }: PushClient): Promise<void> {
    const { timers } = this.options;
    await sleep(timers, RETRY_INTERVAL_MS, AbortSignal.any([signal, this.#stop.signal]))
      .catch(() => {});
    if (signal.aborted) throw new ConveyorError("cancelled", "the source disconnected");
    if (this.#stop.signal.aborted) throw new ConveyorError("unavailable", "the node is stopping");
  }

  /** Partitions of records and watermarks that a pipeline takes, and all sources. */
  async #partitionsOf(
    batches: readonly RecordBatch[],
    { pipelineIds, isDraining }: Pick<RemotePush, "pipelineIds" | "isDraining">,
  ): Promise<{ readonly partitions: PartitionId[]; readonly sourceIds: readonly string[] }> {
    const found = new Map<string, PartitionId>();
    const sources = new Set<string>();
    for (const { records, watermark } of batches) {
      for (const id of [...distinctPlaces(records), watermark]) {
        if (id === undefined) continue;
        const partition = this.#placeOf(id);
        sources.add(id.sourceId);
        // No source may name an internal one.
        if (!isInternalSource(id.sourceId)) found.set(partitionKey(partition), partition);
      }
    }
    const all = [...found.values()];
    const sourceIds = [...sources];
    if (pipelineIds !== undefined) return { partitions: all, sourceIds };
    const pipelines = await this.options.intake.findPipelines(sourceIds, isDraining);
    const partitions = all.filter(({ sourceId }) =>
      pipelines.get(publicSourceOf(sourceId))?.length
    );
    return { partitions, sourceIds };
  }

  /** The partition that stores a record or watermark. */
  #placeOf({ sourceId, partition, sequence }: PartitionId & { sequence?: bigint }): PartitionId {
    const { placement } = this.options;
    return {
      sourceId: sequence === 0n ? placement.sourceOfUnnumbered(sourceId) : sourceId,
      partition,
    };
  }

  /**
   * The source leaves out nothing between where it has resumed and the records with a result; without
   * that, between records whose numbers follow each other.
   */
  #reportSent(
    { records }: RecordBatch,
    results: readonly ResultRange[],
    resumed: ResumedOffsets = new Map(),
  ): void {
    const { intake, losses } = this.options;
    let rest = results.reduce((sum, { count }) => sum + count, 0);
    for (const range of records.ranges) {
      const { id, count, distances } = range;
      const taken = Math.min(rest, count);
      rest -= taken;
      if (id === undefined || id.sequence === 0n || taken === 0) continue;
      const last = id.sequence + BigInt(distanceIn(range, taken - 1));
      const offset = resumed.get(id.partition);
      if (offset !== undefined && last <= offset) continue;
      losses.onSent(id, offset ?? (distances ? last : id.sequence) - 1n, last);
      if (offset === undefined) continue;
      intake.vouch(id.sourceId, id.partition, offset, last);
      resumed.set(id.partition, last);
    }
  }
}

/** Reads and claims that failed in these ways can be repeated. */
const RETRYABLE: ReadonlySet<ErrorCode> = new Set([
  "unavailable",
  "outcome_unknown",
  "resource_exhausted",
]);
