// The contract of sources for the readers of jobs. This suite starts the bundle, which is faster than the source.

import { DATABASE_SERVERS, openSqlite } from "../contract/steps/database_servers.ts";
import { checkJob, nightlyCopy, onceFromSqlite } from "../contract/steps/job_losses.ts";
import { jobFolder } from "../support/jobs.ts";

Deno.test("a job skips no row if a transaction commits late, or input vanishes", async (t) => {
  await using stack = new AsyncDisposableStack();
  const { path } = stack.use(await jobFolder());
  const jobs: Record<string, () => Promise<void>> = {
    "source sqlite": () => checkJob(openSqlite(stack, `${path}/once.db`), onceFromSqlite),
    "nightly copy from sqlite": () => checkJob(openSqlite(stack, `${path}/copy.db`), nightlyCopy),
  };
  for (const [name, start] of Object.entries(DATABASE_SERVERS)) {
    jobs[`nightly copy from ${name}`] = async () => checkJob(await start(stack), nightlyCopy);
  }
  // A job reports its wait only after seconds, so the jobs run at the same time.
  await Promise.all(
    Object.entries(jobs).map(([name, fn]) =>
      t.step({ name, fn, sanitizeOps: false, sanitizeResources: false, sanitizeExit: false })
    ),
  );
});
