// Runs the contract of transports for TCP and for memory.

import { systemClock, systemTimers } from "../../lib/base/system.ts";
import { HandshakeThrottle } from "../../lib/base/credentials/mod.ts";
import {
  plainSockets,
  secretSockets,
  type Sockets,
  tlsSockets,
} from "../../lib/cluster/transport/mod.ts";
import { openTestCertificates, TestAuthority } from "../support/certificates.ts";
import { memoryTransports, tcpTransports } from "../support/network/transports.ts";
import { testTransport } from "./transport_contract.ts";

const throttle = new HandshakeThrottle({ clock: systemClock, timers: systemTimers });
const dir = await Deno.makeTempDir({ prefix: "conveyor-certificates-" });
const certificates = openTestCertificates(await (await TestAuthority.create(dir)).node("node-1"));
await Deno.remove(dir, { recursive: true });
certificates.stop();

const withSockets = (sockets: Sockets): typeof tcpTransports => (limits, timers) =>
  tcpTransports(limits, timers, sockets);

testTransport("TCP", tcpTransports);
testTransport(
  "TCP with a secret",
  withSockets(secretSockets(plainSockets, "secret", systemTimers)),
);
testTransport("TLS", withSockets(tlsSockets(certificates, systemTimers, throttle)));
testTransport("memory", memoryTransports);
