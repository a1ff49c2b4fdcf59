import assert from "node:assert/strict";
import { JOB_LIMITS, nodeId } from "../../base/mod.ts";
import { restore } from "../../cluster/state/fixtures_test.ts";
import { appendToLog, EMPTY_REPORT } from "../../cluster/state/mod.ts";
import { findBackfill } from "../../model/job/mod.ts";
import { findClaimDelay } from "./claims.ts";
import { ExpiryWatch } from "./expiry_watch.ts";
import { findJobProblems } from "./job_problems.ts";
import { requestRun } from "./next_run.ts";
import { after, Jobs, MINUTE, START } from "./fixtures_test.ts";

function withRun(
  ...[settings, traits]: [Parameters<Jobs["put"]>[1]?, Parameters<Jobs["put"]>[2]?]
) {
  const jobs = new Jobs();
  jobs.put("a", settings, traits);
  jobs.at(1).open("a");
  return jobs;
}

Deno.test("failed attempts are retried with a doubling delay, and a stop does not count", () => {
  const jobs = withRun({ retries: 2, backoffMs: 10 });
  const delays = (["failed", "stopped", "failed"] as const).map((ending) => {
    jobs.end("a", ending);
    return jobs.get("a").current!.dueAt - jobs.now;
  });
  assert.deepEqual(delays, [10, 0, 20]);
  assert.deepEqual(jobs.problems("a"), []);
  jobs.end("a", "failed");
  assert.equal(jobs.get("a").history[0]?.status, "failed");
  assert.deepEqual(jobs.problems("a"), ["job_run_failed"]);
});

Deno.test("a job that only appends is retried only before its first write", () => {
  const jobs = withRun({ retries: 5 }, { isRepeatable: false });
  jobs.end("a", "failed", false);
  assert.equal(jobs.get("a").current?.status, "waiting");
  jobs.end("a", "stopped", true);
  assert.match(jobs.get("a").history[0]?.report.error ?? "", /so it is not retried/);
});

Deno.test("a loss stays a problem after later runs, until it is dismissed", () => {
  const jobs = withRun({ retries: 5 });
  jobs.end("a", "incorrect");
  jobs.at(2).run("a");
  jobs.apply({ type: "dismiss_job_loss", jobId: "a", upTo: 0 });
  assert.deepEqual(jobs.problems("a"), ["job_incorrect"]);
  jobs.apply({ type: "dismiss_job_loss", jobId: "a", upTo: 1 });
  assert.deepEqual(jobs.problems("a"), []);
});

Deno.test("an attempt expires only after its lease, and is fenced from then on", () => {
  const jobs = withRun({ retries: 1 });
  const key = jobs.start("a");
  const renewal = {
    type: "renew_attempt",
    ...key,
    finished: 1,
    share: undefined,
    log: undefined,
  } as const;
  const watch = new ExpiryWatch();
  watch.observe(jobs.state.jobs.values(), 0);
  assert.deepEqual(watch.findExpired(1_499), []);
  const [early] = watch.findExpired(1_500);
  jobs.apply(renewal);
  assert.equal(jobs.try(early!).ok, false);
  watch.observe(jobs.state.jobs.values(), 1_500);
  jobs.apply(watch.findExpired(3_000)[0]!);
  assert.equal(jobs.try(renewal).ok, false);
  assert.equal(
    jobs.try({ type: "add_job_letters", ...key, letterCount: 0, lines: ["{}"] }).ok,
    false,
  );
});

Deno.test("a cancelled run keeps its attempt until the process has ended", () => {
  const jobs = withRun({ retries: 5 });
  jobs.start("a");
  assert.equal(jobs.try({ type: "cancel_run", jobId: "a", number: 7 }).ok, false);
  jobs.apply({ type: "cancel_run", jobId: "a", number: 1 });
  assert.equal(jobs.at(5).open("a"), undefined);
  assert.equal(jobs.try({ type: "delete_job", jobId: "a", expectedVersion: undefined }).ok, false);
  jobs.end("a", "failed");
  assert.equal(jobs.get("a").history[0]?.status, "cancelled");
});

Deno.test("after refuses a cycle, an unknown job, and the deletion of a job that another waits for", () => {
  const jobs = new Jobs();
  jobs.put("a");
  jobs.put("b", { after: after("a") });
  const refusalOf = (command: Parameters<Jobs["try"]>[0]) => Object(jobs.try(command)).message;
  assert.match(refusalOf(jobs.toPut("a", { after: after("b") })), /a after b after a/);
  assert.match(refusalOf(jobs.toPut("c", { after: after("x") })), /job "x" not found/);
  assert.match(
    refusalOf({ type: "delete_job", jobId: "a", expectedVersion: undefined }),
    /"b" runs after "a"/,
  );
  assert.match(
    refusalOf({ type: "create_pipeline", spec: jobs.get("a").spec.pipeline }),
    /is a job/,
  );
});

Deno.test("the history, a log and the dead letters of a job are bounded", () => {
  const jobs = withRun();
  const key = jobs.start("a");
  const add = (letterCount: number, count: number) =>
    jobs.try({ type: "add_job_letters", ...key, letterCount, lines: Array(count).fill("{}") }).ok;
  assert.deepEqual([add(0, JOB_LIMITS.deadLetters), add(0, JOB_LIMITS.deadLetters)], [true, true]);
  assert.equal(add(JOB_LIMITS.deadLetters, 1), false);
  jobs.put("b");
  for (let minute = 2; minute < 2 + JOB_LIMITS.historyRuns + 10; minute++) jobs.at(minute).run("b");
  assert.equal(jobs.get("b").history.length, JOB_LIMITS.historyRuns);
  const log = appendToLog(appendToLog("first", "😀".repeat(JOB_LIMITS.logLength)), "last");
  assert.ok(log.length <= JOB_LIMITS.logLength && log.isWellFormed());
  assert.match(log, /^first.*lines left out.*last$/s);
});

