import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import type { Message } from "amqplib";
import type { Publish } from "./message.ts";
import { findReturned, hasDelay } from "./returns.ts";

const content = Buffer.from("same");

function toPublish(headers: object, position = 0): Publish {
  return { position, routingKey: "k", content, options: { headers } };
}

function findPosition(sent: readonly object[], headers: object): number | undefined {
  const message = { fields: { routingKey: "k" }, content, properties: { headers } } as Message;
  return findReturned(sent.map(toPublish), message)?.position;
}

Deno.test("a return is found among equal bodies, whatever headers the server adds or overwrites", () => {
  const added = { timestamp_in_ms: 7, "x-routed-by": "rabbit@a" };
  const sent = [{}, { kind: "a" }, { kind: "b", timestamp_in_ms: "1" }, { kind: "a" }];
  assert.equal(findPosition(sent, added), 0);
  assert.equal(findPosition(sent, { kind: "a", ...added }), 1);
  assert.equal(findPosition(sent, { kind: "b", ...added }), 2);
});

Deno.test("only a positive x-delay that fits a timer delays a message", () => {
  const delays = ["1", "4294967295", "4294967296", "0", "-5000", "soon", undefined];
  assert.deepEqual(delays.filter((it) => hasDelay(toPublish({ "x-delay": it }))), [
    "1",
    "4294967295",
  ]);
});
