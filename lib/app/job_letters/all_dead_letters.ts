import type { Buffer } from "node:buffer";
import type { NodeId } from "../../base/mod.ts";
import type { CallOptions } from "../../cluster/node/api.ts";
import type { Job } from "../../cluster/state/mod.ts";
import {
  compareReasons,
  compileWhere,
  type DeadLetterChange,
  type DeadLetterRange,
  DeadLetterReader,
  DeadLetterSearch,
  decodeCursor,
  decodeRecordId,
  encodeCursor,
  encodeResponse,
  encodeSearchResult,
  RecordSelection,
  type SelectedRecord,
} from "../../engine/mod.ts";
import type { DeadRecordAccess, SearchAccess } from "../../api/grpc/mod.ts";
import { type JobLetterParts, JobLetters } from "./job_letters.ts";
import { countReasons } from "./letter_index.ts";
import { JobLetterStore } from "./letter_store.ts";

/** The dead letters of pipelines, which the nodes store. */
type NodeLetters = { readonly deadLetters: DeadRecordAccess; readonly search: SearchAccess };
type Access = DeadRecordAccess & SearchAccess;
type Change = Parameters<Access["replayDeadLetters"]>;
type Progress = ReturnType<Access["replayDeadLetters"]>;

/** The node id of a job's dead letters, also in cursors. The ids of nodes start at 1. */
const NO_NODE = 0 as NodeId;
const FIRST_NODE = 1;

/** The dead letters of jobs, followed by those of pipelines. A name that a job has selects only the job's. */
export class AllDeadLetters implements Access {
  constructor(private readonly parts: JobLetterParts, private readonly nodes: NodeLetters) {}

  async listDeadLetters(...request: Parameters<Access["listDeadLetters"]>): Promise<Buffer> {
    const [filter, cursor, limit, { local, selected, ...options }] = request;
    const isOfJobs = cursor === "" || decodeCursor(cursor)[0] === NO_NODE;
    const jobs = isOfJobs ? await this.#readJobs(filter.pipelineId, options, local) : [];
    if (jobs.length === 0) return await this.nodes.deadLetters.listDeadLetters(...request);
    const after = toRange(cursor, limit).after ?? undefined;
    const { records, next } = await new DeadLetterReader(new JobLetterStore(jobs, this.parts))
      .list(filter, after, limit, NO_NODE, toSelection(selected));
    if (next !== undefined) return encodeResponse(records, [NO_NODE, next], []);
    return encodeResponse(records, filter.pipelineId === "" ? [FIRST_NODE, null] : undefined, []);
  }

  async deadLetterReasons(pipelineId: string): ReturnType<Access["deadLetterReasons"]> {
    const jobs = await this.#readJobs(pipelineId, {}, true);
    const ofNodes = pipelineId !== "" && jobs.length > 0
      ? { reasons: [], isComplete: true, unreachable: [] }
      : await this.nodes.deadLetters.deadLetterReasons(pipelineId);
    const reasons = [...ofNodes.reasons, ...jobs.flatMap(countReasons)];
    return { ...ofNodes, reasons: reasons.sort(compareReasons) };
  }

  async replayDeadLetters(...request: Change): Progress {
    return await this.#changeJob("replay", ...request) ??
      await this.nodes.deadLetters.replayDeadLetters(...request);
  }

  async discardDeadLetters(...request: Change): Progress {
    return await this.#changeJob("discard", ...request) ??
      await this.nodes.deadLetters.discardDeadLetters(...request);
  }

  async searchDeadLetters(...request: Parameters<Access["searchDeadLetters"]>): Promise<Buffer> {
    const [query, cursor, limit, options] = request;
    const [job] = await this.#readJobs(query.filter.pipelineId, options);
    if (job === undefined) return await this.nodes.search.searchDeadLetters(...request);
    compileWhere(query.where);
    const result = await new DeadLetterSearch({
      ...this.parts,
      nodeId: NO_NODE,
      deadLetters: new JobLetters(job, this.parts),
      countFinished: () => 0,
    }).run(query, toRange(cursor, limit));
    return encodeSearchResult(result, toCursor(result.next), []);
  }

  listWaitingRecords(...request: Parameters<Access["listWaitingRecords"]>): Promise<Buffer> {
    return this.nodes.search.listWaitingRecords(...request);
  }

  /** Returns undefined unless the filter names a job. */
  async #changeJob(
    action: "replay" | "discard",
    ...[filter, selected, { after = "", limit = 0, ...options }]: Change
  ): Promise<Awaited<Progress> | undefined> {
    const [job] = await this.#readJobs(filter.pipelineId, options);
    if (job === undefined) return undefined;
    const range = toRange(after, limit || Infinity);
    const letters = new JobLetters(job, this.parts);
    const { count, next } = await letters[action](filter, toSelection(selected), range);
    return { count, next: toCursor(next), unreachable: [] };
  }

  /** Returns the job with this name, or for "" all that have dead letters. */
  async #readJobs(name: string, options: CallOptions, mayBeStale = false): Promise<Job[]> {
    const read = (consistency: "stale" | "linearizable"): Promise<Job[]> =>
      this.parts.plane.read(({ jobs }) => {
        if (name === "") return jobs.values().filter((it) => it.letters.length > 0).toArray();
        const job = jobs.get(name);
        return job === undefined ? [] : [job];
      }, { ...options, consistency });
    // The dead letters of pipelines must stay readable without a leader.
    const known = await read("stale");
    return mayBeStale || known.length === 0 ? known : await read("linearizable");
  }
}

function toSelection(selected: readonly SelectedRecord[] | undefined): RecordSelection {
  return new RecordSelection(selected?.map((it) => ({ ...it, id: decodeRecordId(it.id) })));
}

function toRange(cursor: string, limit: number): DeadLetterRange {
  const [, after, end = null] = cursor === "" ? [NO_NODE, null] : decodeCursor(cursor);
  return { after, end, limit };
}

function toCursor(next: DeadLetterChange["next"]): string {
  return next === undefined ? "" : encodeCursor([NO_NODE, next.after, next.end]);
}