Deno.test("a snapshot has a job with its run, dead letters and directory", () => {
  const jobs = withRun({ retries: 1 }, { continues: true });
  const key = jobs.start("a");
  jobs.apply({ type: "add_job_letters", ...key, letterCount: 0, lines: ["{}", "[]"] });
  jobs.apply({
    type: "stage_checkpoint",
    uploadId: "u",
    bytes: 2,
    part: 0,
    data: Uint8Array.of(1, 2),
  });
  const upload = { uploadId: "u", parts: 1 };
  jobs.apply({
    type: "end_attempt",
    ...key,
    ending: "failed",
    mayHaveWritten: true,
    report: EMPTY_REPORT,
    upload,
    isKeptOnNode: false,
    removedLetters: [1],
  });
  jobs.start("a");
  const { spec: _, ...restored } = restore(jobs.state).jobs.get("a")!;
  assert.deepEqual({ ...restored, spec: jobs.get("a").spec }, jobs.get("a"));
  assert.deepEqual([restored.memory.chunks, restored.letters.map(({ line }) => line)], [[
    Uint8Array.of(1, 2),
  ], ["[]"]]);
});

Deno.test("a node keeps its directory of a job only while no other node has had an attempt", () => {
  const jobs = withRun({ retries: 9 }, { continues: true });
  const directories = [1, 1, 2, 1].map((node) => {
    jobs.start("a", node);
    jobs.end("a", "failed");
    return jobs.get("a").memory.directoryId;
  });
  assert.deepEqual(directories.map((it) => directories.indexOf(it)), [0, 0, 2, 3]);
});

Deno.test("a run goes to a worker if one responds, and to the node with the fewest runs", () => {
  const job = withRun().get("a");
  const delays = (workers: number[], pinned = 0) =>
    [1, 2, 3].map((id) =>
      findClaimDelay({
        ...job,
        spec: { ...job.spec, pipeline: { ...job.spec.pipeline, nodeId: pinned } },
      }, {
        nodeId: nodeId(id),
        members: [1, 2, 3].map((it) => ({ id: nodeId(it), isWorker: workers.includes(it) })),
        runningCounts: new Map([[nodeId(1), 2], [nodeId(3), 1]]),
        isRemoved: () => false,
      })
    );
  assert.deepEqual(delays([]), [400, 0, 200]);
  assert.deepEqual(delays([3]), [Infinity, Infinity, 0]);
  assert.deepEqual(delays([3], 1), [0, Infinity, Infinity]);
});

Deno.test("a job that only appends runs no period twice, also after a failure", () => {
  const jobs = withRun({}, { usesPeriod: true, isRepeatable: false });
  jobs.end("a", "failed", true);
  jobs.at(2).open("a");
  jobs.end("a", "failed", false);
  const backfill = (from: number, to: number) =>
    jobs.try({
      type: "start_backfill",
      jobId: "a",
      range: { start: START + from * MINUTE, end: START + to * MINUTE },
    });
  assert.match(Object(backfill(-5, 1)).message, /has added rows of that time already/);
  assert.match(Object(backfill(1, 3)).message, /adds the rows of that time at its slot/);
  assert.ok(backfill(1, 2).ok);
  jobs.run("a");
  assert.match(Object(jobs.try(requestRun(jobs.get("a"), jobs.now, false))).message, /twice/);
});

Deno.test("a directory is behind after an attempt on a lost node, until a run finishes", () => {
  const jobs = withRun({ retries: 9 }, { continues: true });
  const states = [1, 1, 2, 2].map((node) => {
    jobs.start("a", node);
    jobs.end("a", "failed");
    return jobs.get("a").memory.isBehind;
  });
  assert.deepEqual(states, [false, false, true, true]);
  jobs.end("a", "succeeded");
  assert.equal(jobs.get("a").memory.isBehind, false);
});

Deno.test("the remedy of a failed period is a backfill that is accepted", () => {
  const jobs = new Jobs();
  const remedy = () => findJobProblems(jobs.get("a"), jobs.state.jobs, jobs.now)[0]?.remedy ?? "";
  jobs.put("a", {}, { usesPeriod: true, isRepeatable: false });
  jobs.at(1).run("a", "failed");
  assert.match(remedy(), /then give its sink replaceWhere, replace or a key, and run job a --from/);
  const schedule = { cron: "40 * * * * *", timeZone: "UTC" };
  jobs.put("a", { schedule }, { usesPeriod: true });
  const [, from = "", to = ""] = /then run job a --from (\S+) --to (\S+)$/.exec(remedy()) ?? [];
  const range = findBackfill(schedule, { from, to }, jobs.now, jobs.get("a").missing);
  assert.deepEqual(range, { start: START, end: START + MINUTE });
  jobs.apply({ type: "start_backfill", jobId: "a", range });
  while (jobs.get("a").backfill !== undefined) jobs.run("a");
  assert.deepEqual(jobs.problems("a"), []);
});
