import assert from "node:assert/strict";
// @ts-types="@types/dns-packet"
import packets from "dns-packet";
import { type Ip, parseIp } from "../../../base/config/mod.ts";
import { DNS_LIMITS } from "../../../base/mod.ts";
import { Replica, restore } from "../../../cluster/state/fixtures_test.ts";
import type { ReadonlyServiceTable, ServiceSpec } from "../../../cluster/state/mod.ts";
import { encodeResponse, findProblems, parseQuery, type Problem, Zone } from "./mod.ts";

type AskOptions = {
  readonly transport?: "udp" | "tcp";
  readonly random?: number;
  readonly services?: ReadonlyServiceTable;
};

class TestZone {
  readonly replica = new Replica();
  readonly problems: Problem[] = [];
  readonly hosts = Object.assign(new Map<string, Ip[]>(), { changeCount: 0 });
  readonly #zone = new Zone({
    hosts: this.hosts,
    ttlSecs: 5,
    host: "",
    onProblem: (it) => this.problems.push(it),
  });

  add(name: string, host: string, rest: Partial<ServiceSpec> = {}): void {
    const id = `${name}@${host}`;
    const { services } = this.replica.state;
    const endpoint = { host, port: 1 + this.replica.index, useTls: false };
    this.replica.register(id, { name, endpoint, ...rest });
    this.problems.push(...findProblems(services, services.get(id)!));
  }

  ask(label: string, type: packets.RecordType, options: AskOptions = {}): packets.DecodedPacket {
    const { transport = "udp", random = 0, services = this.replica.state.services } = options;
    const questions = [{ name: `${label}.service.conveyor`, type }];
    const query = parseQuery(packets.encode({ questions }));
    assert.ok(typeof query === "object" && query.question);
    const answer = this.#zone.answer(query.question, services, random);
    return packets.decode(encodeResponse(query, answer, transport).bytes);
  }

  data(label: string, type: packets.RecordType, options?: AskOptions): unknown[] {
    const { answers = [] } = this.ask(label, type, options);
    return answers.map((record) => "data" in record && record.data);
  }
}

const hostOf = (i: number): string => `10.0.${i >> 8}.${i & 255}`;

Deno.test("answers follow each change, also a snapshot with the same count of changes", () => {
  const zone = new TestZone();
  const other = new TestZone();
  zone.add("a", "10.0.0.1");
  other.add("a", "10.0.0.9");
  assert.deepEqual(zone.data("a", "A"), ["10.0.0.1"]);
  const { services } = restore(other.replica.state);
  assert.deepEqual(zone.data("a", "A", { services }), ["10.0.0.9"]);
  assert.deepEqual(zone.data("a", "A"), ["10.0.0.1"]);
  zone.replica.register("a@10.0.0.1", {
    name: "a",
    endpoint: { host: "10.0.0.2", port: 1, useTls: false },
  });
  assert.deepEqual(zone.data("a", "A"), ["10.0.0.2"]);
});

Deno.test("every instance can be the first of an answer", () => {
  const zone = new TestZone();
  for (const i of [1, 2, 3]) zone.add("a", hostOf(i));
  assert.deepEqual(zone.data("a", "A", { random: 0.4 }), [2, 3, 1].map(hostOf));
  assert.deepEqual(zone.data("a", "A", { random: 0.999 }), [3, 1, 2].map(hostOf));
});

Deno.test("names are found in any case, but two that differ only in case are not mixed", () => {
  const zone = new TestZone();
  zone.add("ORDERS-2x", "10.0.0.9");
  zone.add("Orders-2", "10.0.0.1");
  assert.deepEqual([zone.data("oRDERS-2", "A"), zone.problems], [["10.0.0.1"], []]);
  assert.deepEqual(zone.data("orders", "A"), []);
  zone.add("orders-2", "10.0.0.2");
  assert.deepEqual(zone.data("Orders-2", "A"), ["10.0.0.2"]);
  const [{ service, details }] = zone.problems as [Problem];
  assert.deepEqual([service, details], ["Orders-2", { other: "orders-2" }]);
});

Deno.test("a name that is no label is a problem", () => {
  const zone = new TestZone();
  const bad = ["a.b", "-a", "a-", "bücher", "a\u212a", "x".repeat(64)];
  for (const name of [...bad, "a_b", "7", "x".repeat(63)]) zone.add(name, "10.0.0.1");
  assert.deepEqual(zone.problems.map(({ service }) => service), bad);
  assert.equal(zone.data("x".repeat(63), "A").length, 1);
});

Deno.test("host names without an address become one alias, or beside addresses only SRV targets", () => {
  const zone = new TestZone();
  zone.add("db", "One.example.");
  zone.add("db", "two.example");
  assert.equal(zone.ask("db", "AAAA").answers?.[0]?.type, "CNAME");
  assert.deepEqual(zone.data("db", "A"), ["one.example"]);
  assert.deepEqual(zone.data("db", "A", { random: 0.5 }), ["two.example"]);
  assert.equal(zone.problems.length, 0);
  zone.add("db", "10.0.0.1");
  zone.hosts.set("one.example", []);
  assert.deepEqual([zone.data("db", "A"), zone.data("db", "SRV").length], [["10.0.0.1"], 3]);
  assert.match(zone.problems[0]?.message ?? "", /no usable address for the host name/);
});

