import assert from "node:assert/strict";
import { nodeId } from "../../../base/mod.ts";
import type { Message } from "../../raft/mod.ts";
import { RoundTrips } from "./round_trips.ts";

const PEER = nodeId(2);
const heartbeat = (round: number): Message => ({ type: "heartbeat", term: 1, commit: 0, round });
const reply = (round: number): Message => ({ type: "heartbeat_reply", term: 1, round });

Deno.test("a round trip ends with the first reply of the same or a later round", () => {
  const clock = { now: 100, monotonic: () => clock.now };
  const trips = new RoundTrips(clock);
  assert.equal(trips.lastMs(PEER), undefined);
  trips.onSent(PEER, heartbeat(5));
  clock.now = 107;
  trips.onSent(PEER, heartbeat(6)); // Not measured: one heartbeat at a time.
  trips.onReceived(PEER, reply(4)); // Reply to an earlier heartbeat.
  trips.onReceived(PEER, { type: "append_accepted", term: 1, match: 1, round: 5 });
  assert.equal(trips.lastMs(PEER), undefined);
  clock.now = 112;
  trips.onReceived(PEER, reply(5));
  assert.equal(trips.lastMs(PEER), 12);
  trips.onReceived(nodeId(3), reply(5));
  assert.equal(trips.lastMs(nodeId(3)), undefined);
  trips.clear();
  assert.equal(trips.lastMs(PEER), undefined);
});
