import type { Clock } from "../../base/mod.ts";
import { NO_PROBLEMS, type StageProblem, StageProblems } from "../../steps/mod.ts";
import type { PipelineBacklog } from "../buffer/mod.ts";
import type { RecordRouter } from "../record_router.ts";
import { describeRepeats } from "../store/move_repeats.ts";

/** The problems of a backlog, which its source stages show. Each dates from the first read that finds it. */
export class BacklogProblems {
  readonly #found = new WeakMap<PipelineBacklog, StageProblems>();
  readonly #repeatedCounts = new WeakMap<PipelineBacklog, number>();

  constructor(private readonly records: RecordRouter, private readonly clock: Clock) {}

  read(backlog: PipelineBacklog, isJob: boolean): readonly StageProblem[] {
    const { unreportedRepeats, repeatedCount } = backlog;
    // A job always reads faster than it delivers.
    const lackOfRoom = isJob ? undefined : this.#describeLackOfRoom(backlog);
    if (lackOfRoom === undefined && unreportedRepeats === 0) {
      this.#found.delete(backlog);
      return NO_PROBLEMS;
    }
    const problems = this.#found.getOrInsertComputed(backlog, () => new StageProblems(this.clock));
    if (lackOfRoom === undefined) problems.delete("room");
    else problems.set("room", { code: "backpressure", text: lackOfRoom });
    if (unreportedRepeats === 0) problems.delete("moved");
    else if (this.#repeatedCounts.get(backlog) !== repeatedCount) {
      this.#repeatedCounts.set(backlog, repeatedCount);
      const text = describeRepeats(unreportedRepeats);
      problems.set("moved", { code: "records_sent_again", text, isEvent: true });
    }
    return problems.list();
  }

  #describeLackOfRoom(backlog: PipelineBacklog): string | undefined {
    const { buffer: { flow }, intake, pipelines, nodeId } = this.records;
    const { pipelineId, capacity } = backlog;
    if (!pipelines.get(pipelineId)?.spec.enabled) return undefined;
    const free = flow.freeCapacity([backlog]);
    if (free > 0 && !intake.hasWaitingPost(pipelineId)) return undefined;
    const [full, { used, limit }, setting] = free < capacity.free
      ? [`node ${nodeId}`, flow.capacity, "buffer.max_total_records, which all pipelines share"]
      : ["the pipeline", capacity, "maxBufferedRecords or buffer.max_per_stage"];
    return `waits for room: ${full} has ${used} records, and the limit is ${limit} (${setting})`;
  }
}