Deno.test("the address of a host name follows its alias, or joins the other addresses", () => {
  const zone = new TestZone();
  zone.add("db", "one.example");
  zone.add("db", "two.example");
  zone.hosts.set("one.example", [parseIp("10.0.0.2")!]);
  assert.deepEqual(zone.data("db", "A", { random: 0.9 }), ["one.example", "10.0.0.2"]);
  zone.add("db", "10.0.0.1");
  assert.deepEqual(zone.data("db", "A"), ["10.0.0.1", "10.0.0.2"]);
  zone.hosts.set("one.example", [parseIp("10.0.0.1")!]).changeCount++;
  assert.deepEqual(zone.data("db", "A"), ["10.0.0.1"]);
});

Deno.test("a cut answer has the same instances each time, on every node", () => {
  const hosts = Array.from({ length: 50 }, (_, i) => hostOf(i));
  const [first, second] = [hosts, hosts.toReversed()].map((order, i) => {
    const zone = new TestZone();
    for (const host of order) zone.add("a", host);
    return zone.data("a", "A", { random: i * 0.9 });
  });
  assert.notDeepEqual(first, second);
  assert.deepEqual(new Set(first), new Set(second));
});

Deno.test("a host that clients cannot use is left out, with a problem", () => {
  const zone = new TestZone();
  const bad = ["0.0.0.0", "[::]", "fe80::1%eth0", "a.service.conveyor", "a..b", "10.1"];
  for (const host of bad) zone.add("a", host);
  zone.add("a", "127.0.0.1", { sidecarId: "pod" });
  assert.deepEqual(zone.problems.map(({ details }) => details?.["host"]), [...bad, "127.0.0.1"]);
  assert.deepEqual(zone.data("a", "SRV"), []);
  for (const host of ["localhost", "::ffff:10.0.0.1", "http://u@10.0.0.2:80/x", "10.0.0.3:80"]) {
    zone.add("a", host, { serviceType: "source" });
  }
  assert.deepEqual(zone.data("a", "A").sort(), [...[1, 2, 3].map(hostOf), "127.0.0.1"]);
});

Deno.test("weights above 16 bits keep their proportions, and replicas at one address add up", () => {
  const zone = new TestZone();
  const endpoint = { host: "10.0.0.1", port: 1, useTls: false };
  for (const id of ["1", "2"]) zone.add("a", id, { endpoint, weight: 1_500_000_000 });
  zone.add("a", "3.example", { weight: 1_000_000_000 });
  zone.add("a", "4.example");
  const weights = (zone.data("a", "SRV") as packets.SrvData[]).map(({ weight }) => weight);
  assert.deepEqual(weights, [65_535, 21_845, 1]);
});

Deno.test("glue is dropped before answers are, and TCP has what fits in 64 KiB", () => {
  const zone = new TestZone();
  for (let i = 0; i < 10; i++) zone.add("a", hostOf(i));
  const udp = zone.ask("a", "SRV");
  assert.deepEqual([udp.flag_tc, udp.answers?.length, udp.additionals?.length], [false, 10, 1]);
  for (let i = 10; i < 4_200; i++) zone.add("a", hostOf(i));
  assert.equal(zone.ask("a", "SRV").flag_tc, true);
  const tcp = zone.ask("a", "A", { transport: "tcp" });
  assert.deepEqual([tcp.flag_tc, tcp.answers?.length], [false, 4_093]);
  assert.ok(packets.decode.bytes <= DNS_LIMITS.tcpBytes);
});

Deno.test("a query reads only a few services, however many there are", () => {
  const zone = new TestZone();
  for (let i = 0; i < 2_000; i++) zone.add(`Name-${i}`, hostOf(i));
  const table = zone.replica.state.services;
  let readCount = 0;
  const services = {
    changeCount: 0,
    findByName: (name: string) => table.findByName(name),
    startingAtName: (name: string) =>
      Iterator.from(table.startingAtName(name)).filter(() => ++readCount),
  } as unknown as ReadonlyServiceTable;
  assert.deepEqual(zone.data("name-1999", "A", { services }), [hostOf(1_999)]);
  assert.deepEqual(zone.data("name-2000", "A", { services }), []);
  assert.ok(readCount < 50, String(readCount));
});

Deno.test("a query may have 1,232 bytes", () => {
  const padded = (bytes: number) => {
    const options = [{ code: 12, length: bytes - 27 }];
    const opt = { name: ".", type: "OPT", options } as packets.OptAnswer;
    return parseQuery(packets.encode({ additionals: [opt] }));
  };
  assert.equal(typeof padded(DNS_LIMITS.queryBytes), "object");
  assert.equal(padded(DNS_LIMITS.queryBytes + 1), "oversized");
});
