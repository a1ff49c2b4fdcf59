import assert from "node:assert/strict";
import { SourceRun, testContext } from "../../../lib/steps/fixtures_test.ts";
import { findStep, openSource } from "../../../lib/engine/catalog/mod.ts";
import { ON_NODE, type ResumePoint } from "../../../lib/steps/mod.ts";
import { quoteText } from "../../../lib/connectors/mysql/connection/quote.ts";
import { freeAddress } from "../../../scripts/ports.ts";
import {
  AMOUNT,
  type Fault,
  payloadOf,
  testSink,
  testSource,
  textOf,
} from "../../contract/steps/contract.ts";
import { assertPauseRepeatsNothing } from "../../contract/steps/pause.ts";
import type { TestMysql } from "../../support/mysql/start.ts";
import { NO_FAULT, TcpProxy } from "../../support/network/tcp_proxy.ts";
import { until } from "../../support/until.ts";

export async function testContract(t: Deno.TestContext, server: TestMysql): Promise<void> {
  await server.run("create database contract character set utf8mb4");
  await using session = await server.connect("contract");
  const register = (name: string, body: () => Promise<void>) => t.step(name, body);
  let tableCount = 0;
  const open = async (id: string) => {
    const table = `t${++tableCount}`;
    await session.run(
      `create table ${table} (id ${id} primary key, text longtext, amount decimal(29, 9))`,
    );
    const target = { host: "127.0.0.1", port: server.port };
    const at = { host: "127.0.0.1", port: Number(freeAddress().split(":")[1]) };
    let proxy = await TcpProxy.listen(at, target);
    const outage: Fault = async () => {
      await proxy.close();
      return async () => proxy = await TcpProxy.listen(at, target);
    };
    const hang: Fault = () => {
      proxy.setFaults(() => ({ ...NO_FAULT, stalled: true }));
      return Promise.resolve(() => Promise.resolve(proxy.setFaults(() => NO_FAULT)));
    };
    const url = `mysql://root@127.0.0.1:${at.port}/contract`;
    return { table, url, outage, hang, close: () => proxy.close() };
  };
  const openSink = async () => {
    const { table, url, ...system } = await open("int unsigned");
    const json = `concat('{"id":', id, ',"text":', json_quote(text), ',"amount":', amount, '}')`;
    const read = () => session.run(`select ${json} from ${table} order by id`);
    return { ...system, options: { url, table, key: ["id"] }, read, badPayload: payloadOf(-1) };
  };
  await testSink("mysql", openSink, register);
  await t.step(
    "sink mysql: a pause repeats nothing",
    () => assertPauseRepeatsNothing("mysql", openSink, { key: undefined }),
  );
  const openWithRows = async () => {
    const system = await open("int auto_increment");
    const add = async (ids: readonly (number | "bad")[]) => {
      for (const id of ids) {
        const text = id === "bad" ? `repeat('x', ${9 << 20})` : quoteText(textOf(id));
        await session.run(`insert into ${system.table} values (null, ${text}, ${AMOUNT})`);
      }
    };
    return { ...system, add };
  };
  await testSource("mysql", async () => {
    const { table, url, ...system } = await openWithRows();
    return { ...system, options: { url, table } };
  }, register);
  const readChanges = async (options: unknown, count: number, from?: ResumePoint) => {
    const context = testContext({ mode: ON_NODE });
    const source = openSource(findStep("source", "mysql_changes")!, options, context);
    let position: Uint8Array | undefined;
    const progress = {
      mark: (marked: Uint8Array) => position = marked,
      usedUpTo: 0n,
      rebase: () => {},
      committed: () => ({ offset: 0n, position }),
    };
    const run = new SourceRun(source, { from, progress });
    try {
      await run.waitFor(count);
      return { run, position: await until("a position", () => position) };
    } finally {
      await run.stop();
    }
  };
  await testSource("mysql_changes", async () => {
    const { table, url, ...system } = await openWithRows();
    const options = { url, tables: [table], snapshot: false };
    // So that every row is a change, whenever the source starts.
    const { position } = await readChanges(options, 0);
    return { ...system, options, from: { sequence: 0n, position } };
  }, register);
  await t.step("a restart in the first read reads the rest, then all changes since", async () => {
    const { table, url, add, close } = await openWithRows();
    try {
      await add([1, 2]);
      const { run: first } = await readChanges({ url, tables: [table] }, 2);
      assert.deepEqual(first.payloads, [1, 2].map(payloadOf));
      await add([3]);
      const { run } = await readChanges({ url, tables: [table] }, 3, first.resumeAfter(0));
      assert.deepEqual(run.payloads, [2, 3, 3].map(payloadOf));
      assert.deepEqual(run.records.map((it) => it.metadata?.get("op")), ["read", "read", "insert"]);
    } finally {
      await close();
    }
  });
}
