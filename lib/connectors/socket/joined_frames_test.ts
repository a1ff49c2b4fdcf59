import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { connectWhenOpen, freePort } from "../../../tests/support/servers/server_process.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import { SourceRun, testContext } from "../../steps/fixtures_test.ts";
import { ON_NODE } from "../../steps/step.ts";
import { SOCKET } from "./source.ts";

/** Sends `text`, waits for `count` records, and stops the source while the connection is open. */
async function receive(text: string, options: object, count: number) {
  const port = freePort();
  const listen = `127.0.0.1:${port}`;
  const context = testContext({ mode: ON_NODE, listenAddresses: [listen] });
  const run = new SourceRun(openSource(SOCKET, { listen, ...options }, context));
  using connection = await connectWhenOpen(port);
  await connection.write(Buffer.from(text));
  await run.waitFor(count);
  return await run.stop();
}

Deno.test("a timeout or a stop ends the last record of a connection", async () => {
  for (const [timeout, count] of [["20ms", 2], ["60s", 1]] as const) {
    const options = { format: "raw", multiline: { start: "^é", timeout } };
    assert.deepEqual(await receive("\né1\n\na\n\né2\r\nb\n", options, count), ["é1\n\na", "é2\nb"]);
  }
});

Deno.test("a syslog record has the header of its first line, and the lines of one sender", async () => {
  const python =
    'no payment\nTraceback (most recent call last):\n  File "a.py", line 1\nA: é\n\nmore';
  const frame = "\tat A.f(A.java:1)";
  const java = (id: number, text: string) => `<12>Jan  3 10:00:00 web shop[${id}]: ${text}\n`;
  const text = `<11>${python}\0${java(1, "a.B: é")}${java(1, frame)}${java(2, frame)}<14>ready\0`;
  const payloads = await receive(text, { format: "syslog", multiline: "traces" }, 3);
  assert.deepEqual(payloads.map((it) => JSON.parse(it)).map((it) => [it.severity, it.message]), [
    ["err", python],
    ["warning", `a.B: é\n${frame}`],
    ["warning", frame],
    ["info", "ready"],
  ]);
});

Deno.test("a header without a priority starts a syslog record too", async () => {
  const text = "<14>Jan  3 10:00:00 web sshd[1]: in\nJan  3 10:00:01 db cron[2]: done\n" +
    "Jan  3 10:00:02 db syslogd 1.4: restart\nprose\n";
  const payloads = await receive(text, { format: "syslog", multiline: "traces" }, 3);
  assert.deepEqual(payloads.map((it) => JSON.parse(it).host), ["web", "db", "db", null]);
});
