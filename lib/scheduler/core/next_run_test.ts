import assert from "node:assert/strict";
import type { Run } from "../../cluster/state/mod.ts";
import { after, Jobs, MINUTE, START } from "./fixtures_test.ts";
import { findNextRun, requestRun } from "./next_run.ts";

const minuteOf = (time: number | undefined) => ((time ?? NaN) - START) / MINUTE;
const minutesOf = ({ period }: Run) => [minuteOf(period?.start), minuteOf(period?.end)];

Deno.test("a slot opens once, also for two leaders and after the clock is set back", () => {
  const jobs = new Jobs();
  jobs.put("a");
  assert.equal(jobs.open("a"), undefined);
  const late = findNextRun(jobs.at(1).get("a"), jobs.state.jobs, jobs.now)!;
  assert.equal(minuteOf(jobs.run("a").slot), 1);
  assert.equal(jobs.try(late).ok, false);
  assert.equal(jobs.at(0).open("a"), undefined);
  assert.equal(jobs.at(1).open("a"), undefined);
});

Deno.test("a job that a clock has sent into the future is late", () => {
  const jobs = new Jobs();
  jobs.put("a");
  jobs.at(60).run("a");
  assert.deepEqual(jobs.at(2).problems("a"), ["job_late"]);
});

Deno.test("after downtime a job runs once, and its history has the skipped slots", () => {
  const jobs = new Jobs();
  jobs.put("a");
  assert.equal(minuteOf(jobs.at(10).run("a").slot), 10);
  assert.equal(jobs.open("a"), undefined);
  const [skipped] = jobs.get("a").history;
  assert.deepEqual(skipped?.skipped, { first: START + MINUTE, last: START + 9 * MINUTE, count: 9 });
});

Deno.test("a job with periods runs each missed one, and a new schedule leaves no gap", () => {
  const jobs = new Jobs();
  jobs.put("a", {}, { usesPeriod: true });
  jobs.at(3);
  assert.deepEqual([1, 2, 3].map(() => minutesOf(jobs.run("a"))), [[0, 1], [1, 2], [2, 3]]);
  jobs.at(12).put("a", { schedule: { cron: "*/5 * * * *", timeZone: "UTC" } }, {
    usesPeriod: true,
  });
  assert.deepEqual([1, 2].map(() => minutesOf(jobs.run("a"))), [[3, 5], [5, 10]]);
});

Deno.test("a new schedule has no missed slots, and a pause keeps them", () => {
  const jobs = new Jobs();
  jobs.put("a", { schedule: { cron: "@yearly", timeZone: "UTC" } });
  jobs.at(10).put("a");
  assert.equal(jobs.open("a"), undefined);
  jobs.apply({ type: "pause_job", jobId: "a", isPaused: true });
  assert.equal(jobs.at(20).open("a"), undefined);
  jobs.apply({ type: "pause_job", jobId: "a", isPaused: false });
  assert.equal(minuteOf(jobs.run("a").slot), 20);
});

Deno.test("a backfill runs in order between the slots, and mends a failed period", () => {
  const jobs = new Jobs();
  jobs.put("a", {}, { usesPeriod: true });
  jobs.at(1).run("a", "failed");
  assert.deepEqual(jobs.problems("a"), ["job_run_failed"]);
  jobs.at(2).run("a");
  assert.deepEqual(jobs.problems("a"), ["job_periods_missing"]);
  jobs.apply({
    type: "start_backfill",
    jobId: "a",
    range: { start: START - MINUTE, end: START + MINUTE },
  });
  const runs = [jobs.run("a"), jobs.at(3).run("a"), jobs.run("a")];
  assert.deepEqual(runs.map(minutesOf), [[-1, 0], [2, 3], [0, 1]]);
  assert.equal(jobs.open("a"), undefined);
  assert.deepEqual(jobs.problems("a"), []);
});

