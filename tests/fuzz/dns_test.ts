// Damaged DNS queries, and the hosts and networks that DNS parses.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
// @ts-types="@types/dns-packet"
import packets from "dns-packet";
import { encodeResponse, findRefusal, parseQuery, Zone } from "../../lib/api/dns/zone/mod.ts";
import { parseNetwork } from "../../lib/base/config/network.ts";
import { DNS_LIMITS, REQUEST_LIMITS } from "../../lib/base/mod.ts";
import { Replica } from "../../lib/cluster/state/fixtures_test.ts";
import { encodeQuery } from "../support/dns.ts";
import { fuzz } from "./fuzz.ts";

const HOSTS = Object.assign(new Map(), { changeCount: 0 });
const ZONE = new Zone({ hosts: HOSTS, ttlSecs: 5, host: "10.0.0.1", onProblem() {} });
const QUERY = encodeQuery("enricher.service.conveyor", "SRV");

function withHost(host: string): Replica {
  const replica = new Replica();
  replica.register("one", { endpoint: { host, port: 1, useTls: false } });
  return replica;
}

/** Checks that the packet is dropped, or gets a valid response with its id. */
function respond(input: Buffer, { state }: Replica): void {
  const query = parseQuery(input);
  if (typeof query === "string") return;
  const rcode = findRefusal(query, HOSTS);
  const answer = rcode ? { rcode } : ZONE.answer(query.question!, state.services, 0);
  const { bytes } = encodeResponse(query, answer, "udp");
  const { id, type } = packets.decode(bytes);
  assert.deepEqual([id, type, packets.decode.bytes], [query.id, "response", bytes.length]);
  const offered = Math.max(DNS_LIMITS.plainUdpBytes, query.edns[0]?.udpBytes ?? 0);
  assert.ok(bytes.length <= (rcode ? input.length : Math.min(offered, DNS_LIMITS.udpBytes)));
}

/** `QUERY` with one more record, given in hex. */
function withRecord(hex: string): Buffer {
  return Buffer.concat([QUERY, Buffer.from(hex.replaceAll(" ", ""), "hex")]).fill(1, 11, 12);
}

const REPLICA = withHost("10.0.0.7");
/** The library decodes the data of these types: among them TXT, NAPTR, RRSIG, NSEC and CAA. */
const TYPES = [2, 6, 13, 15, 16, 33, 35, 43, 44, 46, 47, 48, 50, 52, 257];

fuzz("a DNS query", {
  samples: [
    QUERY,
    encodeQuery("fd00--1.addr.conveyor", "AAAA"),
    encodeQuery("conveyor", "NS"),
    // EDNS with a client subnet and key tags.
    withRecord("00 0029 04d0 00008000 0011 0008 0007 0001 1800 0a0000 000e 0002 0001"),
    ...TYPES.map((type) =>
      withRecord(`c00c ${type.toString(16).padStart(4, "0")} 0001 00000000 0005 c00c 000140`)
    ),
  ],
  parse: (input) => respond(input, REPLICA),
});

fuzz("the host of an instance in DNS", {
  samples: ["10.0.0.7", "[fd00::1]", "::ffff:1.2.3.4", "db.example.", "https://u@[::1]:80/a"],
  parse: (input) => respond(QUERY, withHost(input.toString("utf8", 0, REQUEST_LIMITS.hostBytes))),
});

fuzz("a network", {
  samples: ["10.0.0.0/8", "fd00::/8", "::ffff:10.0.0.0/104"],
  parse: (input) => parseNetwork(input.toString()),
});

Deno.test("a DNS name whose pointers form a loop is malformed", () => {
  const own = QUERY.length.toString(16);
  const next = (QUERY.length + 2).toString(16);
  for (const name of [`c0${own}`, `c0${next} c0${own}`, `0161 c0${own}`]) {
    assert.equal(parseQuery(withRecord(`${name} 0001 0001 00000000 0004 0a000001`)), "malformed");
  }
  const intoHeader = Buffer.concat([QUERY.subarray(0, 12), Buffer.from("c00400010001", "hex")]);
  assert.equal(parseQuery(intoHeader), "malformed");
});
