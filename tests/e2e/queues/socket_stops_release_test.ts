// What a `socket` source does with its connections and their messages when it stops.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { TestAuthority } from "../../support/certificates.ts";
import { rows } from "../../support/jobs.ts";
import { PostingNode, webService } from "../../support/posting_node.ts";
import { connectWhenOpen, freePort } from "../../support/servers/server_process.ts";
import { until } from "../../support/until.ts";

const host = "127.0.0.1";

type Setup = {
  readonly node: PostingNode;
  readonly port: number;
  readonly sender: Socket;
  apply(options: object, spec?: object): Promise<void>;
  /** Ends the outage of the sink, and compares what it gets. */
  expectRows(count: number): Promise<void>;
};

function withSource(hasTls: boolean, body: (setup: Setup) => Promise<void>): Promise<void> {
  const port = freePort();
  const listen = `${host}:${port}`;
  return PostingNode.run({ env: { CONVEYOR_STEPS__LISTEN: listen } }, async (node) => {
    let status = 503;
    await using service = webService(() => status);
    const files = await (await TestAuthority.create(node.folder)).node(host);
    const tls = hasTls ? { cert: { file: files.cert }, key: { file: files.key } } : undefined;
    const sink = { http: { url: service.url, batch: "lines" } };
    const apply: Setup["apply"] = (options, spec) =>
      node.apply({ lines: { source: { socket: { listen, tls, ...options } }, sink, ...spec } });
    const expectRows = async (count: number): Promise<void> => {
      status = 200;
      const shown = await node.when("lines", ({ ledger }) => ledger.delivered >= count);
      assert(service.received.join("") === rows(1, count));
      assert.doesNotMatch(JSON.stringify(shown), /are lost|may be missing|handshake/);
    };
    await apply({});
    (await connectWhenOpen(port)).close();
    const ca = await Deno.readTextFile(files.ca);
    const address = { host, port, allowHalfOpen: true };
    const sender: Socket = hasTls ? connectTls({ ...address, ca }) : connect(address);
    await once(sender, hasTls ? "secureConnect" : "connect");
    sender.on("error", () => sender.destroy()).resume();
    await body({ node, port, sender, apply, expectRows }).finally(() => sender.destroy());
  });
}

const STOPS = {
  async "a restart"({ node }: Setup): Promise<void> {
    await node.node.stop();
    await node.start();
  },
  "an edit": ({ apply }: Setup) => apply({ maxConnections: 5 }),
  "disable": ({ apply }: Setup) => apply({}, { enabled: false }),
};

for (const hasTls of [false, true]) {
  const kind = hasTls ? "TLS" : "TCP";
  for (const [name, stop] of Object.entries(STOPS)) {
    Deno.test(`${name} stores the lines that wait for a full pipeline, by ${kind}`, () =>
      withSource(hasTls, async (setup) => {
        const { node, sender } = setup;
        sender.write(rows(1, 35_000));
        await node.when("lines", (it) => JSON.stringify(it).includes("no room"));
        await stop(setup);
        await until("the end", () => sender.destroyed || sender.readableEnded || undefined);
        await node.when("lines", ({ ledger }) => ledger.accepted === 35_000);
        await setup.expectRows(35_000);
      }));
  }

  Deno.test(`a busy ${kind} sender that closes on request loses no line at a stop`, () =>
    withSource(hasTls, async (setup) => {
      const { node, sender } = setup;
      let count = 0;
      const timer = setInterval(() => sender.writable && sender.write(rows(++count, count)), 5);
      sender.on("end", () => sender.end());
      await node.when("lines", ({ ledger }) => ledger.accepted > 0);
      await STOPS["a restart"](setup).finally(() => clearInterval(timer));
      await setup.expectRows(count);
    }));
}

Deno.test("a sender that keeps writing during a stop leaves a notice", () =>
  withSource(false, async (setup) => {
    const { node, sender } = setup;
    sender.write(rows(1, 1).repeat(5_000_000));
    await node.when("lines", ({ ledger }) => ledger.accepted > 0);
    await STOPS["a restart"](setup);
    await node.when("lines", (it) => JSON.stringify(it).includes("1 connections were still"));
  }));

Deno.test("a TLS handshake that stalls is closed", () =>
  withSource(true, async ({ node, port }) => {
    const stalled = [Buffer.alloc(0), Buffer.from([22, 3, 1])].map((start) => {
      const socket = connect({ host, port }).on("error", () => {}).resume();
      socket.write(start);
      return socket;
    });
    await node.when("lines", (it) => JSON.stringify(it).includes("TLS handshake (2 so far)"));
    await until("their end", () => stalled.every((it) => it.destroyed) || undefined);
  }));

Deno.test("a TLS sender that closes while the pipeline is full loses no line", () =>
  withSource(true, async ({ node, sender, expectRows }) => {
    sender.end(rows(1, 100_000));
    await node.when("lines", (it) => JSON.stringify(it).includes("no room"));
    await expectRows(100_000);
  }));
