// The collectors in config/deploy/logs, started with the commands of docs/container-logs.md.

import assert from "node:assert/strict";
import { startOpenSearch } from "../../support/log_stores.ts";
import { until } from "../../support/until.ts";
import { CURRENT } from "../box/layout.ts";
import { LogStore } from "../logs/log_store.ts";
import { assertDocuments } from "../logs/oracle.ts";
import { DOCKER, KUBERNETES, type Runtime, type Writer } from "../logs/runtimes.ts";
import { buildWriterImage, WRITER_IMAGE } from "../logs/writer.ts";
import { dockerTest } from "../platforms/docker.ts";
import { loadImage } from "../platforms/kubernetes.ts";
import { kubernetesTest } from "../platforms/namespace.ts";
import { readSections, Terminal } from "../support/manual.ts";
import { sh, untilSh, withDiagnosis } from "../support/shell.ts";

const SECTIONS = readSections("container-logs.md");
const ORIGIN_OF_PAGE = "https://opensearch.example.com:9200";
const DESCRIBE = "conveyor-etl-router describe pipeline logs";
const ENDLESS = 1_000_000;

/** Starts before the collector, and stays below the size of a rotation. */
const EARLY: Writer = { name: "early", lineCount: 60, logOptions: [] };

/** Docker rotates this log every second, and deletes each file within five. */
const FAST: Writer = {
  name: "fast",
  lineCount: ENDLESS,
  logOptions: ["max-size=400k", "max-file=5"],
};

/** Keeps enough files for a restart of the collector. */
const STEADY: Writer = {
  name: "steady",
  lineCount: ENDLESS,
  logOptions: ["max-size=400k", "max-file=200", "compress=true"],
};

/** Starts and ends while no collector runs. */
const UNSEEN: Writer = { ...EARLY, name: "unseen" };

async function untilStored(store: LogStore, query: string, count: number): Promise<void> {
  let state = "";
  await until(`${count} documents match ${query}`, async () => {
    // A search fails while OpenSearch creates the index.
    state = await store.count(query).then(String, String);
    return Number(state) >= count || undefined;
  }, { everyMs: 1_000, state: () => state });
}

async function untilRotatedThrice(folder: string): Promise<void> {
  const countFiles = `ls ${folder}/*.log* | wc -l`;
  await untilSh(`test $(${countFiles}) -ge ${Number(await sh(countFiles)) + 3}`);
}

async function assertReadOnly(folder: string): Promise<void> {
  const mounts = await sh("cat /proc/$(pgrep --oldest --full 'pipelines=/[p]ipelines')/mounts");
  assert.match(mounts, new RegExp(` ${folder} \\S+ ro,`));
}

async function runScenario(runtime: Runtime, store: LogStore, terminal: Terminal): Promise<void> {
  const { collector } = runtime;
  const writers = new Map<string, object>();
  const start = async (writer: Writer): Promise<void> => {
    writers.set(writer.name, await runtime.startWriter(writer));
  };
  const untilEnd = (name: string): Promise<void> =>
    untilStored(store, `container.name:${name} AND message:end`, 1);

  await start(EARLY);
  for (const heading of ["Prepare OpenSearch", runtime.heading]) {
    const text = SECTIONS.get(heading) ?? assert.fail(heading);
    await terminal.follow(text.replaceAll(ORIGIN_OF_PAGE, store.origin));
  }
  await untilEnd(EARLY.name);
  await assertReadOnly(runtime.logFolder);

  // A container starts later, and is removed while its last lines wait for OpenSearch.
  await start(FAST);
  await untilStored(store, `container.name:${FAST.name}`, 600);
  await untilSh(`test $(ls ${await runtime.findLogFolder(FAST.name)}/*.log.* | wc -l) -ge 3`);
  store.isDown = true;
  await until("a request is refused", () => store.refusedCount > 0 || undefined);
  await runtime.removeWriter(FAST.name);
  store.isDown = false;
  await untilEnd(FAST.name);

  // The collector is replaced while a log rotates.
  await start(STEADY);
  await untilStored(store, `container.name:${STEADY.name}`, 100);
  await terminal.run(collector.remove);
  await start(UNSEEN);
  await untilRotatedThrice(await runtime.findLogFolder(STEADY.name));
  const storedCount = await store.count(`container.name:${STEADY.name}`);
  await terminal.run(collector.create);
  await untilStored(store, `container.name:${STEADY.name}`, storedCount + 500);
  await runtime.removeWriter(STEADY.name);
  for (const name of writers.keys()) await untilEnd(name);

  const status = await until("no record waits", async () => {
    const text = await terminal.run(`${collector.exec} ${DESCRIBE}`);
    return text.includes(" 0 waiting") ? text : undefined;
  });
  assert.match(await terminal.run(collector.logs), /serving/);
  await terminal.run(collector.remove);
  const documents = await store.readAll();
  assertDocuments(documents, writers, runtime.fill);
  assert.equal(store.repeatCount, 0);
  console.log(`${documents.length} lines are stored once`);
  assert.doesNotMatch(status, /VANISHED|WARNING|BLOCKED/i);
}

async function testCollector(runtime: Runtime): Promise<void> {
  await using server = await startOpenSearch(await Deno.makeTempDir());
  await using store = new LogStore(server.origin);
  const terminal = new Terminal(await Deno.makeTempDir());
  await terminal.run(`cp -r ${CURRENT.deploy}/logs/. .`);
  const { exec, logs } = runtime.collector;
  const diagnosis = `cd ${terminal.cwd}; ${exec} ${DESCRIBE}; ${logs}`;
  await withDiagnosis(diagnosis, () => runScenario(runtime, store, terminal));
}

dockerTest("Logs: each line of Docker's containers is in OpenSearch once", async () => {
  await buildWriterImage();
  await testCollector(DOCKER);
});

kubernetesTest("Logs: each line of the pods is in OpenSearch once", async () => {
  await buildWriterImage();
  await loadImage(WRITER_IMAGE);
  await loadImage(CURRENT.image, CURRENT.image.replace(/^[^:]+/, "registry.example.com/conveyor"));
  // The kubelet removes the logs of an earlier test only after a while.
  await sh(`rm -rf ${KUBERNETES.logFolder}/test-*`);
  try {
    await testCollector(KUBERNETES);
  } finally {
    await sh(`${KUBERNETES.collector.remove}; rm -rf /var/lib/conveyor-logs`);
  }
});
