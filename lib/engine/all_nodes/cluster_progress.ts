import { DELIVERY_LIMITS, type NodeId } from "../../base/mod.ts";
import type { LedgerCounts, ReplayCounts } from "../buffer/mod.ts";
import type { ClusterStatus } from "../../cluster/node/api.ts";
import { countsDiskOf, findHeldPartitions, type ReplicatedState } from "../../cluster/state/mod.ts";
import type { Holder } from "../replication/core/mod.ts";
import { ignoreConveyorError } from "../replication/nodes/holders.ts";
import { describeDeadLetters } from "../problems/local_problems.ts";
import type { RouterParts } from "../record_router.ts";
import type { RequestOf, ResponseOf } from "../peer_requests.ts";
import { countCopiedLetters } from "./copied_letters.ts";
import type { Answers, MemberCalls } from "./member_calls.ts";
import type { NodeUsage, SummaryRequest } from "./messages.ts";
import { findPipelineNodes, nameNodeInProgress, nameNodeInSummary } from "./pipeline_nodes.ts";
import {
  type NodeCopies,
  type PipelineProgress,
  type PipelineSummary,
  type StageProgress,
  sumProgress,
  withAbsentNodes,
  withDeadLetters,
} from "./pipeline_progress.ts";
import {
  addSummaries,
  EMPTY_SUMMARY,
  findAwaitedNode,
  findLosses,
  findMissingRecords,
  type MissingRecords,
  unlessReadAgain,
  withAwaitedNodes,
  withNode,
} from "./pipeline_summary.ts";
import { findStrandedPartitions, type HeldPartition } from "./stranded_partitions.ts";

/** Unfinished records of a pipeline. */
export type PendingRecords = {
  readonly records: number;
  /** Nodes that did not respond in time; their records are not counted. */
  readonly unreachable: readonly NodeId[];
  /** Absent nodes that may have records of it. */
  readonly heldBy?: readonly NodeId[];
};

/** State of a pipeline over all nodes. */
export type PipelineReport = {
  readonly stages: ReadonlyMap<string, StageProgress>;
  readonly ledger: LedgerReport;
  readonly manifestFiles: readonly string[];
  /** The owners of its partitions. Empty on a single node. */
  readonly nodeIds: readonly NodeId[];
};

/** State of pipelines over all nodes, by id. */
export type SummaryReport = {
  readonly summaries: ReadonlyMap<string, PipelineSummary>;
  readonly missing: ReadonlyMap<string, MissingRecords>;
  readonly unreachable: readonly NodeId[];
};

/** Accounts for every record that a pipeline accepted exactly once. */
export type LedgerReport = LedgerCounts & {
  readonly replays: ReplayCounts;
  /** Waiting records that have no copy. */
  readonly onOneDisk: number;
  /** Partitions with records that wait for an absent node. */
  readonly held: readonly HeldPartition[];
  /** Partitions with records that only a removed node had. */
  readonly lost: readonly HeldPartition[];
  /** The only node that may run the pipeline, if it does not respond. */
  readonly awaitedNode?: NodeId | undefined;
  /** Nodes that did not respond in time. */
  readonly unreachable?: readonly NodeId[];
};

export type ClusterProgressOptions = Pick<RouterParts, "nodeId" | "plane" | "records">;

/** Includes the node that has returned the status. */
export function findHealthyNodes({ nodeId, members }: ClusterStatus): ReadonlySet<NodeId> {
  return new Set([nodeId, ...members.filter((it) => it.healthy).map((it) => it.nodeId)]);
}

function saysStarting(response: ResponseOf<"progress" | "summaries">): boolean {
  const reports = "stages" in response ? [response] : response.map(([, summary]) => summary);
  return reports.some(({ isStarting }) => isStarting === true);
}

/** Sums up the statistics of all nodes. Every node only knows its own records. */
export class ClusterProgress {
  constructor(
    private readonly calls: MemberCalls,
    private readonly options: ClusterProgressOptions,
  ) {}

  /** Accounts for every record of a pipeline. Of absent nodes, only finished records are known. */
  async report(pipelineId: string): Promise<PipelineReport> {
    const { records } = this.options;
    const [answers, partitions] = await this.#survey(
      "progress",
      { pipelineId },
      undefined,
      (state, stranded) => {
        const isRead = ({ sourceId }: HeldPartition) =>
          records.pipelines.pipelinesOf(state, sourceId).includes(pipelineId);
        const gaps = unlessReadAgain(state, records, findHeldPartitions(state));
        return {
          held: [...gaps, ...stranded].filter(isRead),
          lost: findLosses(state, records).filter(isRead),
        };
      },
    );
    const { stages, ledger, nodes, ...rest } = this.#sumProgress(pipelineId, answers);
    const runs = await this.#findRunningHolders(nodes, answers);
    const onOneDisk = nodes.reduce((sum, it) => sum + this.#onOneDisk(pipelineId, it, runs), 0);
    const { unreachable, responders } = answers;
    const pipeline = records.state.pipelines.get(pipelineId);
    const awaitedNode = pipeline && findAwaitedNode(pipeline, responders);
    const copied = await countCopiedLetters(this.calls, records, unreachable);
    return {
      stages: withDeadLetters(stages, copied.filter((it) => it.pipelineId === pipelineId)),
      ledger: {
        ...ledger,
        ...rest,
        onOneDisk,
        ...partitions,
        held: partitions.held.filter(({ nodeId }) => !awaitedNode || !responders.includes(nodeId)),
        ...(awaitedNode !== undefined && { awaitedNode }),
        ...(unreachable.length > 0 && { unreachable }),
      },
      manifestFiles: [...new Set(nodes.flatMap(({ manifestFile }) => manifestFile ?? []))],
      nodeIds: this.#isAlone ? [] : findPipelineNodes(records, pipelineId),
    };
  }

