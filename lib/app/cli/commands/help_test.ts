import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "@std/path";
import { listTopics } from "../../../api/manual/mod.ts";
import { PACKAGE_DIR } from "../../../base/mod.ts";
import { run, withFiles } from "../fixtures_test.ts";

const CODE_BLOCK = /^ *┌[^]*?^ *└/gm;

async function help(...args: string[]): Promise<string> {
  const { code, out, err } = await run(["help", ...args]);
  assert.deepEqual([code, err], [0, ""]);
  return out;
}

function readShipped(path: string): Promise<string> {
  return Deno.readTextFile(join(PACKAGE_DIR, path));
}

Deno.test("every page fits the terminal, has no markup left, and keeps its code", async () => {
  for (const { name, path } of listTopics()) {
    const markdown = await readShipped(path);
    const { out } = await run(["help", name], { env: { COLUMNS: "80" } });
    assert.equal(out.split("\n")[0], markdown.split("\n")[0], `a command hides the topic ${name}`);
    for (const [, code = ""] of markdown.matchAll(/^```\w.*(\n[^]*?)^```/gm)) {
      assert.ok(out.includes(code), `${name}: ${code}`);
    }
    for (const line of out.replace(CODE_BLOCK, "").split("\n")) {
      assert.ok(line.length <= 80 || !line.trim().includes(" "), `${name}: ${line}`);
      assert.doesNotMatch(line, /<!--|\]\(|^\| |\u00a0|\p{Cc}/u, name);
    }
  }
});

Deno.test("a section is printed with its subsections, under each of its names", async () => {
  const text = await help("steps/kafka", "sink");
  assert.match(text, /^## Sink\n/);
  assert.equal(await help("kafka", "Sink"), text);
  assert.equal(await help("docs/steps/kafka.md#sink"), text);
  const source = await help("file", "source");
  assert.match(source, /^### Formats$/m);
  assert.doesNotMatch(source, /^## Sink$/m);
  assert.match(await help("kafka"), /help steps\/kafka\n$/);
});

Deno.test("headings are bold only in a terminal that allows it", async () => {
  for (const [NO_COLOR, start] of [["", "\x1b[1m# "], ["1", "# "]] as const) {
    const env = { NO_COLOR, COLUMNS: "80" };
    assert.ok((await run(["help", "replace"], { isTerminal: true, env })).out.startsWith(start));
  }
});

Deno.test("an unknown topic or section suggests the nearest", async () => {
  const cases: Readonly<Record<string, RegExp>> = {
    "aply": /^unknown topic "aply"; did you mean apply\?/,
    "postgress": /did you mean steps\/postgres\?/,
    "nightly": /did you mean nightly-loads\?/,
    "webhooks": /^ {2}help apis receive-webhooks /m,
    "kafka debesium": /^kafka has no section "debesium"; did you mean debezium\?/,
    "config/../package.json": /^unknown topic/,
    "replace --save out": /^--save: needs one example/,
  };
  for (const [line, message] of Object.entries(cases)) {
    const { code, out, err } = await run(["help", ...line.split(" ")]);
    assert.deepEqual([code, out], [2, ""], line);
    assert.match(err, message);
  }
});

Deno.test("a search lists the sections that have all words, the best first", async () => {
  assert.match(await help("--search", "Webhooks", "postgres"), /^help apis receive-webhooks\n/);
  assert.equal(await help("--search", '"dead letters"'), await help("--search", "dead letters"));
  assert.match(await help("--search", "upsert"), /^help copy-guide run-it-again$/m);
  const loading = await help("--search", "loading CSV files with a key");
  assert.match(loading, /^help nightly-loads load-new-files$/m);
  assert.match(await help("--search", "backfill"), /^help jobs /);
  assert.match(await help("--search", "How do I load a CSV?"), /^help copy-guide load-a-file$/m);
  const limited = await help("--search", "--replace", "--limit", "2");
  assert.equal(limited.match(/^help /gm)?.length, 2);
  assert.match(limited, /\n2 of (\d+) sections; --limit \1 shows all\.\n$/);
  const { code, err } = await run(["help", "--search", "webhook (zebra"]);
  assert.equal(code, 1);
  assert.match(err, /^no section has "webhook \(zebra"/);
});

Deno.test("examples are printed and saved unchanged, and overwrite nothing", () =>
  withFiles({ "mine/workers.yaml": "edited" }, async (dir) => {
    const folder = "config/deploy/kubernetes";
    const original = await readShipped(`${folder}/restore/restore.yaml`);
    assert.equal(await help(`${folder}/restore/restore.yaml`), original);
    await help(`${folder}/`, "--save", join(dir, "new"));
    assert.equal(await Deno.readTextFile(join(dir, "new/restore/restore.yaml")), original);

    const { code, err } = await run(["help", folder, "--save", join(dir, "mine")]);
    assert.equal(code, 1);
    assert.match(err, /workers\.yaml exists, so nothing was saved/);
    assert.equal(await Deno.readTextFile(join(dir, "mine/workers.yaml")), "edited");
    assert.ok(!existsSync(join(dir, "mine/conveyor.yaml")));
  }));
