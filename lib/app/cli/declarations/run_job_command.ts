import { type CliCommand, ID } from "../command.ts";

/** Without the word `job`, `run` starts a node; see `selectProgram`. */
export const RUN_JOB: CliCommand = {
  name: "run",
  summary: "Run a job of the cluster now, and wait for it",
  description: "Prints the result and the log of each run. A job that uses periods runs the last " +
    "complete one, or those from --from to --to. Ctrl-C ends only this command; `cancel job` " +
    "ends the run. Without the word job, `run` starts a node.",
  exitCodes: `  0  succeeded; for a backfill, the worst of its runs counts
  1  failed or cancelled
  2  invalid command line
  3  finished, with dead letters
  4  finished, but records are lost or changed`,
  arguments: [{ name: "job", isRequired: true, choices: ["job"] }, ID],
  flags: ["from", "to", "from-start", "if-revision", "if-run", "no-wait", "output", "server"],
  flagHelp: {
    from: "Run the periods that start at or after this date or time, in the job's time zone",
    to: "End of that range; a period that starts then is not included",
    "from-start": "Forget where the last run ended, and read everything again",
  },
  flagValueNames: { from: "TIME", to: "TIME" },
  examples: [
    ["Run a job now", "run job payments"],
    ["Run the periods of one week", "run job payments --from 2026-03-01 --to 2026-03-08"],
    ["Only request the run", "run job payments --no-wait"],
  ],
  topics: [["jobs", "Scheduled jobs"]],
  load: () => import("../commands/jobs/run.ts"),
};
