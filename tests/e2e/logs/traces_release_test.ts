import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { run } from "../../support/commands.ts";
import { addContainer, dockerEntries } from "../../support/container_logs.ts";
import { read } from "../../support/jobs.ts";
import { needs } from "../../support/needs/mod.ts";
import { PostingNode } from "../../support/posting_node.ts";
import { connectWhenOpen, freePort } from "../../support/servers/server_process.ts";
import { until } from "../../support/until.ts";
import { PROGRAMS } from "./crashing_programs.ts";

const OTHER_LINES = ["Starting", '{"level":"error"}', "2027-01-03 10:00:00 INFO ready"];
const LAST_LINE = "2027-01-03 10:00:01 INFO done";

/** A loaded machine can pause a program within its trace. */
const multiline = { timeout: "3s" };

async function assertRecords(folder: string, name: string, expected: readonly string[]) {
  const output = await until(`the last line in ${name}`, async () => {
    const text = await read(folder, name);
    return text.includes(LAST_LINE) && text.endsWith("\n") ? text : undefined;
  });
  const records = output.trimEnd().split("\n").map((it) => JSON.parse(it));
  const texts = records.map(({ line, message }) => line ?? message).filter(Boolean);
  assert.deepEqual(texts, [...expected, LAST_LINE]);
}

for (const program of PROGRAMS) {
  Deno.test(`each trace of ${program.name} is one record from a file, a container and TCP`, async () => {
    await needs(...program.needs);
    const port = freePort();
    const listen = `127.0.0.1:${port}`;
    await PostingNode.run({ env: { CONVEYOR_STEPS__LISTEN: listen } }, async (node) => {
      const { folder } = node;
      const shell = (command: string) =>
        run("sh", "-c", `cd "$0"; ulimit -c 0; ${command}`, folder);
      for (const [name, text] of Object.entries({ ...program.files, "app.log": "" })) {
        await Deno.writeTextFile(`${folder}/${name}`, text);
      }
      await shell(program.build);
      const following = { follow: true, multiline };
      const sources = {
        text: { file: { path: `${folder}/app.log`, format: "text", ...following } },
        container: { file: { path: `${folder}/*/*-json.log`, format: "container", ...following } },
        tcp: { socket: { listen, format: "text", multiline } },
      };
      for (const [name, source] of Object.entries(sources)) {
        await node.apply({ [name]: { source, sink: { file: `${folder}/${name}.jsonl` } } });
      }
      const append = (text: string) =>
        Deno.writeTextFile(`${folder}/app.log`, text, { append: true });
      const expected: string[] = [];
      for (const name of program.cases) {
        const output = await shell(`(${program.command} ${name}) 2>&1 | tee -a app.log`);
        const trace = output.replace(/^\n+|\n+$/g, "");
        assert.ok(trace.includes("\n"), trace);
        await append(OTHER_LINES.map((line) => `${line}\n${trace}\n`).join(""));
        expected.push(trace, ...OTHER_LINES.flatMap((line) => [line, trace]));
      }
      await append(`${LAST_LINE}\n`);
      const log = await read(folder, "app.log");
      await addContainer(folder, "ab", log.split("\n").flatMap((it) => dockerEntries(it)));
      await ReadableStream.from([Buffer.from(log)]).pipeTo((await connectWhenOpen(port)).writable);
      for (const name of Object.keys(sources)) {
        await assertRecords(folder, `${name}.jsonl`, expected);
      }
    });
  });
}
