import assert from "node:assert/strict";
import { type PortAction, PortHealth } from "./port_health.ts";

function check(health: PortHealth, count: number): PortAction[] {
  return Array.from({ length: count }, () => health.check(true));
}

const QUIET = ["none", "none", "none"];

Deno.test("a port that does not accept its probe is dead until it accepts again", () => {
  const health = new PortHealth();
  health.onProbeConnected();
  assert.deepEqual(check(health, 6), [...QUIET, "probe", "none", "listen_again"]);
  health.onListening();
  assert.deepEqual(check(health, 1), ["probe"]);
  assert.equal(health.isDead, true);
  health.onAccepted();
  assert.equal(health.isDead, false);
});

Deno.test("a port that accepts connections is not probed", () => {
  const health = new PortHealth();
  for (let round = 0; round < 3; round++) {
    assert.deepEqual(check(health, 3), QUIET);
    health.onAccepted();
  }
});

Deno.test("a port that its node has never reached is not called dead", () => {
  const health = new PortHealth();
  assert.ok(!check(health, 60).includes("listen_again"));
  assert.equal(health.isDead, false);
});

Deno.test("a port that could not listen tries at every check", () => {
  const health = new PortHealth();
  assert.deepEqual([health.check(false), health.check(false)], ["listen_again", "listen_again"]);
  assert.equal(health.isDead, true);
});
