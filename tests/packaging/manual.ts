import assert from "node:assert/strict";

type Output = { readonly stdout: string; readonly stderr: string };

/** Checks that a distribution has the pages, which a search reads all of, and the example files. */
export async function assertManual(run: (...args: string[]) => Promise<Output>): Promise<void> {
  const cases: Readonly<Record<string, RegExp>> = {
    "steps/postgres": /^# postgres\n/,
    "--search=crontab": /^help nightly-loads /m,
    "config/deploy/systemd/conveyor-etl-router-worker@.service": /^\[Service\]$/m,
  };
  for (const [argument, expected] of Object.entries(cases)) {
    const { stdout, stderr } = await run("help", argument);
    assert.match(stdout, expected, `help ${argument}: ${stderr}`);
  }
}
