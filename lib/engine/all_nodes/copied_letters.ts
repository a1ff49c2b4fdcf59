/**
 * The dead letters of absent nodes, as far as other nodes have copies. After a change of holder, the newest
 * ones are on another node than the rest.
 */
import { COPY_LIMITS, type NodeId } from "../../base/mod.ts";
import type { CallOptions } from "../../cluster/node/api.ts";
import { isWorker } from "../../cluster/state/mod.ts";
import type { DeadLetterCount, DeadLetterKey } from "../../cluster/storage/mod.ts";
import type { DeadLetterPage } from "../dead_letters/dead_letter_reader.ts";
import type { RecordRouter } from "../record_router.ts";
import { isUnreachable, type MemberCalls } from "./member_calls.ts";
import type { CopiedLetters, ListRequest } from "./messages.ts";

type Holder = CopiedLetters & { readonly nodeId: NodeId };

/** What the nodes that respond have of `origin`. */
export async function findHolders(
  calls: MemberCalls,
  { copies: { placement }, state }: RecordRouter,
  origin: NodeId,
  absent: readonly NodeId[],
): Promise<{ readonly holders: readonly Holder[]; readonly haveAllResponded: boolean }> {
  if (!placement.isPossible) return { holders: [], haveAllResponded: false };
  const all = (await calls.nodeIds(false))
    .filter((id) => id !== origin && !isWorker(state.removedNodes.workers, id));
  const asked = all.filter((id) => !absent.includes(id));
  const { responses, responders } = await calls.callAll("copied_letters", { origin }, asked);
  return {
    holders: responses.map((it, i) => ({
      ...it,
      nodeId: responders[i]!,
    })),
    haveAllResponded: responders.length === all.length,
  };
}

/** Of all pipelines. */
export async function countCopiedLetters(
  calls: MemberCalls,
  records: RecordRouter,
  absent: readonly NodeId[],
): Promise<DeadLetterCount[]> {
  const counts = absent.map(async (origin) => {
    const { holders } = await findHolders(calls, records, origin, absent);
    const all = holders.flatMap(({ nodeId, counts }) => counts.map((it) => ({ ...it, nodeId })));
    const stages = Map.groupBy(all, ({ pipelineId, stageId }) => `${pipelineId}\0${stageId}`);
    return await Promise.all(
      stages.values().map(async (ofNodes): Promise<DeadLetterCount> => {
        const { pipelineId, stageId, count } = ofNodes.reduce((a, b) => b.count > a.count ? b : a);
        const stage = { pipelineId, stageId };
        if (ofNodes.length === 1 || count > COPY_LIMITS.comparedLetters) return { ...stage, count };
        const nodeIds = ofNodes.map(({ nodeId }) => nodeId);
        const { responses } = await calls.callAll("copied_positions", { origin, stage }, nodeIds);
        const positions = new Set(responses.flat());
        return { ...stage, count: Math.max(count, positions.size) };
      }),
    );
  });
  return (await Promise.all(counts)).flat();
}

/** `isComplete`: no dead letter of the node can be missing. */
export async function listCopiedLetters(
  calls: MemberCalls,
  records: RecordRouter,
  request: Required<ListRequest>,
  absent: readonly NodeId[],
  options: CallOptions,
): Promise<DeadLetterPage & { readonly isComplete: boolean }> {
  const { holders, haveAllResponded } = await findHolders(calls, records, request.origin, absent);
  let isComplete = haveAllResponded && holders.some(({ isComplete }) => isComplete);
  const pages: DeadLetterPage[] = [];
  for (const { nodeId } of holders.filter(({ counts }) => counts.length > 0)) {
    try {
      pages.push(await calls.call(nodeId, "list", request, options));
    } catch (error) {
      if (!isUnreachable(error)) throw error;
      isComplete = false;
    }
  }
  return { ...mergePages(pages, request.limit), isComplete };
}

/** The result ends where the first of the pages ends. */
function mergePages(pages: readonly DeadLetterPage[], limit: number): DeadLetterPage {
  const [end] = pages.flatMap(({ next }) => next ?? []).sort(compareKeys);
  const all = pages
    .flatMap(({ records, keys }) => keys.map((key, i) => ({ key, record: records[i]! })))
    .filter(({ key }) => end === undefined || compareKeys(key, end) <= 0)
    .sort((a, b) => compareKeys(a.key, b.key))
    .filter(({ key }, i, sorted) => i === 0 || compareKeys(sorted[i - 1]!.key, key) !== 0);
  const taken = all.slice(0, limit);
  return {
    records: taken.map(({ record }) => record),
    keys: taken.map(({ key }) => key),
    next: taken.length < all.length ? taken.at(-1)?.key : end,
  };
}

function compareKeys(a: DeadLetterKey, b: DeadLetterKey): number {
  if (a.pipelineId !== b.pipelineId) return a.pipelineId < b.pipelineId ? -1 : 1;
  if (a.stageId !== b.stageId) return a.stageId < b.stageId ? -1 : 1;
  return a.position - b.position;
}
