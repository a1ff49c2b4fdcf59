import type { JobStatus__Output } from "../../../../proto/gen/conveyor_etl/job/JobStatus.ts";
import type { ClusterClient } from "../client.ts";
import { CommandError } from "../errors.ts";
import type { Io } from "../io.ts";
import { RunFollower } from "../runs/follow_runs.ts";

/**
 * Waits for the runs that replay the dead letters of a job. `before` is its status before the request.
 * Returns how many have failed again. Throws CommandError if a run has not finished its work.
 */
export async function awaitJobReplay(
  client: ClusterClient,
  { job_id: id, last_run: last }: JobStatus__Output,
  io: Io,
): Promise<number> {
  const isUnfinished = last?.status === "waiting" || last?.status === "running";
  const lastEnded = (last?.number ?? 0) - Number(isUnfinished);
  let failed = 0;
  for await (const run of new RunFollower(client, id, io).followReplays(lastEnded)) {
    if (run === undefined) {
      throw new CommandError(`the outcome of the replay is unknown; see "dead list ${id}"`);
    }
    if (run.status !== "succeeded" && run.status !== "dead_letters") {
      const cause = run.error === "" ? "" : `: ${run.error}`;
      throw new CommandError(
        `the replay has ended as ${run.status}${cause}; see "describe job ${id} --run ${run.number}"`,
      );
    }
    failed += run.dead;
  }
  return failed;
}
