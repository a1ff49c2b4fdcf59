/** With `exactlyOnce`, a node that is suspended within a write holds up the next owner only for a time. */
import assert from "node:assert/strict";
import { once } from "node:events";
import net from "node:net";
import { STEP_LIMITS } from "../../../lib/base/mod.ts";
import { findStep, openStep } from "../../../lib/engine/catalog/mod.ts";
import { call, record, testContext } from "../../../lib/steps/fixtures_test.ts";
import { patchValue } from "../../simulation/mutants/mutant.ts";
import { TestMemory } from "../../support/cluster_memory.ts";
import { retry, until } from "../../support/until.ts";
import { DATABASE_SERVERS } from "./database_servers.ts";

const MARKER = "the row of the suspended node";
/** In place of 30 seconds. PostgreSQL's statements get `slowCallMs` less. */
const CALL_TIMEOUT_MS = STEP_LIMITS.slowCallMs + 2_000;

type Relay = { readonly url: string; readonly isHolding: () => boolean };

/** Forwards to a server. A connection that sends `MARKER` forwards no more, not even its end. */
async function startRelay(stack: AsyncDisposableStack, target: string): Promise<Relay> {
  const url = new URL(target);
  const port = Number(url.port);
  let held: net.Socket | undefined;
  const relay = stack.use(net.createServer((client) => {
    const server = net.connect(port, url.hostname);
    for (const socket of [client, server]) {
      stack.adopt(socket, (it) => void it.destroy()).on("error", () => {});
    }
    server.on("data", (bytes) => client.write(bytes)).on("close", () => client.destroy());
    client.on("end", () => void (held === client || server.end()));
    client.on("data", (bytes) => {
      if (bytes.includes(MARKER)) held ??= client;
      if (held !== client) server.write(bytes);
    });
  }));
  await once(relay.listen(0, url.hostname), "listening");
  url.port = `${(relay.address() as net.AddressInfo).port}`;
  return { url: url.href, isHolding: () => held !== undefined };
}

/** Writes the same record as the owner of an epoch. */
function write(name: string, url: string, epoch: number): Promise<string[]> {
  const numbering = { sourceId: "s", partition: 0, input: "", generation: 1 };
  const delivery = {
    owner: { epoch, committedOffset: 0n, attempt: `${epoch}` },
    idAt: () => ({ numbering, number: 1n, part: "" }),
  };
  const context = testContext({ memory: new TestMemory() });
  const sink = openStep(findStep("sink", name)!, { url, table: "t", exactlyOnce: true }, context);
  return call(sink, [Object.assign(record({ v: MARKER }), { delivery })]).finally(() =>
    sink.close()
  );
}

async function checkSuspendedWrite(name: string): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const server = await DATABASE_SERVERS[name]!(stack);
  await server.run("create table t (v text)");
  const relay = await startRelay(stack, server.url);
  const startedAt = performance.now();
  const suspended = write(name, relay.url, 1).catch(String);
  await until(`${name}: the write is under way`, () => relay.isHolding() || undefined);
  await retry(`${name}: the next owner writes`, async () => {
    assert.deepEqual(await write(name, server.url, 2), ["done"]);
  });
  assert.ok(
    performance.now() - startedAt >= CALL_TIMEOUT_MS,
    `${name}: the next owner has not waited`,
  );
  await suspended;
  await assert.rejects(write(name, server.url, 1), /another node has taken partition 0 over/);
  assert.equal(await server.countRows("t"), 1, name);
}

Deno.test("the next owner waits for a suspended write until the time limit of calls", async () => {
  assert.equal(STEP_LIMITS.callTimeoutMs, 30_000);
  const undo = patchValue(STEP_LIMITS, "callTimeoutMs", CALL_TIMEOUT_MS);
  await Promise.all(Object.keys(DATABASE_SERVERS).map(checkSuspendedWrite)).finally(undo);
});
