import type { Random } from "../../../simulation/random.ts";
import type { DatabaseClient } from "../../copy/database_clients.ts";

/** What every run of a history gets. */
export type Run = {
  readonly random: Random;
  /** The number of nights, loads or steps. */
  readonly length: number;
  /** The events so far, which a failure prints. */
  readonly log: string[];
};

/** `once` runs the printed manifest. `both` alternates between the two commands. */
export type Command = "copy" | "once" | "both";

export type JobRun = Run & {
  readonly command: Command;
  /** The working directory of the jobs. */
  readonly folder: string;
  readonly target: DatabaseClient;
};

const LOGGED_CHARACTERS = 200;

export async function runLogged(
  { log }: Run,
  client: DatabaseClient,
  transactions: readonly string[],
): Promise<void> {
  for (const transaction of transactions) {
    log.push(transaction.replaceAll(/\s+/g, " ").slice(0, LOGGED_CHARACTERS));
    await client.run(transaction);
  }
}
