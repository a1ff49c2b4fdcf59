/** The part of the sinks' contract that needs a process: a job that stands still repeats nothing. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { testContext } from "../../../lib/steps/fixtures_test.ts";
import { jobFolder, start, writeManifest } from "../../support/jobs.ts";
import { until } from "../../support/until.ts";
import { type Open, payloadOf, type SinkSystem } from "./contract.ts";

/** Longer than the lease of an owner. With `PAUSE_MS=65000`, it also exceeds the time limits of calls. */
export const PAUSE_MS: number = Number(Deno.env.get("PAUSE_MS") ?? 6_000);
const RECORD_COUNT = 3_000;

export const PAYLOADS: readonly string[] = Array.from(
  { length: RECORD_COUNT },
  (_, i) => payloadOf(i + 1),
);

/** Writes a job whose batches are so small that it is nearly always in a call. */
export async function writeJob(folder: string, sink: object, payloads = PAYLOADS): Promise<void> {
  await Deno.writeTextFile(`${folder}/in.jsonl`, payloads.map((it) => `${it}\n`).join(""));
  const stage = JSON.stringify({ ...sink, batch: { maxRecords: 3 } });
  await writeManifest(folder, `source: { file: in.jsonl }, sink: ${stage}`);
}

/** `overrides` replaces options of the sink, such as a key that would hide a repeat. */
export async function assertPauseRepeatsNothing(
  name: string,
  open: Open<SinkSystem>,
  overrides?: object,
): Promise<void> {
  await using folder = await jobFolder();
  await using cleanUp = new AsyncDisposableStack();
  const system = await open(folder.path, testContext({ folder: folder.path }));
  cleanUp.defer(async () => void await system.close?.());
  const options = overrides ? { ...system.options as object, ...overrides } : system.options;
  await writeJob(folder.path, { [name]: options });
  // Without a data directory, a job replaces its files only at the end.
  const job = start(folder.path, ["--data-dir", "state"]);
  cleanUp.use(job.child);
  await job.close();
  let output = "";
  void job.ended.then(({ err }) => output = err);
  // The job stands still during each read, so it cannot end before the pause.
  const writtenCount = await until("the first records", async () => {
    assert.equal(output, "", "the job has ended before the pause");
    job.child.kill("SIGSTOP");
    const count = await countWritten(system);
    if (count > 1) return count;
    job.child.kill("SIGCONT");
    return undefined;
  }, { everyMs: 20 });
  if (system.hang !== undefined) {
    // The job runs into a call that hangs, and the response arrives during the pause.
    const respond = await system.hang();
    job.child.kill("SIGCONT");
    await sleep(300);
    job.child.kill("SIGSTOP");
    await respond();
  }
  await sleep(PAUSE_MS);
  job.child.kill("SIGCONT");
  const { code, err } = await job.ended;
  assert.ok(writtenCount < RECORD_COUNT, "the pause came after the last call");
  assert.equal(code, 0, err);
  assert.deepEqual((await system.read()).toSorted(), PAYLOADS.toSorted());
  assert.doesNotMatch(err, /cancelled|no answer|twice/);
}

async function countWritten(system: SinkSystem): Promise<number> {
  try {
    return (await system.read()).length;
  } catch {
    // The file does not exist yet, or the job has locked it.
    return 0;
  }
}
