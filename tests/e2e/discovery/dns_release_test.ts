// DNS of one node, as dig and raw sockets see it.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { connect } from "node:net";
// @ts-types="@types/dns-packet"
import packets from "dns-packet";
import { DNS_LIMITS } from "../../../lib/base/mod.ts";
import { NodeProcess } from "../../../scripts/node_process.ts";
import { dig, encodeQuery, instance, splitAddress, withLength } from "../../support/dns.ts";
import { freePort } from "../../support/free_port.ts";
import { needs } from "../../support/needs/mod.ts";
import {
  PROTOS,
  type TestNode,
  testsWithSharedNode,
  withNode,
  withTempDir,
} from "../../support/nodes.ts";
import { until, withTimeout } from "../../support/until.ts";

const test = testsWithSharedNode({ flags: ["--dns-addr=127.0.0.1:0"] });

const SOA = "conveyor. 5 SOA ns.conveyor. hostmaster.conveyor. 1 3600 600 86400 5";

async function dnsAddress(node: TestNode): Promise<string> {
  return String((await node.process.event("serving")).dns);
}

async function metric(node: TestNode, series: string): Promise<number> {
  const { http } = await node.process.event("serving");
  const lines = (await (await fetch(`http://${http}/metrics`)).text()).split("\n");
  return Number(lines.find((line) => line.startsWith(`${series} `))?.split(" ")[1]);
}

/** Sends the parts, closes its side, and returns all responses. */
async function exchangeByTcp(address: string, parts: readonly Uint8Array[]): Promise<Buffer[]> {
  const { hostname, port } = splitAddress(address);
  const socket = connect({ host: hostname, port, noDelay: true }).on("error", () => {});
  let received = Buffer.alloc(0);
  socket.on("data", (chunk: Buffer) => received = Buffer.concat([received, chunk]));
  const closed = new Promise((resolve) => socket.on("close", resolve));
  for (const part of parts) await new Promise((resolve) => socket.write(part, resolve));
  socket.end();
  await withTimeout("the node closes the connection", closed);
  const responses: Buffer[] = [];
  for (let at = 0; at < received.length; at += 2 + received.readUInt16BE(at)) {
    responses.push(received.subarray(at + 2, at + 2 + received.readUInt16BE(at)));
  }
  return responses;
}

test("A, AAAA and SRV have the healthy instances, and each target resolves", async (node) => {
  const address = await dnsAddress(node);
  await node.register(instance("shop", "10.1.0.1", 7001, { weight: 3 }));
  await node.register(instance("shop", "10.1.0.1", 7002));
  await node.register(instance("shop", "[fd00::1]"));
  await node.register(instance("shop", "10.1.0.2"));
  await node.register(instance("shop", "10.1.0.3"));
  await node.call(PROTOS.registry.Deregister, { service_id: "shop@10.1.0.2:7001", graceful: true });
  await node.registerApart(instance("suspends-shop", "10.1.0.3"));
  const v6Target = "fd00-0000-0000-0000-0000-0000-0000-0001.addr.conveyor.";
  for (const transport of ["+notcp", "+tcp"]) {
    const a = await dig(address, `${transport} sHoP.Service.CONVEYOR A`);
    assert.deepEqual(a.answer, ["sHoP.Service.CONVEYOR. 5 A 10.1.0.1"]);
    assert.deepEqual(a.flags, ["qr", "aa", "rd"]);
    const aaaa = await dig(address, `${transport} shop.service.conveyor AAAA`);
    assert.deepEqual(aaaa.data, ["fd00::1"]);
  }
  for (const name of ["shop", "_shop._tcp"]) {
    const { data, additional } = await dig(address, `${name}.service.conveyor SRV`);
    assert.deepEqual(data, [
      `1 256 7001 ${v6Target}`,
      "1 256 7002 10-1-0-1.addr.conveyor.",
      "1 768 7001 10-1-0-1.addr.conveyor.",
    ]);
    assert.deepEqual(additional.toSorted(), [
      "10-1-0-1.addr.conveyor. 5 A 10.1.0.1",
      `${v6Target} 5 AAAA fd00::1`,
    ]);
  }
  assert.deepEqual((await dig(address, "10-1-0-1.addr.conveyor")).data, ["10.1.0.1"]);
  assert.deepEqual((await dig(address, `${v6Target} AAAA`)).data, ["fd00::1"]);
});

