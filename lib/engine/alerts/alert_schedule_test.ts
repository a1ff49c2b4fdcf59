import assert from "node:assert/strict";
import { createProblem, nodeId, type Problem } from "../../base/mod.ts";
import type { Alert } from "../../cluster/state/mod.ts";
import { AlertSchedule } from "./alert_schedule.ts";

const blocked = (pipelineId: string, sinceS = 0, node = 1) =>
  createProblem("stage_blocked", {
    pipelineId,
    nodeId: nodeId(node),
    since: sinceS * 1_000,
    text: "",
  });
const absent = (node: number) =>
  createProblem("node_absent", { nodeId: nodeId(node), since: 0, text: "" });

/** Checks every 5 s, and returns the messages. */
function run(seconds: number, problemsAt: (s: number) => Problem[], electionsAt: number[] = []) {
  const open = new Map<string, Alert>();
  const messages: string[] = [];
  let schedule = new AlertSchedule(60_000);
  for (let s = 0; s <= seconds; s += 5) {
    if (electionsAt.includes(s)) schedule = new AlertSchedule(60_000);
    const now = s * 1_000;
    const { started, ended } = schedule.observe({
      problems: problemsAt(s),
      open,
      monotonic: now,
      wall: now,
    });
    for (const alert of started) open.set(alert.id, { ...alert, isSent: true });
    for (const { id } of ended) open.delete(id);
    if (started.length > 0) messages.push(`${s}: ${started.length} started`);
    if (ended.length > 0) messages.push(`${s}: ${ended.length} ended`);
  }
  return messages;
}

Deno.test("a problem is announced when it has lasted, and when it has stayed away", () => {
  assert.deepEqual(run(600, (s) => s < 60 ? [blocked("p")] : []), []);
  assert.deepEqual(run(600, (s) => s <= 100 ? [blocked("p")] : []), [
    "60: 1 started",
    "160: 1 ended",
  ]);
});

Deno.test("an outage that reaches 200 pipelines within 25 s is one message", () => {
  const problemsAt = (s: number) =>
    Array.from({ length: 200 }, (_, i) => i).filter((i) => s >= i / 8 && s <= 300 + i / 8)
      .map((i) => blocked(`p${i}`));
  assert.deepEqual(run(600, problemsAt), ["85: 200 started", "380: 200 ended"]);
});

Deno.test("a problem that flaps for a day makes few messages, whatever its period", () => {
  for (const period of [60, 100, 150, 300, 900, 3_000]) {
    const messages = run(
      90_000,
      (s) => s < 86_000 && s % period < period / 2 ? [blocked("p")] : [],
    );
    assert.ok(messages.length >= 2 && messages.length <= 8, `${period} s: ${messages}`);
    assert.match(messages.at(-1)!, /ended/);
  }
});

Deno.test("a new leader neither loses nor repeats a start or an end", () => {
  const messages = run(600, (s) => s <= 200 ? [blocked("p")] : [], [30, 55, 100, 230]);
  assert.deepEqual(messages, ["60: 1 started", "290: 1 ended"]);
});

Deno.test("a rolling restart and a move are no news", () => {
  const restarting = (s: number) => s < 150 && s % 50 < 40 ? [absent(1 + Math.floor(s / 50))] : [];
  assert.deepEqual(run(600, restarting, [50, 100]), []);
  assert.deepEqual(run(600, (s) => [blocked("p", 0, s < 200 ? 1 : 2)]), ["60: 1 started"]);
});

Deno.test("the problem of a node does not end while the node is absent", () => {
  const expiring = createProblem("certificate_expiring", { nodeId: nodeId(2), text: "" });
  const messages = run(900, (s) => s < 100 ? [expiring] : s <= 500 ? [absent(2)] : []);
  assert.deepEqual(messages, ["60: 1 started", "160: 1 started", "560: 2 ended"]);
});

Deno.test("the end of a problem waits for the start of its successor", () => {
  const messages = run(200, (s) => s <= 100 ? [absent(3)] : s >= 115 ? [blocked("p", 115)] : []);
  assert.deepEqual(messages, ["60: 1 started", "175: 1 started", "175: 1 ended"]);
});
