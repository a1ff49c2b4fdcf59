// Each module delays the start. A job on files loads nothing that only servers or other steps need.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { NodeProcess } from "../../scripts/node_process.ts";
import { writeManifest } from "../support/jobs.ts";
import { ROOT, runDeno, withTempDir } from "../support/nodes.ts";

const PACKAGE = /\/npm\/[^/]+\/((?:@[^/]+\/)?[^/]+)\/\d[^/]*\/(.*)/;
const MANUAL = /\/lib\/.*\/manual\/|\/marked\//;
const ONLY_FOR_NODES =
  /\/lib\/(databases\/cutover|engine\/node_services|connectors\/file\/follow\/log_source)\b/;

Deno.test("a job on files loads only these packages and folders", () =>
  withTempDir(async (cwd) => {
    await Deno.writeTextFile(join(cwd, "in.jsonl"), '{"id":1}\n{"id":2}\n');
    await writeManifest(
      cwd,
      'source: { file: in.jsonl }, steps: [filter: "record.json.id > 1"], sink: { file: out.jsonl }',
    );
    const { code, stderr } = await runDeno([
      "run",
      "--allow-all",
      `--preload=${import.meta.resolve("../support/list_modules.ts")}`,
      join(ROOT, "main.ts"),
      "once",
      "--file=job.yaml",
    ], { cwd });
    assert.equal(code, 0, stderr);
    assert.equal(await Deno.readTextFile(join(cwd, "out.jsonl")), '{"id":2}\n');

    const urls = (await Deno.readTextFile(join(cwd, "modules.txt"))).split("\n");
    const find = (pattern: RegExp, group: number, among = urls) =>
      [...new Set(among.flatMap((url) => pattern.exec(url)?.[group] ?? []))].sort();
    assert.deepEqual(find(PACKAGE, 1), [
      "@grpc/grpc-js",
      "@marcbachmann/cel-js",
      "@msgpack/msgpack",
      // The rules of the replicated state import `model/job`. It loads in about 4 ms.
      "croner",
      "decimal.js",
      "deno-std",
      "fastest-levenshtein",
      "minimatch",
      "re2js",
      "yaml",
      "zod",
    ]);
    assert.deepEqual(find(MANUAL, 0), []);
    assert.deepEqual(find(ONLY_FOR_NODES, 1), []);
    const ofGrpc = urls.filter((url) => url.includes("/@grpc/"));
    assert.deepEqual(find(PACKAGE, 2, ofGrpc), ["build/src/constants.js"]);
    assert.deepEqual(
      find(/\/lib\/api\/(\w+\/\w+)[/.]/, 1).filter((it) => !it.startsWith("table/")),
      [
        "grpc/pipelines",
        "grpc/rpc",
        "operations/dead_letter_ids",
        "operations/format_yaml",
        "operations/load_pipelines",
      ],
    );
    assert.deepEqual(
      find(/\/lib\/(connectors\/\w+\/(open_\w+|dialect)|steps\/database\/sql\/sink)\b/, 1),
      [],
    );
    assert.deepEqual(find(/^node:(https?|http2|sqlite|child_process)$/, 1), []);
  }));

Deno.test("a node without --dns-addr loads no code for DNS, and none for the manual", () =>
  withTempDir(async (cwd) => {
    const preload = `--preload=${import.meta.resolve("../support/list_modules.ts")}`;
    const command = [Deno.execPath(), "run", "--allow-all", preload, join(ROOT, "main.ts")];
    await using node = NodeProcess.start({ dataDir: "data", program: { command, cwd } });
    await node.address();
    await node.stop();
    const urls = await Deno.readTextFile(join(cwd, "modules.txt"));
    assert.match(urls, /\/lib\/api\/grpc\/server\.ts/);
    assert.doesNotMatch(urls, /\/lib\/api\/dns\/|\/dns-packet\//);
    assert.doesNotMatch(urls, MANUAL);
  }));

Deno.test("commands that only ask a node load no built-in step", () =>
  withTempDir(async (cwd) => {
    const preload = `--preload=${import.meta.resolve("../support/list_modules.ts")}`;
    const program = ["run", "--allow-all", preload, join(ROOT, "main.ts")];
    await using node = NodeProcess.start({ dataDir: join(cwd, "data") });
    const server = await node.address();
    for (const command of ["describe pipeline p", "dead list", "peek p"]) {
      await runDeno([...program, ...command.split(" "), "--server", server], { cwd });
      const urls = await Deno.readTextFile(join(cwd, "modules.txt"));
      assert.match(urls, /\/lib\/app\/cli\/client\.ts/, command);
      assert.doesNotMatch(urls, /\/lib\/connectors\//, command);
    }
  }));
