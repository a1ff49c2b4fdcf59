import assert from "node:assert/strict";
import { createProblem, type Problem } from "../../base/mod.ts";
import { type AlertMessage, createAlertMessage, toAnnounced } from "./alert_message.ts";

function messageOf(started: readonly Problem[], ended: readonly Problem[]): AlertMessage {
  return createAlertMessage({
    sender: { cluster: "c", node: 1 },
    started: started.map(toAnnounced),
    ended: ended.map(toAnnounced),
    wall: 0,
  });
}

Deno.test("a user's text cannot mention, link or leave the code block", () => {
  const text = "<!channel> @here ```\n[a](https://a.example) www.b.example &lt; \u202e";
  const problem = createProblem("input_vanished", { pipelineId: "@all", text, remedy: text });
  const message = messageOf([problem], [problem]);
  assert.equal(message.text.match(/`/g)?.length, 6);
  assert.doesNotMatch(message.text, /[<>&\u202e]|@\w|:\/\/|\]\(|\.example/);
  assert.equal(message.problems[0]?.text, text);
});

Deno.test("a message has no value of a record", () => {
  const message = messageOf([
    createProblem("dead_letters", { text: "2 dead letters", detail: "invalid: 4111" }),
    createProblem("values_missing", { key: "4111", text: "rounded, such as 4111" }),
    createProblem("posts_refused", { text: "invalid JSON near 4111" }),
    createProblem("stage_blocked", { text: "table t_4111 does not exist" }),
    createProblem("stage_blocked", { text: "no card 4111", failureKind: "http_503" }),
  ], []);
  assert.match(message.text, /responds with status 503/);
  assert.doesNotMatch(JSON.stringify(message), /4111/);
  assert.match(message.text, /2 dead letters/);
});

Deno.test("thousands of problems fit a chat, and do not hide a loss", () => {
  const blocked = Array.from(
    { length: 2_000 },
    (_, i) => createProblem("records_held", { pipelineId: `p${i}`, text: "x".repeat(9_000) }),
  );
  const loss = createProblem("input_vanished", { pipelineId: "logs", text: "a.log is gone" });
  const { text, problems, omitted } = messageOf([...blocked, loss], []);
  assert.match(text, /2001 problems started.*\n```\nloss: input_vanished\n[^]*and 1997 more/);
  assert.ok(text.length < 4_000);
  assert.deepEqual([problems[0]?.text, problems.length, omitted], ["a.log is gone", 1_000, 1_001]);
});