test("negative answers and refusals have the codes that resolvers need", async (node) => {
  const address = await dnsAddress(node);
  await node.register(instance("v4", "10.2.0.1"));
  const statuses = {
    "v4.service.conveyor AAAA": "NOERROR",
    "v4.service.conveyor HTTPS": "NOERROR",
    "service.conveyor": "NOERROR",
    "_tcp.service.conveyor": "NOERROR",
    "absent.service.conveyor": "NXDOMAIN",
    "_grpc_config.v4.service.conveyor TXT": "NXDOMAIN",
    "_grpclb._tcp.v4.service.conveyor SRV": "NXDOMAIN",
    "v4\\.service.conveyor": "NXDOMAIN",
    "v4.service.example": "REFUSED",
    ". NS": "REFUSED",
    "v4.service.conveyor CH TXT": "REFUSED",
    "+opcode=notify conveyor SOA": "NOTIMP",
    "+header-only conveyor": "FORMERR",
    "+edns=1 +noednsnegotiation v4.service.conveyor": "BADVERS",
  };
  for (const [query, expected] of Object.entries(statuses)) {
    const { status, answer, authority, flags } = await dig(address, query);
    const isInZone = expected === "NOERROR" || expected === "NXDOMAIN";
    assert.deepEqual([status, answer, authority], [expected, [], isInZone ? [SOA] : []], query);
    assert.deepEqual([flags.includes("aa"), flags.includes("ra")], [isInZone, false], query);
  }
  assert.match((await dig(address, "conveyor AXFR")).text, /Transfer failed/);
  assert.deepEqual((await dig(address, "conveyor SOA")).answer, [SOA]);
  assert.deepEqual((await dig(address, "conveyor NS")).data, ["ns.conveyor."]);
  assert.deepEqual((await dig(address, "ns.conveyor")).data, ["127.0.0.1"]);
  assert.deepEqual((await dig(address, "v4.service.conveyor ANY")).data, ["10.2.0.1"]);
});

test("an answer that does not fit is truncated, and dig gets all of it over TCP", async (node) => {
  const address = await dnsAddress(node);
  const hosts = Array.from({ length: 100 }, (_, i) => `10.3.0.${i}`).sort();
  await Promise.all(hosts.map((host) => node.register(instance("many", host))));
  for (const [option, count] of [["+noedns", 29], ["+bufsize=1232", 73]] as const) {
    const { flags, answer } = await dig(address, `${option} +ignore many.service.conveyor`);
    assert.deepEqual([flags.includes("tc"), answer.length], [true, count]);
  }
  assert.deepEqual((await dig(address, "+bufsize=4096 +ignore many.service.conveyor")).data, hosts);
  const { text, data } = await dig(address, "many.service.conveyor");
  assert.match(text, /Truncated, retrying in TCP mode/);
  assert.deepEqual(data, hosts);
  assert.equal(await metric(node, 'conveyor_dns_truncated_total{transport="udp"}'), 3);
});

test("a service that DNS cannot list is named in a warning", async (node) => {
  await node.register(instance("my service", "10.4.0.1"));
  const { service, level } = await withTimeout("a warning", node.process.event(/no DNS label/));
  assert.deepEqual([level, service], ["warn", "my service"]);
});