Deno.test("a job waits for the slot of the job before it, also through one without a schedule", () => {
  const jobs = new Jobs();
  jobs.put("a");
  jobs.put("b", { schedule: undefined, after: after("a") });
  jobs.put("c", { after: after("b") });
  for (const minute of [1, 2]) {
    assert.equal(jobs.at(minute).waitsFor("c"), "job a, which has not finished its slot");
    assert.equal(jobs.open("b"), undefined);
    jobs.run("a");
    assert.equal(jobs.waitsFor("c"), "job b, which has not finished its slot");
    jobs.run("b");
    assert.equal(minuteOf(jobs.run("c").slot), minute);
  }
});

Deno.test("a job that takes longer than its interval does not starve the next one", () => {
  const jobs = new Jobs();
  jobs.put("a");
  jobs.put("b", { after: after("a") });
  jobs.at(1).open("a");
  jobs.at(3).end("a", "succeeded");
  jobs.open("a");
  assert.ok(jobs.open("b"));
});

Deno.test("a failure holds later jobs back until a run by hand succeeds", () => {
  const jobs = new Jobs();
  jobs.put("a");
  jobs.put("b", { after: after("a") });
  jobs.at(1).run("a", "failed");
  assert.equal(jobs.waitsFor("b"), "job a, which has failed");
  jobs.apply(requestRun(jobs.get("a"), jobs.now, false));
  assert.equal(jobs.open("b"), undefined);
  jobs.end("a", "succeeded");
  assert.ok(jobs.open("b"));
});

Deno.test("dead letters are not retried, and hold back only the jobs that do not allow them", () => {
  const jobs = new Jobs();
  jobs.put("a", { retries: 3 }, { continues: true });
  jobs.put("strict", { after: after("a") });
  jobs.put("lenient", { after: [{ jobId: "a", allowsDeadLetters: true }] });
  jobs.at(1).run("a", "dead_letters");
  assert.equal(jobs.get("a").current, undefined);
  assert.deepEqual(jobs.problems("a"), ["dead_letters"]);
  assert.equal(jobs.waitsFor("strict"), "job a, which has dead letters");
  assert.ok(jobs.open("lenient"));
  jobs.apply({
    type: "change_job_letters",
    jobId: "a",
    discarded: [],
    replayed: [{ number: 1, line: undefined }],
  });
  assert.equal(jobs.run("a", "failed").trigger, "replay");
  assert.equal(jobs.open("a"), undefined);
  assert.equal(jobs.open("strict"), undefined);
  jobs.apply({ type: "change_job_letters", jobId: "a", discarded: [1], replayed: [] });
  assert.ok(jobs.open("strict"));
});

Deno.test("a period waits for the same period of the job before it", () => {
  const jobs = new Jobs();
  jobs.put("a", {}, { usesPeriod: true });
  jobs.put("b", { after: after("a") }, { usesPeriod: true });
  jobs.at(3).run("a");
  jobs.run("a", "failed");
  jobs.run("a");
  assert.deepEqual(minutesOf(jobs.run("b")), [0, 1]);
  assert.match(jobs.waitsFor("b") ?? "", /^job a, which lacks the period/);
  jobs.apply({ type: "dismiss_job_loss", jobId: "a", upTo: 3 });
  assert.deepEqual(minutesOf(jobs.run("b")), [1, 2]);
});

Deno.test("a job is late if it finds no node, waits for a paused job, or exceeds its limit", () => {
  const jobs = new Jobs();
  jobs.put("a");
  jobs.put("paused");
  jobs.apply({ type: "pause_job", jobId: "paused", isPaused: true });
  jobs.put("b", { after: after("paused") });
  jobs.put("slow", { lateMs: 2 * MINUTE });
  jobs.at(1).open("a");
  jobs.open("slow");
  jobs.start("slow");
  const all = () => ["a", "paused", "b", "slow"].map((id) => jobs.problems(id).join());
  jobs.at(2);
  assert.deepEqual(all(), ["", "", "", ""]);
  jobs.at(7);
  assert.deepEqual(all(), ["job_late", "", "job_late", "job_late"]);
});
