// The image on its own: jobs, a single node, and a memory limit.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { retry, sleep } from "../../support/until.ts";
import { BOX_ADDRESS, CURRENT } from "../box/layout.ts";
import { dockerTest } from "../platforms/docker.ts";
import { readPage, Terminal } from "../support/manual.ts";
import { type Answer, Poster } from "../support/post.ts";
import { sh, trySh, untilSh, writeFile } from "../support/shell.ts";
import { summarize } from "../support/traffic.ts";

const [NODE_EXAMPLE = "", JOB_EXAMPLE = ""] = readPage("install.md").match(/^docker run .*/gm) ??
  [];
const ORIGIN = "http://127.0.0.1:9090";
const EXEC = "docker exec -i node conveyor-etl-router";
const CSV = "id,zip\n1,01067\n";
const ROW = '{"id":1,"zip":"01067"}';
const USER_ID = 1234;

/** Opens a terminal of an ordinary user, in which the command is the manual's `docker run`. */
async function openJobTerminal(): Promise<Terminal> {
  const terminal = new Terminal(await Deno.makeTempDir());
  await Deno.chown(terminal.cwd, USER_ID, USER_ID);
  terminal.define(`id() { echo ${USER_ID}; }`);
  terminal.define(`conveyor-etl-router() { ${JOB_EXAMPLE.replace(/ copy .*/, "")} "$@"; }`);
  return terminal;
}

/** Starts the manual's node with further flags of Docker, and a pipeline from a webhook to a file. */
async function startNode(flags: string, steps: readonly object[] = []): Promise<void> {
  await sh(NODE_EXAMPLE.replace("--rm", `--detach --name node ${flags}`));
  await untilSh(`curl -fsS ${ORIGIN}/readyz`);
  const input = JSON.stringify({
    apiVersion: "conveyor.etl/v1",
    kind: "Pipeline",
    metadata: { name: "orders" },
    spec: { source: { http: {} }, steps, sink: { file: "out.jsonl" } },
  });
  await sh(`${EXEC} apply -f -`, { input });
}

dockerTest("Docker: the examples of copy print what the manual says", async () => {
  const terminal = await openJobTerminal();
  await terminal.follow(readPage("copy.md"), { showsErrors: true });
  await terminal.run(`rm shop.db; ${JOB_EXAMPLE}`);
  assert.equal((await Deno.stat(join(terminal.cwd, "shop.db"))).uid, USER_ID);
  for (const page of ["replace.md", "nightly-loads.md"]) {
    await (await openJobTerminal()).follow(readPage(page), { showsErrors: true });
  }
});

dockerTest("Docker: copy reads pipes, archives, downloads and binary formats", async () => {
  await using server = Deno.serve({ port: 0, onListen: () => {} }, () => new Response(CSV));
  const terminal = await openJobTerminal();
  const copy = (args: string) => terminal.run(`conveyor-etl-router copy ${args}`, CSV);
  await terminal.run("cat > orders.csv; zip orders.zip orders.csv", CSV);
  const written = ["orders.xlsx", "orders.parquet", "orders.csv.zst"];
  for (const file of written) await copy(`orders.csv ${file}`);
  const url = `http://${BOX_ADDRESS}:${server.addr.port}/orders.csv`;
  for (const from of [...written, "orders.zip", url, "--read format=csv -"]) {
    assert.equal(await copy(`${from} -`), ROW, from);
  }
});

dockerTest("Docker: copy names the folder that its user cannot write", async () => {
  const cwd = await Deno.makeTempDir();
  await Deno.chmod(cwd, 0o755);
  await writeFile(join(cwd, "orders.csv"), CSV);
  const { code, stderr } = await trySh(JOB_EXAMPLE.replace(/--user "[^"]+"/, ""), { cwd });
  assert.notEqual(code, 0);
  assert.match(stderr, /\/work/);
  assert.match(stderr, /65532/);
});

for (const flags of ["--read-only --tmpfs /tmp", "--user 1000570000:0"]) {
  dockerTest(`Docker: a node with ${flags} writes files and backups`, async () => {
    await startNode(flags);
    await sh(`curl -fsS -d '${ROW}' ${ORIGIN}/push/orders`);
    await untilSh(`docker cp node:/data/out.jsonl - | tar -xO | grep -Fx '${ROW}'`);
    assert.match(await sh(`${EXEC} backup save - | ${EXEC} backup verify -`), /: ok/);
    await sh("docker stop node");
    assert.equal(await sh("docker inspect --format {{.State.ExitCode}} node"), "0");
    await sh(`docker run --rm ${flags} -v conveyor:/data -e CONVEYOR_SECURITY__INSECURE=true \
      ${CURRENT.image} doctor`);
  });
}

const SENDER_COUNT = 48;
const FLOOD_MS = 60_000;
const RETRY_PAUSE_MS = 200;

/** Posts `body` from all senders for `FLOOD_MS`. Every second sender keeps its connection. */
async function flood(body: Uint8Array): Promise<Answer[]> {
  const answers: Answer[] = [];
  const end = performance.now() + FLOOD_MS;
  await Promise.all(Array.from({ length: SENDER_COUNT }, async (_, index) => {
    using poster = new Poster({ origin: ORIGIN }, index % 2 === 0);
    while (performance.now() < end) {
      const answer = await poster.post("/push/orders", body);
      answers.push(answer);
      if (answer.outcome !== "200") await sleep(RETRY_PAUSE_MS);
    }
  }));
  return answers;
}

for (const cgroupns of ["host", "private"]) {
  dockerTest(`Docker: a node finds its memory limit with --cgroupns ${cgroupns}`, async () => {
    await startNode(`-m 256m --cgroupns ${cgroupns}`);
    assert.match(await sh("docker logs node"), /memory.*(256 MiB|268435456)/);
    assert.match(
      await sh(`curl -fsS ${ORIGIN}/metrics`),
      /^conveyor_memory_limit_bytes 268435456$/m,
    );
  });
}

for (const recordCount of [8, 4_000]) {
  dockerTest(`Docker: 256 MiB survive a flood of 4 MB with ${recordCount} records`, async () => {
    // The step keeps the file of the sink small.
    await startNode("-m 256m --memory-swap 256m", [{ set: { text: "''" } }]);
    const line = `${JSON.stringify({ text: "x".repeat(4_000_000 / recordCount - 12) })}\n`;
    const body = new TextEncoder().encode(line.repeat(recordCount));
    const answers = await flood(body);
    console.log(summarize(answers));
    const state = await sh("docker inspect --format '{{.State.Status}} {{.State.OOMKilled}}' node");
    assert.equal(state, "running false");
    assert.deepEqual(new Set(answers.map(({ outcome }) => outcome)), new Set(["200", "503"]));
    using poster = new Poster({ origin: ORIGIN }, false);
    await retry("the node accepts again", async () => {
      const { outcome, text } = await poster.post("/push/orders", body);
      assert.equal(outcome, "200", text);
    });
  });
}