test("TCP answers queries that are split or pipelined", async (node) => {
  const address = await dnsAddress(node);
  const ids = Array.from({ length: 200 }, (_, id) => id);
  const [first, ...rest] = ids.map((id) => withLength(encodeQuery("conveyor", "SOA", id)));
  const parts = [...Array.from(first!, (byte) => Uint8Array.of(byte)), Buffer.concat(rest)];
  const responses = (await exchangeByTcp(address, parts)).map((bytes) => packets.decode(bytes));
  assert.deepEqual(responses.map(({ id }) => id), ids);
  assert.ok(responses.every(({ answers }) => answers?.[0]?.type === "SOA"));
});

test("bad packets get no response, and are counted", async (node) => {
  const address = await dnsAddress(node);
  const { hostname, port } = splitAddress(address);
  const valid = encodeQuery("conveyor", "SOA", 77);
  const bad = [
    valid.subarray(0, -1),
    Buffer.concat([valid.subarray(0, 12), Buffer.from("c00c00010001", "hex")]),
    Buffer.concat([valid, Buffer.alloc(9_000)]),
    packets.encode({ type: "response", questions: [{ name: "conveyor", type: "A" }] }),
  ];
  const socket = createSocket("udp4");
  try {
    for (const packet of [...bad, valid]) {
      await new Promise((resolve) => socket.send(packet, port, hostname, resolve));
    }
    const [response] = await withTimeout("a response", once(socket, "message"));
    assert.equal(packets.decode(response).answers?.[0]?.type, "SOA");
  } finally {
    socket.close();
  }
  for (const packet of bad) {
    assert.deepEqual(await exchangeByTcp(address, [withLength(packet), withLength(valid)]), []);
  }
  const counts = ["malformed", "oversized", "response"]
    .map((reason) => metric(node, `conveyor_dns_dropped_total{reason="${reason}"}`));
  assert.deepEqual(await Promise.all(counts), [4, 2, 2]);
});

test("above the limit of connections, the oldest idle one is closed", async (node) => {
  const address = await dnsAddress(node);
  const idle: Deno.Conn[] = [];
  try {
    while (idle.length < DNS_LIMITS.connections) {
      idle.push(await Deno.connect(splitAddress(address)));
    }
    assert.equal((await dig(address, "+tcp conveyor SOA")).status, "NOERROR");
    const closed = idle[0]!.read(new Uint8Array(1));
    const timeoutMs = DNS_LIMITS.idleMs / 2;
    assert.equal(await withTimeout("the oldest is closed", closed, { timeoutMs }), null);
    await idle[1]!.write(withLength(encodeQuery("conveyor")));
    assert.ok(await idle[1]!.read(new Uint8Array(1)));
  } finally {
    for (const connection of idle) connection.close();
  }
});

Deno.test("a node answers on IPv6 with its TTL, and stops with an open connection", async () => {
  await needs("ipv6");
  await withNode(async (node) => {
    const address = await dnsAddress(node);
    await node.register(instance("db", "db.example"));
    for (const transport of ["+notcp", "+tcp"]) {
      const { answer } = await dig(address, `${transport} db.service.conveyor`);
      assert.deepEqual(answer, ["db.service.conveyor. 0 CNAME db.example."]);
    }
    using _open = await Deno.connect(splitAddress(address));
    await node.stop();
  }, { flags: ["--dns-addr=[::1]:0"], env: { CONVEYOR_DNS__TTL_SECS: "0" } });
});

Deno.test("a node does not start if its UDP port is in use", () =>
  withTempDir(async (dataDir) => {
    const port = freePort();
    const socket = createSocket("udp4");
    await new Promise<void>((resolve) => socket.bind(port, "127.0.0.1", resolve));
    try {
      await using node = NodeProcess.start({ dataDir, flags: [`--dns-addr=127.0.0.1:${port}`] });
      await until("the node exits", () => node.isRunning ? undefined : true);
      const { code, log } = await node.exited;
      assert.equal(code, 1);
      assert.match(log.at(-1)?.message ?? "", /\(UDP\): the port is in use; .* another --dns-addr/);
    } finally {
      socket.close();
    }
  }));
