import assert from "node:assert/strict";
import { VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { createProblem } from "../../../base/mod.ts";
import type { Invocation } from "../command.ts";
import type { Io } from "../io.ts";
import { runJobCommand } from "./job_command.ts";
import { ProblemReport } from "./problem_report.ts";

const REPEAT = createProblem("input_read_again", { pipelineId: "p", stageId: "s", text: "again" });

function setUp(env = {}) {
  const time = new VirtualTime();
  const printed: string[] = [];
  const io = {
    clock: time,
    timers: time,
    env,
    readFile: () => undefined,
    err: (text: string) => printed.push(text),
  };
  return { time, printed, io: io as unknown as Io };
}

function failingOn(effect: string): Invocation {
  return {
    flagValues: new Map([["fail-on", [effect]]]),
    files: [],
    args: ["env:SHOP", "postgres://u:hidden@db"],
  } as unknown as Invocation;
}

Deno.test("a running job prints each warning once, within two seconds, the worst first", async () => {
  const { time, printed, io } = setUp();
  const problems = new ProblemReport(io);
  problems.warn(createProblem("index_missing", { text: "slow" }));
  problems.warn(REPEAT);
  problems.warn(REPEAT);
  await time.advance(2_000);
  assert.deepEqual(printed, ["warning: p/s: again\n", "warning: slow\n"]);
});

Deno.test("flags follow the options of a message once, and never its words", () => {
  const { printed, io } = setUp();
  const problems = new ProblemReport(io);
  problems.formatFlags = ({ options }) => options ? "--key" : "";
  problems.printErrors("set key\n");
  for (const text of ["a", "b"]) problems.warn({ ...REPEAT, text, options: [["key"]] });
  problems.flush();
  assert.equal(printed.join(""), "set key\nwarning: p/s: a\n  with copy: --key\nwarning: p/s: b\n");
});

Deno.test("--fail-on changes only a success, for its effect and the worse ones", async () => {
  const run = (effect: string, exitCode: number) =>
    runJobCommand(failingOn(effect), setUp().io, (problems) => {
      problems.warn(REPEAT);
      return Promise.resolve(exitCode);
    });
  assert.equal(await run("loss", 0), 0);
  assert.equal(await run("repeat", 0), 4);
  assert.equal(await run("advice", 0), 4);
  assert.equal(await run("advice", 3), 3);
  await assert.rejects(run("lost", 0), /--fail-on: must be one of loss, /);
});

Deno.test("a job that has lost or changed records never ends with 0", async () => {
  for (const code of ["input_missed", "target_differs"] as const) {
    const invocation = { ...failingOn("loss"), flagValues: new Map() };
    const exitCode = await runJobCommand(invocation, setUp().io, (problems) => {
      problems.warn(createProblem(code, { text: "wrong" }));
      return Promise.resolve(0);
    });
    assert.equal(exitCode, 4, code);
  }
});

Deno.test("a job that throws prints its warnings, and has the error among its problems", async () => {
  const { printed, io } = setUp();
  let report: ProblemReport | undefined;
  const running = runJobCommand(failingOn("loss"), io, (problems) => {
    report = problems;
    problems.warn(REPEAT);
    return Promise.reject(new Error("disk full"));
  });
  await assert.rejects(running, /disk full/);
  assert.deepEqual(printed, ["warning: p/s: again\n"]);
  assert.deepEqual(report?.all.map(({ code }) => code), ["input_read_again", "job_failed"]);
});

Deno.test("only a job that fails posts its problems, without records or passwords", async () => {
  const posts: string[] = [];
  await using server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    async (request) => {
      posts.push(await request.text());
      return new Response(null, { status: 500 });
    },
  );
  const { io, printed } = setUp({
    CONVEYOR_ALERTS__URL: `http://127.0.0.1:${server.addr.port}/hidden`,
  });
  // Pauses end at once, and the time limit of a request never does.
  io.timers.after = (ms, callback) => {
    if (ms < 10_000) queueMicrotask(callback);
    return () => {};
  };
  await runJobCommand(failingOn("loss"), io, () => Promise.resolve(0));
  const error = new Error("row 3 is invalid: hidden");
  await assert.rejects(runJobCommand(failingOn("loss"), io, () => Promise.reject(error)), error);
  assert.deepEqual(posts, Array(3).fill(posts[0]), "one message has three attempts");
  const { job, exit_code, problems: [{ code, text }] } = JSON.parse(posts[0]!);
  assert.deepEqual([job, exit_code, code, text], [
    "copy env:SHOP …",
    1,
    "job_failed",
    "An error or a signal has ended a job, or a part of it.",
  ]);
  assert.doesNotMatch(posts[0]!, /hidden/);
  assert.deepEqual(printed, ["warning: cannot call alerts.url: status 500\n"]);
});

Deno.test("only a job that succeeds requests the heartbeat", async () => {
  let count = 0;
  await using server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    () => new Response(String(++count)),
  );
  const { io } = setUp({ CONVEYOR_ALERTS__HEARTBEAT_URL: `http://127.0.0.1:${server.addr.port}/` });
  for (const exitCode of [1, 0, 3]) {
    await runJobCommand(failingOn("loss"), io, () => Promise.resolve(exitCode));
  }
  await runJobCommand({ ...failingOn("loss"), dryRun: true }, io, () => Promise.resolve(0));
  assert.equal(count, 1);
});
