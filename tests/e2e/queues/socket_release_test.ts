import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { createSocket } from "node:dgram";
import { SOCKET } from "../../../lib/connectors/socket/source.ts";
import { usageOf } from "../../../scripts/bench/support/usage.ts";
import { TestAuthority } from "../../support/certificates.ts";
import { run } from "../../support/commands.ts";
import { read, rows } from "../../support/jobs.ts";
import { needs } from "../../support/needs/mod.ts";
import { PostingNode, webService } from "../../support/posting_node.ts";
import { startRsyslog } from "../../support/servers/rsyslog.ts";
import {
  connectWhenOpen,
  freePort,
  type ServerProcess,
} from "../../support/servers/server_process.ts";
import { until } from "../../support/until.ts";

const hostname = "127.0.0.1";

function withNode(body: (node: PostingNode, port: number) => Promise<void>): Promise<void> {
  const port = freePort();
  const env = { CONVEYOR_STEPS__LISTEN: `${hostname}:${port}` };
  return PostingNode.run({ env }, (node) => body(node, port));
}

function toFile(node: PostingNode, port: number, options: object, name = "out"): object {
  const socket = { listen: `${hostname}:${port}`, ...options };
  return { source: { socket }, sink: { file: `${node.folder}/${name}` } };
}

function waitForLines(node: PostingNode, count: number, name = "out"): Promise<string[]> {
  return until(`${count} lines in ${name}`, async () => {
    const lines = (await read(node.folder, name)).split("\n").slice(0, -1);
    return lines.length >= count ? lines : undefined;
  });
}

function waitForUdp(port: number): Promise<unknown> {
  const address = `0100007F:${port.toString(16).toUpperCase().padStart(4, "0")}`;
  return until(
    "the port",
    () => Deno.readTextFileSync("/proc/net/udp").includes(address) || undefined,
  );
}

function send(connection: Deno.Conn, texts: Iterable<string>): Promise<void> {
  return ReadableStream.from(Iterator.from(texts).map((it) => Buffer.from(it))).pipeTo(
    connection.writable,
  );
}

function forwardInAllForms(target: number): Promise<ServerProcess> {
  const forward = `action(type="omfwd" target="${hostname}" port="${target}"`;
  return startRsyslog(`
      *.* ${forward} protocol="tcp" TCP_Framing="octet-counted")
      *.* ${forward} protocol="tcp" TCP_Framing="octet-counted" template="RSYSLOG_SyslogProtocol23Format")
      *.* ${forward} protocol="tcp" template="RSYSLOG_ForwardFormat")
      *.* ${forward} protocol="udp")`);
}

Deno.test("the messages of logger and rsyslog arrive in all their forms", () =>
  withNode(async (node, port) => {
    await needs("syslog");
    const zone = Temporal.Now.timeZoneId();
    await node.apply({
      tcp: toFile(node, port, { format: "syslog", zone }, "tcp"),
      udp: toFile(node, port, { format: "syslog", zone, protocol: "udp" }, "udp"),
      other: toFile(node, freePort(), {}),
    });
    (await connectWhenOpen(port)).close();
    await waitForUdp(port);
    const text = 'Zoë: [a] "b"';
    const log = (to: number, ...flags: string[]) =>
      run("logger", `-n${hostname}`, `-P${to}`, "-plocal3.err", "-tshop", "--id=7", ...flags, text);
    for (const rfc of ["--rfc3164", "--rfc5424"]) {
      await log(port, rfc, "--udp");
      await log(port, rfc, "--tcp");
      await log(port, rfc, "--tcp", "--octet-count");
    }
    await using rsyslog = await forwardInAllForms(port);
    await log(rsyslog.port, "--tcp", "--rfc5424");
    for (
      const line of [...await waitForLines(node, 7, "tcp"), ...await waitForLines(node, 3, "udp")]
    ) {
      const { facility, severity, app, process_id, message, time, host } = JSON.parse(line);
      assert.deepEqual([facility, severity, app, process_id, message], [
        "local3",
        "err",
        "shop",
        "7",
        text,
      ]);
      assert(host && Math.abs(Date.parse(time) - Date.now()) < 600_000, line);
    }
    await node.apply({ a: toFile(node, port, {}), b: toFile(node, port, { protocol: "udp" }) });
    for (const name of ["a", "b"]) {
      await node.when(name, (it) => /cannot listen on .*(in use|INUSE)/.test(JSON.stringify(it)));
    }
    await node.when("other", (it) => JSON.stringify(it).includes("add it to steps.listen"));
    assert.equal((await node.request("/push/tcp", { method: "POST", body: "{}" })).status, 404);
  }));

