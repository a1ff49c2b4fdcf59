import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { gzipSync } from "node:zlib";
import {
  addContainer,
  dockerEntries,
  ENVIRONMENT_VALUE,
  LOG_TIME,
} from "../../../../tests/support/container_logs.ts";
import { needs } from "../../../../tests/support/needs/mod.ts";
import { type Runs, testRuns } from "../follow/fixtures_test.ts";

const ID = "ab".repeat(32);
const DOCKER_LOG = `${ID}/${ID}-json.log`;
const POD_LOG = "pods/shop_web-0_1234-ab/nginx/0.log";
const FORMAT = { format: "container" };

const cri = (...entries: string[]): string => entries.map((it) => `${LOG_TIME} ${it}\n`).join("");

async function readMessages(runs: Runs, path: string): Promise<string[]> {
  return (await runs.read(path, FORMAT)).map((it) => JSON.parse(it).message);
}

testRuns("a record of Docker has the name, id, image and labels of its container", async (runs) => {
  await addContainer(runs.folder, ID, dockerEntries('say "é"\r', "stderr"));
  assert.deepEqual((await runs.read("*/*-json.log", FORMAT)).map((it) => JSON.parse(it)), [{
    time: LOG_TIME,
    stream: "stderr",
    message: 'say "é"',
    container: { name: "shop", id: ID, image: "shop:1", labels: { team: "a" } },
  }]);
});

testRuns(
  "a record of a pod has its namespace and names, also through the kubelet's link",
  async (runs) => {
    await needs("symlinks");
    runs.append({ [POD_LOG]: cri("stdout F hello") });
    await Deno.symlink(runs.at(POD_LOG), runs.at(`web-0_shop_nginx-${ID}.log`));
    for (const path of ["pods/*/*/*.log", "*.log"]) {
      runs.points.clear();
      assert.deepEqual((await runs.read(path, FORMAT)).map((it) => JSON.parse(it)), [{
        time: LOG_TIME,
        stream: "stdout",
        message: "hello",
        container: { name: "nginx" },
        namespace: "shop",
        pod: "web-0",
      }]);
    }
  },
);

testRuns(
  "Docker's long lines are joined per stream, over a restart and a compressed rotation",
  async (runs) => {
    const out = dockerEntries("o".repeat(40_000));
    const err = dockerEntries("e".repeat(16_384), "stderr");
    const first = [out[0]!, ...dockerEntries("short", "stderr"), err[0]!];
    await addContainer(runs.folder, ID, first);
    assert.deepEqual(await readMessages(runs, DOCKER_LOG), ["short"]);
    runs.append({ [`${DOCKER_LOG}.1.gz`]: gzipSync(first.join("") + out[1]) });
    await Deno.remove(runs.at(DOCKER_LOG));
    runs.append({ [DOCKER_LOG]: err[1]! });
    assert.deepEqual(await readMessages(runs, DOCKER_LOG), ["e".repeat(16_384)]);
    runs.append({ [DOCKER_LOG]: out[2]! });
    assert.deepEqual([await readMessages(runs, DOCKER_LOG), runs.reports], [
      ["o".repeat(40_000)],
      [],
    ]);
  },
);

testRuns(
  "empty lines, a CR and a character that is cut between two parts are kept",
  async (runs) => {
    const entries = cri(
      "stdout F ",
      "stdout F 10%\r20%",
      "stdout P \xc3",
      "stdout F \xa9",
      "stdout F  a ",
    );
    runs.append({ [POD_LOG]: Buffer.from(entries, "latin1") });
    assert.deepEqual(await readMessages(runs, POD_LOG), ["", "10%\r20%", "é", " a "]);
  },
);

testRuns("a pod's bytes that are not UTF-8 are escaped", async (runs) => {
  const entries = cri('stdout F {"name":"Zo\xeb"}\r', "stdout P \xc3", "stdout F \xa9\xc3");
  runs.append({ [POD_LOG]: Buffer.from(entries, "latin1") });
  assert.deepEqual(await readMessages(runs, POD_LOG), ['{"name":"Zo<0xEB>"}', "é<0xC3>"]);
});

testRuns("output that ends without a line break arrives", async (runs) => {
  runs.mode = { kind: "whole_job", job: {} };
  await addContainer(runs.folder, ID, [dockerEntries("bye")[0]!.replace("\\n", "")]);
  runs.append({ [POD_LOG]: cri("stdout F 1", "stdout P a", "stderr P b", "stdout P c") });
  assert.deepEqual(await readMessages(runs, "**/*.log"), ["bye", "1", "ac", "b"]);
});

testRuns("no record, dead letter or warning has a container's environment", async (runs) => {
  const [entry = ""] = dockerEntries("a");
  await addContainer(runs.folder, ID, [`${entry.slice(0, -20)}\n`, entry]);
  runs.append({ [`${ID}/config.v2.json`]: "\n" });
  const payloads = await runs.read("*/*", FORMAT);
  assert.deepEqual(payloads.map((it) => it[0]), ["!", "{", "!"]);
  assert.ok(![...payloads, ...runs.reports].join().includes(ENVIRONMENT_VALUE));
});

testRuns("a log of Docker without its settings gets a warning", async (runs) => {
  runs.append({ [DOCKER_LOG]: dockerEntries("a").join("") });
  const [payload = ""] = await runs.read(DOCKER_LOG, FORMAT);
  assert.deepEqual(JSON.parse(payload).container, { name: ID.slice(0, 12), id: ID, labels: {} });
  assert.match(runs.reports.join(), /has no readable config.v2.json/);
});

testRuns("since: latest delivers a line whole whose first part exists already", async (runs) => {
  runs.append({ [POD_LOG]: cri("stdout F old", "stdout P one ", "stderr F old") });
  assert.deepEqual(await runs.read(POD_LOG, { ...FORMAT, since: "latest" }), []);
  runs.append({ [POD_LOG]: cri("stdout F two") });
  assert.deepEqual(await readMessages(runs, POD_LOG), ["one two"]);
});
