// The steps in CONTRIBUTING.md compile, and run as a job.

import assert from "node:assert/strict";
import { basename, join, toFileUrl } from "@std/path";
import { ROOT } from "../../scripts/program.ts";
import { jobFolder, writeManifest } from "../support/jobs.ts";
import { runDeno } from "../support/nodes.ts";
import { read } from "./commands.ts";

const MAX_EXAMPLE_LINES = 35;
const CONFIG = `--config=${join(ROOT, "deno.json")}`;

/** Adds the examples to the steps before the program loads its catalog. */
const PROGRAM = `
import { CONNECTOR_STEPS } from "${urlOf("lib/connectors/mod.ts")}";
import { WORDS } from "./source.ts";
import { STAMP } from "./stamp.ts";
import { WEBHOOK } from "./sink.ts";
import { GEOCODE } from "./transform.ts";
CONNECTOR_STEPS.push(WORDS, STAMP, WEBHOOK, GEOCODE);
Deno.exit(await (await import("${urlOf("main.ts")}")).main());
`;

function urlOf(path: string): URL {
  return toFileUrl(join(ROOT, path));
}

/** Returns the code by file name. An example starts with its path, against which its imports are resolved. */
async function readExamples(): Promise<Record<string, string>> {
  const blocks = (await read("CONTRIBUTING.md")).matchAll(/^```ts\n\/\/ (\S+)\n(.*?)^```/gms);
  return Object.fromEntries(blocks.map(([, path = "", code = ""]) => {
    assert.ok(code.split("\n").length <= MAX_EXAMPLE_LINES, `${path} is too long`);
    const resolve = (specifier: string) => new URL(specifier, urlOf(path)).href;
    return [basename(path), code.replace(/(?<=from ")\.[^"]+/g, resolve)];
  }));
}

Deno.test("the transforms, the source and the sink of CONTRIBUTING.md compile and run", async () => {
  const examples = await readExamples();
  assert.deepEqual(Object.keys(examples), ["stamp.ts", "source.ts", "sink.ts", "transform.ts"]);
  await using folder = await jobFolder({ ...examples, "main.js": PROGRAM });
  const cwd = folder.path;
  const checked = await runDeno(["check", CONFIG, ...Object.keys(examples)], { cwd });
  assert.equal(checked.code, 0, checked.stderr);

  const received: string[] = [];
  let requestCount = 0;
  const address = { hostname: "127.0.0.1", port: 0, onListen: () => {} };
  await using server = Deno.serve(address, async (request) => {
    const body = await request.text();
    if (request.url.endsWith("/places")) return Response.json(JSON.parse(body).map(() => "Oslo"));
    const status = ++requestCount === 2 ? 503 : body.includes("bad") ? 400 : 200;
    if (status === 200) received.push(body);
    return new Response(null, { status });
  });
  const url = `http://127.0.0.1:${server.addr.port}/`;
  const runWith = async (list: string) => {
    await writeManifest(
      cwd,
      `source: { word_list: { list: [${list}] } }, sink: { webhook: { url: "${url}" } }, ` +
        `steps: [{ add_stamp: { text: new } }, { geocode: { url: "${url}places" } }]`,
    );
    const args = ["once", "-f", "job.yaml", "--data-dir", "state"];
    return await runDeno(["run", "-A", CONFIG, "main.js", ...args], { cwd });
  };
  const stamped = (word: string) => JSON.stringify({ word, stamp: "new", place: "Oslo" });

  const first = await runWith("one, two, bad");
  assert.deepEqual(received, ["one", "two"].map(stamped), first.stderr);
  assert.match(first.stderr, /the webhook has refused the record/);
  const second = await runWith("one, two, bad, three");
  assert.deepEqual(received, ["one", "two", "three"].map(stamped), second.stderr);
  // The dead letter of the first run still waits.
  assert.equal(second.code, 3, second.stderr);
});

Deno.test("a step that does not match its capabilities does not compile", async () => {
  const { "source.ts": source = "", "sink.ts": sink = "", "stamp.ts": stamp = "" } =
    await readExamples();
  const mistakes = {
    "lacks_methods.ts": source.replace("since:", "changes: true, since:"),
    "unknown_field.ts": source.replace("since:", "chagnes: true, since:"),
    "undeclared_context.ts": sink.replace("(context,", "(context.mirrors ? context : context,"),
    "lacks_probe.ts": stamp.replace("since:", "callsOut: true, since:"),
    "waits_undeclared.ts": sink.replace("{ sink }", "{ transform as sink }"),
  };
  const declared = mistakes["undeclared_context.ts"]
    .replace("since:", "replica: { readOptions: () => Deno.exit() }, since:")
    .replace("async call(", "withReplica: () => Deno.exit(), async call(");
  const files = { ...mistakes, "declared.ts": declared };
  await using folder = await jobFolder(files);
  const { stderr } = await runDeno(["check", CONFIG, ...Object.keys(files)], { cwd: folder.path });
  const refused = Object.keys(files).filter((name) => stderr.includes(`/${name}:`));
  assert.deepEqual(refused, Object.keys(mistakes), stderr);
});
