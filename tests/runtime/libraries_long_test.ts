// The defects of libraries that connectors patch.

import { assertDefect } from "./defect.ts";

Deno.test("patch_library: the Kafka client throws in listeners", () =>
  assertDefect("kafka_client.ts", {
    plain: /^uncaught: /,
    patched: /^closed$/,
  }));

Deno.test("patch_transport: the NATS client leaves a socket without listeners", () =>
  assertDefect("nats_client.ts", {
    plain: /^listeners for errors: 0$/,
    patched: /^listeners for errors: 1$/,
  }));
