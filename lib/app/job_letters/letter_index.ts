/** Groups the dead letters of a job. Each line is parsed once, since the web page polls the counts. */
import { type Job, jobIdOf, type JobLetter } from "../../cluster/state/mod.ts";
import { type ReasonCount, reasonOf } from "../../engine/mod.ts";
import { readFailure } from "../rejects/mod.ts";

type Stages = readonly (readonly [stageId: string, letters: readonly JobLetter[]])[];
type Cause = { readonly stageId: string; readonly reason: string };

const CAUSES = new WeakMap<JobLetter, Cause>();
const STAGES = new WeakMap<readonly JobLetter[], Stages>();

/** Returns the letters sorted by stage, and then by number. */
export function lettersByStage(letters: readonly JobLetter[]): Stages {
  return STAGES.getOrInsertComputed(letters, () => {
    const groups = Map.groupBy(letters, (letter) => causeOf(letter).stageId);
    return [...groups].sort(([a], [b]) => a < b ? -1 : 1);
  });
}

export function countReasons(job: Job): ReasonCount[] {
  const pipelineId = jobIdOf(job);
  return lettersByStage(job.letters).flatMap(([stageId, letters]) => {
    const groups = Map.groupBy(letters, (letter) => causeOf(letter).reason);
    return [...groups].map(([reason, { length }]) => {
      return { pipelineId, stageId, reason, count: length };
    });
  });
}

function causeOf(letter: JobLetter): Cause {
  return CAUSES.getOrInsertComputed(letter, ({ line }) => {
    const { stageId, error } = readFailure(line);
    return { stageId, reason: reasonOf(error) };
  });
}