  async pending(pipelineId: string): Promise<PendingRecords> {
    const { records } = this.options;
    const [answers, held] = await this.#survey(
      "progress",
      { pipelineId },
      undefined,
      (state, stranded) =>
        [...findHeldPartitions(state), ...stranded].filter(({ sourceId }) =>
          records.pipelines.allPipelinesOf(state, sourceId).includes(pipelineId) &&
          records.copies.placement.needsCopies(sourceId)
        ),
    );
    const { ledger, replays, nodes } = this.#sumProgress(pipelineId, answers);
    const unacceptedCount = nodes.reduce((sum, it) => sum + (it.unacceptedCount ?? 0), 0);
    const heldBy = [...new Set(held.map(({ nodeId }) => nodeId))];
    return {
      records: Math.max(ledger.waiting + unacceptedCount, replays.waiting),
      unreachable: answers.unreachable,
      ...(heldBy.length > 0 && { heldBy }),
    };
  }

  get #isAlone(): boolean {
    return this.options.plane.localMembers.length <= 1;
  }

  #sumProgress(pipelineId: string, { responses, responders }: Answers<"progress">) {
    const { localState } = this.options.plane;
    const pipeline = localState.pipelines.get(pipelineId);
    const nodes = this.#isAlone
      ? responses
      : responses.map((it, i) => nameNodeInProgress(it, responders[i] as NodeId, pipeline));
    const sum = sumProgress(nodes);
    const ledger = withAbsentNodes(sum.ledger, localState, pipelineId, responders);
    return { ...sum, ledger, nodes };
  }

  /** An owner learns of the stop or start of a holder a moment later, or only after a timeout. */
  async #findRunningHolders(
    nodes: readonly NodeCopies[],
    { responders }: { readonly responders: readonly NodeId[] },
  ): Promise<(holder: Holder) => boolean> {
    const { nodeId, records: { copies } } = this.options;
    const named = nodes.flatMap(({ reliances = [] }) => reliances.flatMap((it) => it.holders));
    const asked = responders.filter((id) => named.some((it) => it.nodeId === id));
    const since = await Promise.all(
      asked.map((id) =>
        id === nodeId
          ? copies.presentSince()
          : copies.holders.call(id, "presence", {}, DELIVERY_LIMITS.statusTimeoutMs).catch(
            ignoreConveyorError,
          )
      ),
    );
    return (holder) => since[asked.indexOf(holder.nodeId)] === holder.since;
  }

  /** A node that does not report the number makes no copies. */
  #onOneDisk(
    pipelineId: string,
    node: PipelineProgress | PipelineSummary,
    runs: (holder: Holder) => boolean,
  ): number {
    const { onOneDisk, ledger, reliances = [] } = node;
    if (onOneDisk !== undefined) {
      const doubted = reliances.filter(({ holders }) => !holders.every(runs));
      return Math.max(onOneDisk, doubted.reduce((sum, { count }) => sum + count, 0));
    }
    const { pipelines, copies: { placement } } = this.options.records;
    const isPushed = pipelines.get(pipelineId)?.spec.stages.some(({ stageType, selector }) =>
      stageType === "source" && placement.isPushed(selector.serviceName)
    );
    return isPushed ? ledger.waiting : 0;
  }

  /**
   * Calls the nodes, and finds the records that their answers lack. If absent nodes have partitions, the
   * answers are taken afterwards: records that are taken over meanwhile must be in one of the two.
   */
  async #survey<Type extends "progress" | "summaries", T>(
    type: Type,
    request: RequestOf<Type>,
    nodeIds: Iterable<NodeId> | undefined,
    findMissing: (state: ReplicatedState, stranded: readonly HeldPartition[]) => T,
  ): Promise<readonly [Answers<Type>, T]> {
    const { plane } = this.options;
    const first = await this.calls.callAll(type, request, nodeIds);
    const { responders } = first;
    // Its answer can lack records, as that of an absent node does.
    const isStarting = (id: NodeId) => {
      const response = first.responses[responders.indexOf(id)];
      return response && saysStarting(response);
    };
    const absent = this.#possibleOwners().filter((id) => isStarting(id) ?? true);
    const { offsets } = plane.localState;
    if (absent.every((id) => offsets.ownedCount(id) + offsets.unsettledCount(id) === 0)) {
      return [first, await plane.read((state) => findMissing(state, []), { consistency: "stale" })];
    }
    const sources = await this.#findCopiedSources(absent, responders);
    const missing = await plane.read(
      (state) => findMissing(state, findStrandedPartitions(state, absent, sources)),
      { consistency: "stale" },
    );
    const second = await this.calls.callAll(type, request, responders);
    return [{ ...second, unreachable: [...first.unreachable, ...second.unreachable] }, missing];
  }

  /** By absent node. It has no entry if the voters that respond cannot rule out records of it. */
  async #findCopiedSources(
    absent: readonly NodeId[],
    responders: readonly NodeId[],
  ): Promise<ReadonlyMap<NodeId, ReadonlySet<string>>> {
    const { state, copies: { placement } } = this.options.records;
    const counts = (id: NodeId): boolean => countsDiskOf(state, id);
    const found = new Map<NodeId, ReadonlySet<string>>();
    // Two absent disks can have all copies of a record.
    if (absent.filter(counts).length > 1 || !placement.isPossible) return found;
    await Promise.all(absent.map(async (owner) => {
      const held = await this.calls.callAll("copied_sources", { owner }, responders.filter(counts));
      if (held.unreachable.length === 0) found.set(owner, new Set(held.responses.flat()));
    }));
    return found;
  }

  #possibleOwners(): NodeId[] {
    const { localMembers } = this.options.plane;
    return localMembers.filter(({ voter, worker }) => voter || worker).map(({ id }) => id);
  }

  /** Versions and resources of these nodes; by default, of the healthy ones. */
  async usage(nodeIds?: Iterable<NodeId>): Promise<readonly NodeUsage[]> {
    const asked = nodeIds ?? findHealthyNodes(await this.options.plane.status());
    return (await this.calls.callAll("usage", {}, asked)).responses;
  }

  /**
   * State of one or all pipelines that have, or had, records, without nodes that do not respond in time.
   */
  async summaries(request?: SummaryRequest, nodeIds?: Iterable<NodeId>): Promise<SummaryReport> {
    const { plane, records } = this.options;
    const [answers, missing] = await this.#survey(
      "summaries",
      request ?? {},
      nodeIds,
      (state, stranded) => findMissingRecords(state, records, stranded),
    );
    const summaries = new Map<string, PipelineSummary>();
    const { responses, responders, unreachable } = answers;
    const all = responses.flatMap((own, i) =>
      own.map(([id, sent]) => {
        const sender = responders[i] as NodeId;
        const summary = withNode(sent, sender);
        return [id, this.#isAlone ? summary : nameNodeInSummary(summary, sender)] as const;
      })
    );
    const runs = await this.#findRunningHolders(all.map(([, summary]) => summary), answers);
    for (const [id, reported] of all) {
      const { reliances: _, isStarting: __, ...rest } = reported;
      const summary = { ...rest, onOneDisk: this.#onOneDisk(id, reported, runs) };
      const sum = summaries.get(id);
      summaries.set(id, sum === undefined ? summary : addSummaries(sum, summary));
    }
    const absent = this.#possibleOwners().filter((id) => !responders.includes(id));
    const copied = Map.groupBy(
      await countCopiedLetters(this.calls, records, absent),
      ({ pipelineId }) => pipelineId,
    );
    // An absent node may be the only one that has had records of a pipeline.
    const { pipelines, finishedCounts } = plane.localState;
    for (const { spec: { id } } of absent.length === 0 ? [] : pipelines.values()) {
      const isKnown = copied.has(id) || finishedCounts.get(id) !== undefined;
      if (isKnown && !summaries.has(id) && (request?.pipelineId ?? id) === id) {
        summaries.set(id, EMPTY_SUMMARY);
      }
    }
    for (const [id, summary] of summaries) {
      const ledger = withAbsentNodes(summary.ledger, plane.localState, id, responders);
      const letters = copied.get(id) ?? [];
      const dead = letters.reduce((sum, { count }) => sum + count, summary.dead);
      const problems = (summary.problems ?? []).concat(
        letters.map(({ stageId, count }) => describeDeadLetters(stageId, count)),
      );
      summaries.set(id, { ...summary, ledger, dead, problems });
    }
    return {
      summaries,
      missing: withAwaitedNodes(missing, plane.localState, responders),
      unreachable,
    };
  }

  /** Records that a service is processing, without nodes that do not respond in time. */
  async recordsInFlight(serviceId: string): Promise<number> {
    const { responses } = await this.calls.callAll("in_flight", { serviceId });
    return responses.reduce((sum, response) => sum + response, 0);
  }
}
