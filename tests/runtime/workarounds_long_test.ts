// The defects of Deno whose workarounds use only public APIs.

import { assertDefect } from "./defect.ts";

Deno.test("verify_chain: a client accepts a forged certificate of version 1", () =>
  assertDefect("forged_server.ts", { plain: /^accepted$/, patched: /^refused: .*version 3/ }));

// `forged_certificates_test.ts` tests the workaround on a node.
Deno.test("verified_clients: a resumed session authorizes an untrusted client", () =>
  assertDefect("resumed_session.ts", { plain: /^new: false, resumed: true$/ }));

Deno.test("handshakeTimeout: the timer retains the socket of a failed handshake", () =>
  assertDefect("handshake_timer.ts", { plain: /^retained$/, patched: /^freed$/ }));

// Shows only the defect.
Deno.test("supervised_port: a server accepts nothing after EMFILE", () =>
  assertDefect("dead_port.ts", { plain: /^accepts nothing$/ }));
