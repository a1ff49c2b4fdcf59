import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
import type { JobSettings } from "../../../../proto/gen/conveyor_etl/job/JobSettings.ts";
import type { PutJobRequest } from "../../../../proto/gen/conveyor_etl/job/PutJobRequest.ts";
import type { TestGrpcServer } from "../../../../tests/support/grpc_server.ts";
import { PERIOD_SOURCE } from "../../../../tests/support/job_manifests.ts";
import { compileJob } from "../../../../tests/support/job_specs.ts";
import { playRun, startAttempt, withJobServer } from "../../../../tests/support/played_jobs.ts";
import { EMPTY_REPORT } from "../../../cluster/state/mod.ts";
import { toPipelineConfig } from "../pipelines/pipeline_config.ts";
import { showReport } from "../rpc/record_texts.ts";

const job_id = "job";
const YEARLY = { schedule: { cron: "@yearly" } };
const PIPELINE = compileJob(`source: ${PERIOD_SOURCE}, sink: { stdout: {} }`);

function request(settings: JobSettings = YEARLY, id = job_id): PutJobRequest {
  const stages = PIPELINE.stages.map((stage) => {
    const serviceName = stage.selector.serviceName.replace(job_id, id);
    return { ...stage, selector: { ...stage.selector, serviceName } };
  });
  return { config: { pipeline: toPipelineConfig({ ...PIPELINE, id, stages }), settings } };
}

async function failureOf(calling: Promise<unknown>): Promise<string> {
  const { code, details } = await calling.then(() => assert.fail("no error"), (error) => error);
  return `${Code[code]}: ${details}`;
}

function put(grpc: TestGrpcServer, given: PutJobRequest = request()): Promise<unknown> {
  return grpc.call(grpc.protos.jobs.PutJob, given);
}

Deno.test("the server checks the settings and derives the traits of a job", () =>
  withJobServer(async (grpc) => {
    const invalid = { schedule: { cron: "x", time_zone: "Mars" }, retries: 101, memory_bytes: 1 };
    assert.match(
      await failureOf(put(grpc, request({ ...invalid, timeout_ms: 0 }))),
      /^INVALID_ARGUMENT: .*cron: must.*time_zone: must.*retries: .*timeout_ms: .*memory_bytes: /,
    );
    assert.match(await failureOf(put(grpc, request({}))), /schedule: is missing/);
    assert.match(await failureOf(put(grpc, {})), /config: is missing/);
    await put(grpc);
    const { config, status } = await grpc.call(grpc.protos.jobs.GetJob, { job_id });
    assert.deepEqual([status?.uses_period, status?.continues], [true, false]);
    assert.deepEqual([config?.settings?.retries, config?.settings?.schedule?.time_zone], [
      2,
      "UTC",
    ]);
  }));

Deno.test("a put writes only a change, and only at the expected version", () =>
  withJobServer(async (grpc) => {
    const created = { changed: true, version: 1, manifest_files: [] };
    assert.deepEqual(await put(grpc, { ...request(), validate_only: true }), created);
    assert.deepEqual(await put(grpc, { ...request(), expected_version: 0 }), created);
    const { revision } = grpc.plane;
    assert.deepEqual(await put(grpc), { ...created, changed: false });
    const edited = request({ ...YEARLY, retries: 0 });
    assert.match(await failureOf(put(grpc, { ...edited, expected_version: 0 })), /^ABORTED/);

    const next = request({ ...YEARLY, after: [{ job_id: "first" }] });
    await put(grpc, { ...next, validate_only: true, assumed_jobs: ["first"] });
    assert.match(await failureOf(put(grpc, { ...next, assumed_jobs: ["first"] })), /not found/);
    assert.equal(grpc.plane.revision, revision);
  }));

