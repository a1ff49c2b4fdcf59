// The defects of libraries that connectors patch.

import { assertDefect } from "./defect.ts";

Deno.test("patch_library: the Kafka client compiles early, changes long numbers, and throws in listeners", () =>
  assertDefect("kafka_client.ts", {
    plain: /^validators: \d\d+\nnumber: changed\nuncaught: /,
    patched: /^validators: 0\nnumber: equal\nclosed$/,
  }));

Deno.test("patch_transport: the NATS client leaves a socket without listeners, and open", () =>
  assertDefect("nats_client.ts", {
    plain: /^listeners for errors: 0\nsocket: open$/,
    patched: /^listeners for errors: 1\nsocket: closed$/,
  }));
