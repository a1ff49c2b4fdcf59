// The defects of Deno that `lib/base/runtime` patches.

import { assertDefect } from "./defect.ts";

Deno.test("patch_http_status: node:http2 lacks the constant for status 415", () =>
  assertDefect("http_status.ts", { plain: /^undefined$/, patched: /^415$/ }));

Deno.test("patch_http2: grpc-js leaves a reset in the turn of connect uncaught", () =>
  assertDefect("early_reset.ts", { plain: /^uncaught: .*ECONNRESET/, patched: /^UNAVAILABLE$/ }));

Deno.test("patch_early_alerts: an error right after the handshake is uncaught", () =>
  assertDefect("early_alerts.ts", {
    plain: /^uncaught: .*decrypt/,
    patched: /^caught: .*decrypt/,
  }));

Deno.test("patch_peer_certificate: the error of a malformed chain is uncaught", () =>
  assertDefect("peer_certificate.ts", {
    plain: /^uncaught: /,
    patched: /^refused: invalid server certificate/,
  }));

Deno.test("patch_own_chain: a server sends the CA of its clients", () =>
  assertDefect("own_chain.ts", {
    plain: /^sends the CA: true/,
    patched: /^sends the CA: false, authorized: true$/,
  }));

Deno.test("patch_tls_flow: a paused TLS socket keeps reading", () =>
  assertDefect("tls_flow.ts", { plain: /^reads while paused$/, patched: /^reads after resume$/ }));

Deno.test("patch_udp_turns: queued UDP packets delay all other work", () =>
  assertDefect("udp_turns.ts", { plain: /^\d{3} packets/, patched: /^10 packets/ }));

Deno.test("patch_udp_buffer: the receive buffer of a UDP socket keeps its size", () =>
  assertDefect("udp_buffer.ts", {
    plain: /^grows: false/,
    patched: /^grows: true, shrinks: false$/,
  }));

Deno.test("patch_udp_memory: each UDP packet holds 64 KiB of its own", () =>
  assertDefect("udp_memory.ts", { plain: /^abc in 196608 bytes$/, patched: /^abc in 0 bytes$/ }));