Deno.test("a request that names what its client has seen is refused after a change", () =>
  withJobServer(async (grpc) => {
    const { RunJob, BackfillJob, CancelJob, DeleteJob } = grpc.protos.jobs;
    await put(grpc);
    const seen = { job_id, expected_last_run: 0 };
    await grpc.call(RunJob, seen);
    await playRun(grpc.plane, job_id, "succeeded");
    assert.match(await failureOf(grpc.call(RunJob, seen)), /^ABORTED: .* has run 1 by now/);
    const range = { from: "2020-01-01", to: "2022-01-01" };
    assert.match(await failureOf(grpc.call(BackfillJob, { ...seen, ...range })), /^ABORTED/);

    await grpc.call(RunJob, { job_id });
    const attempt = await startAttempt(grpc.plane, job_id);
    await grpc.plane.propose({
      type: "add_job_letters",
      ...attempt,
      letterCount: 0,
      lines: ["{}"],
    });
    assert.match(await failureOf(grpc.call(CancelJob, { job_id, number: 1 })), /ended already/);
    await grpc.call(BackfillJob, { job_id, ...range });
    const cancel = { job_id, number: 2 };
    assert.match(await failureOf(grpc.call(CancelJob, { ...cancel, only_run: true })), /backfill/);
    const expected_backfill = { start: { seconds: 0 }, end: { seconds: 60 } };
    assert.match(
      await failureOf(grpc.call(CancelJob, { ...cancel, expected_backfill })),
      /another backfill/,
    );
    assert.deepEqual(
      await grpc.call(CancelJob, cancel),
      { number: 2, cancelling: true, had_backfill: true },
    );
    assert.match(
      await failureOf(grpc.call(DeleteJob, { job_id, expected_dead_letters: 0 })),
      /^ABORTED: .* more dead letters/,
    );
  }));

Deno.test("a revision does not fit a later job of the same name and version", () =>
  withJobServer(async (grpc) => {
    const { GetJob, DeleteJob } = grpc.protos.jobs;
    await put(grpc);
    const { status } = await grpc.call(GetJob, { job_id });
    const seen = { job_id, expected_revision: status!.revision };
    await grpc.call(DeleteJob, seen);
    await put(grpc);
    assert.match(await failureOf(grpc.call(DeleteJob, seen)), /^ABORTED: .* created again/);
  }));

Deno.test("pages list each job and each run once, the newest run first", () =>
  withJobServer(async (grpc) => {
    const { ListJobs, ListRuns, RunJob } = grpc.protos.jobs;
    for (const id of ["c", "a", "b"]) await put(grpc, request(YEARLY, id));
    for (const id of ["a", "b", "a", "c", "a"]) {
      await grpc.call(RunJob, { job_id: id });
      await playRun(grpc.plane, id, "succeeded");
    }
    const first = await grpc.call(ListJobs, { limit: 2, recent_runs: 2 });
    assert.deepEqual([first.next, first.total], ["b", 3]);
    assert.deepEqual(first.jobs[0]?.recent_runs.map(({ number }) => number), [2, 3]);
    const second = await grpc.call(ListJobs, { after: first.next });
    assert.deepEqual([second.jobs.map((it) => it.job_id), second.next], [["c"], ""]);

    for (const limit of [1, 2, 5]) {
      const listed: string[] = [];
      let after = "";
      do {
        const { runs, next } = await grpc.call(ListRuns, { after, limit });
        listed.push(...runs.map((run) => run.job_id + run.number));
        after = next;
      } while (after !== "");
      assert.deepEqual(listed, ["a3", "c1", "a2", "b1", "a1"]);
    }
    assert.match(await failureOf(grpc.call(ListRuns, { after: "x" })), /^INVALID_ARGUMENT: after/);
  }));

Deno.test("a client that may see no records gets the cause, and no log or cursor", () => {
  const table = { name: "t", action: "loaded", rows: 1, dead: 0, cursor: "secret" };
  const report = { ...EMPTY_REPORT, error: "bad: secret", cause: "bad", log: "secret" };
  const shown = showReport({ ...report, tables: [table] }, { seesRecords: false });
  assert.equal(shown.error, "bad");
  assert.doesNotMatch(JSON.stringify(shown), /secret/);
});
