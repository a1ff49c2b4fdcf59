import { findJob } from "../../../api/operations/find_job.ts";
import { withClient } from "../client.ts";
import type { CliCommand, Invocation } from "../command.ts";
import { CommandError } from "../errors.ts";
import type { Io } from "../io.ts";

/** Returns an error that says so if the pipeline that a command has not found is a job. */
export async function explainJobName(
  name: string,
  command: CliCommand,
  { servers }: Invocation,
  io: Io,
): Promise<CommandError | undefined> {
  // The first error says more than one of this call.
  const job = await withClient(servers, io, (client) => findJob(client, name)).catch(() => {});
  if (job === undefined) return undefined;
  const choices = command.arguments[0]?.choices ?? [];
  const keyword = choices.find((it) => it === "job" || it === "jobs");
  const remedy = keyword === undefined
    ? `see "describe job ${name}"`
    : `use "${command.name} ${keyword} ${name}"`;
  return new CommandError(`${JSON.stringify(name)} is a job, not a pipeline; ${remedy}`);
}
