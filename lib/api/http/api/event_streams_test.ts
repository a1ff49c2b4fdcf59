import assert from "node:assert/strict";
import { EventEmitter } from "node:events";
import type { ServerResponse } from "node:http";
import { VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { ANONYMOUS } from "../../../base/auth/mod.ts";
import { API_LIMITS } from "../../../base/mod.ts";
import type { HttpAccess } from "../client_identity.ts";
import { EventStreams } from "./event_streams.ts";

const { streams: limit, streamsPerClient } = API_LIMITS;

/** A response to a client that reads everything. */
class Response extends EventEmitter {
  readonly req = { headers: {} };
  readonly writeHead = () => this;
  readonly write = () => true;
}

function openStreams() {
  const access = {
    authenticator: { isValid: () => true },
    sessions: { hasEnded: () => false },
  } as unknown as HttpAccess;
  const streams = new EventStreams({ access, timers: new VirtualTime() });
  return (address: string): Response => {
    const response = new Response();
    streams.open(response as unknown as ServerResponse, { identity: ANONYMOUS, address });
    return response;
  };
}

Deno.test("one client has a limited number of streams", () => {
  const open = openStreams();
  const [first] = Array.from({ length: streamsPerClient }, () => open("10.0.0.1"));
  assert.throws(() => open("10.0.0.1"), {
    code: "resource_exhausted",
    message: /^limit of 32 streams of one client reached; close other pages/,
  });
  open("10.0.0.2");
  first!.emit("close");
  open("10.0.0.1");
});

Deno.test("a node has a limited number of streams", () => {
  const open = openStreams();
  const responses = Array.from({ length: limit }, (_, i) => open(`10.0.${i >> 4}.1`));
  assert.throws(() => open("10.1.0.1"), {
    code: "resource_exhausted",
    message: /^limit of 1000 streams reached/,
  });
  responses[0]!.emit("close");
  open("10.1.0.1");
});