Deno.test("the rsyslog rule of the manual loses nothing over a restart of the node", () =>
  withNode(async (node, port) => {
    await needs("syslog");
    await node.apply({ logs: toFile(node, port, { format: "syslog" }) });
    (await connectWhenOpen(port)).close();
    const [rule] = /^template\([^`]*/m.exec(SOCKET.details)!;
    await using rsyslog = await startRsyslog(`${rule.replace("5140", `${port}`)}
      *.* action(type="omfile" file="${node.folder}/local")`);
    using connection = await connectWhenOpen(rsyslog.port);
    const sent: string[] = [];
    const log = async (): Promise<void> => {
      for (let i = 0; i < 20; i++) {
        sent.push(`order ${sent.length}`);
        const header = i % 2 ? "1 - web shop - - -" : "Jan  2 09:00:00 web shop:";
        await connection.write(Buffer.from(`<14>${header} ${sent.at(-1)}\n`));
        await waitForLines(node, sent.length, "local");
      }
    };
    await log();
    await waitForLines(node, sent.length);
    await node.node.stop();
    await log();
    await Promise.all([node.start(), log()]);
    await log();
    const lines = await waitForLines(node, sent.length);
    assert.deepEqual(lines.map((line) => JSON.parse(line).message), sent);
  }));

Deno.test("an endless line and a connection too many cost no memory and no other line", () =>
  withNode(async (node, port) => {
    await node.apply({ lines: toFile(node, port, { format: "text", maxConnections: 2 }) });
    const first = await connectWhenOpen(port);
    using _second = await connectWhenOpen(port);
    using third = await connectWhenOpen(port);
    await assert.rejects(third.read(new Uint8Array(1)), Deno.errors.ConnectionReset);
    const { pid } = node.node.process;
    const before = usageOf(pid).peakBytes;
    await send(first, ["a\n", ...Array(500).fill("x".repeat(1 << 20)), "\nb"]);
    assert.deepEqual(await waitForLines(node, 2), ['{"line":"a"}', '{"line":"b"}']);
    const growth = usageOf(pid).peakBytes - before;
    assert(growth < 100 << 20, `the peak has grown by ${growth >> 20} MiB`);
    await node.when(
      "lines",
      (it) => it.ledger.dead === 1 && /raise maxConnections/.test(JSON.stringify(it)),
    );
  }));

Deno.test("a full pipeline makes a TCP sender wait, and loses none of its lines", () =>
  withNode(async (node, port) => {
    let status = 503;
    await using service = webService(() => status);
    const sink = { http: { url: service.url, batch: "lines" } };
    await node.apply({ lines: { ...toFile(node, port, {}), sink } });
    const input = rows(1, 200_000).replaceAll("}", `,"fill":"${"x".repeat(400)}"}`);
    let isSent = false;
    const sending = send(await connectWhenOpen(port), [input]).then(() => isSent = true);
    await node.when("lines", (it) => JSON.stringify(it).includes("no room"));
    assert(!isSent);
    status = 200;
    await sending;
    await node.when("lines", ({ ledger }) => ledger.delivered >= 200_000);
    assert(service.received.join("") === input);
  }));

Deno.test("every datagram of a flood is delivered or counted", () =>
  withNode(async (node, port) => {
    let status = 503;
    await using service = webService(() => status);
    const sink = { http: { url: service.url, batch: "lines" } };
    await node.apply({ flood: { ...toFile(node, port, { protocol: "udp" }), sink } });
    await waitForUdp(port);
    await using socket = createSocket("udp4");
    let sentCount = 0;
    const flood = async (): Promise<void> => {
      for (let i = 0; i < 5_000; i++) {
        await new Promise((resolve) => socket.send(`${sentCount++}`, port, hostname, resolve));
      }
    };
    Deno.kill(node.node.process.pid, "SIGSTOP");
    while (sentCount < 40_000) await flood();
    Deno.kill(node.node.process.pid, "SIGCONT");
    await node.when("flood", (it) => JSON.stringify(it).includes("the kernel's buffer was full"));
    await until("the pipeline is full", async () => {
      await flood();
      return (await node.request("/api/pipelines/flood")).text.includes("was full or too") ||
        undefined;
    });
    status = 200;
    await node.when("flood", (it) => {
      const warnings = new Set(
        JSON.stringify(it).match(/\d+ datagrams were dropped, since the \w+/g),
      );
      return [...warnings].reduce((sum, text) => sum + parseInt(text), it.ledger.delivered) ===
        sentCount;
    });
  }));

Deno.test("with tls, only encrypted lines arrive", () =>
  withNode(async (node, port) => {
    const { ca, cert, key } = await (await TestAuthority.create(node.folder)).node(hostname);
    await node.apply({
      tls: toFile(node, port, { tls: { cert: { file: cert }, key: { file: key } } }),
    });
    await send(await connectWhenOpen(port), [rows(1, 1)]);
    await node.when("tls", (it) => JSON.stringify(it).includes("failed in the TLS handshake"));
    using connection = await Deno.connectTls({
      hostname,
      port,
      caCerts: [await Deno.readTextFile(ca)],
    });
    await connection.write(Buffer.from(rows(2, 2)));
    assert.deepEqual(await waitForLines(node, 1), ['{"id":2}']);
  }));

Deno.test("an edit resets the connection of an idle sender, and listens again", () =>
  withNode(async (node, port) => {
    await node.apply({ lines: toFile(node, port, { format: "raw" }) });
    using idle = await connectWhenOpen(port);
    await idle.write(Buffer.from("a\n"));
    await waitForLines(node, 1);
    let failure: unknown;
    void idle.read(new Uint8Array(1)).catch((error) => failure = error);
    await node.apply({ lines: toFile(node, port, { format: "text" }) });
    await until("the end of the connection", () => failure);
    assert(failure instanceof Deno.errors.ConnectionReset);
    await send(await connectWhenOpen(port), ["b\n"]);
    assert.deepEqual(await waitForLines(node, 2), ["a", '{"line":"b"}']);
  }));
