import assert from "node:assert/strict";
import type { ConsumerConfig } from "@nats-io/jetstream";
import { findMismatch } from "./durable_config.ts";
import { Gaps } from "./gaps.ts";

const deliveries = (...all: [number, number, number?][]) =>
  all.map(([consumerSequence, sequence, deliveryCount = 1]) => ({
    consumerSequence,
    sequence,
    deliveryCount,
  }));

Deno.test("a gap counts only between deliveries that follow each other", () => {
  const gaps = new Gaps({ consumer_seq: 4, stream_seq: 10 }, 0);
  assert.equal(gaps.count(deliveries([5, 13], [6, 14])), 2);
  // A redelivery is no gap, and hides none.
  assert.equal(gaps.count(deliveries([7, 3, 2], [8, 16])), 1);
  // Another client has had the messages in between.
  assert.equal(gaps.count(deliveries([12, 20], [13, 21])), 0);
});

Deno.test("what was gone before a consumer or its connection began is no gap", () => {
  assert.equal(new Gaps({ consumer_seq: 0, stream_seq: 0 }, 0).count(deliveries([1, 50])), 0);
  assert.equal(
    new Gaps({ consumer_seq: 1, stream_seq: 1 }, 8).count(deliveries([2, 5], [3, 11])),
    2,
  );
});

Deno.test("a consumer that could lose messages, or reads others, is refused", () => {
  const check = (config: object, subject?: string) =>
    findMismatch({ ack_policy: "explicit", ...config } as ConsumerConfig, subject) ?? "usable";
  assert.equal(check({ filter_subject: "a" }), "usable");
  assert.equal(check({ filter_subjects: ["a"] }, "a"), "usable");
  assert.match(check({}, "a"), /^reads all subjects, not a/);
  assert.match(check({ ack_policy: "all" }), /can lose messages/);
  assert.match(check({ deliver_subject: "x" }), /push consumer/);
  assert.match(check({ headers_only: true }), /only headers/);
  assert.match(check({ priority_groups: ["a"], priority_policy: "overflow" }), /priority groups/);
  assert.equal(check({ inactive_threshold: 1e9 }), "usable");
  assert.match(check({ inactive_threshold: 999e6 }), /could expire with its backlog/);
});
