import assert from "node:assert/strict";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { TLS_LIMITS } from "../mod.ts";
import { type Handshake, HandshakeThrottle } from "./handshake_throttle.ts";

const { floodFailures, floodPauseMs, floodWindowMs, knownClients } = TLS_LIMITS;

function throttleAfter(failures: number) {
  const time = new VirtualTime();
  const throttle = new HandshakeThrottle({ clock: time, timers: time });
  const started: string[] = [];
  const from = (address: string, fingerprint = 1): Handshake => {
    return { address, fingerprint, start: () => started.push(address + fingerprint) };
  };
  for (let i = 0; i < failures; i++) throttle.onFailure(from("x"));
  return { time, throttle, started, from };
}

Deno.test("handshakes wait only during a flood", async () => {
  const { time, throttle, started, from } = throttleAfter(floodFailures - 1);
  throttle.add(from("a"));
  throttle.onFailure(from("x"));
  throttle.add(from("b"));
  assert.deepEqual(started, ["a1"]);
  await time.advance(floodWindowMs);
  throttle.add(from("c"));
  assert.deepEqual(started, ["a1", "b1", "c1"]);
});

Deno.test("addresses take turns, and closed connections get none", async () => {
  const { time, throttle, started, from } = throttleAfter(floodFailures);
  const closed = [from("x", 2), from("y")];
  for (const it of [from("x"), ...closed, from("x", 3), from("x", 4), from("a")]) throttle.add(it);
  for (const it of closed) throttle.onFailure(it);
  await time.advance(3 * floodPauseMs);
  assert.deepEqual(started, ["x1", "a1", "x3"]);
});

Deno.test("a client whose last handshake succeeded does not wait, even at the address of the flood", () => {
  const { throttle, started, from } = throttleAfter(floodFailures);
  throttle.onSuccess(from("x", 2));
  for (const it of [from("x"), from("y", 2), from("x", 2)]) throttle.add(it);
  throttle.onFailure(from("x", 2));
  throttle.add(from("x", 2));
  assert.deepEqual(started, ["x2"]);
});

Deno.test("the oldest known client is dropped above the limit", () => {
  const { throttle, started, from } = throttleAfter(floodFailures);
  for (let i = 0; i <= knownClients; i++) throttle.onSuccess(from("a", i));
  for (const i of [0, 1]) throttle.add(from("a", i));
  assert.deepEqual(started, ["a1"]);
});
