/** Bugs in the parts of a node around the Raft core. */
import { ConveyorError, NODE_LIMITS } from "../../../lib/base/mod.ts";
import { Applier } from "../../../lib/cluster/node/consensus/applier.ts";
import { DrainTable } from "../../../lib/cluster/node/leases/drain_table.ts";
import { LeaderClient } from "../../../lib/cluster/node/forwarding/leader_client.ts";
import { LeaseClock } from "../../../lib/cluster/node/leases/lease_clock.ts";
import { LeaseManager } from "../../../lib/cluster/node/leases/lease_manager.ts";
import { LeaseTable } from "../../../lib/cluster/node/leases/lease_table.ts";
import { ReadBarrier } from "../../../lib/cluster/node/consensus/read_barrier.ts";
import { WatchHub } from "../../../lib/cluster/node/watches/watch_hub.ts";
import { RELIABLE_NETWORK } from "../network.ts";
import type { Overrides } from "../settings.ts";
import { all, type Mutant, patch } from "./mutant.ts";

const FAST = { electionTimeout: 150, heartbeatInterval: 50, snapshotInterval: 15 };

const SLOW_HEARTBEATS = { electionTimeout: 2_000, heartbeatInterval: 900, snapshotInterval: 80 };

/** An isolated leader leads so long that leases could expire. */
const LONG_ELECTION_TIMEOUT: Overrides = {
  nodes: 3,
  cluster: { electionTimeout: 3_000, heartbeatInterval: 50, snapshotInterval: 80 },
  faults: new Set(["isolated_leader"]),
  faultInterval: 1_500,
};

export const NODE_MUTANTS: readonly Mutant[] = [
  {
    name: "a linearizable read does not confirm leadership",
    apply: () => patch(ReadBarrier.prototype, "wait", () => () => Promise.resolve()),
  },
  {
    name: "a write with unknown outcome is retried",
    apply: () =>
      patch(
        LeaderClient.prototype,
        "request",
        (original) =>
          async function (leader, request, signal) {
            try {
              return await original.call(this, leader, request, signal);
            } catch (error) {
              const isUnknown = error instanceof ConveyorError && error.code === "outcome_unknown";
              throw isUnknown ? new ConveyorError("unavailable", "not committed") : error;
            }
          },
      ),
  },
  {
    name: "the first entry after a start is applied twice",
    apply: () => {
      const seen = new WeakSet<Applier>();
      return patch(Applier.prototype, "apply", (original) =>
        function (entries) {
          const first = entries.find(({ kind }) => kind === "command");
          if (first !== undefined && !seen.has(this)) {
            seen.add(this);
            const index = first.index - 0.5;
            const before = entries.filter((entry) => entry.index < first.index);
            original.call(this, before);
            original.call(this, [{ ...first, index }]);
            entries = entries.slice(before.length);
          }
          original.call(this, entries);
        });
    },
  },
  {
    name: "a snapshot from the leader does not replace the state",
    apply: () =>
      patch(Applier.prototype, "replace", (original) =>
        function (_state, at) {
          original.call(this, this.state, at);
        }),
    settings: { nodes: 3, cluster: FAST, faults: new Set(["crash", "partition"]) },
  },
  {
    name: "a lease expires early",
    apply: () =>
      patch(LeaseTable.prototype, "takeDue", (original) =>
        function (now) {
          return original.call(this, now + 500);
        }),
  },
  {
    name: "a drain ends early",
    apply: () =>
      patch(DrainTable.prototype, "takeFinished", (original) =>
        function (now) {
          return original.call(this, now + 300);
        }),
    settings: { nodes: 3, faults: new Set(["crash"]), faultInterval: 1_500, thinkTime: 150 },
  },
  {
    name: "lease time passes without a majority",
    apply: () => {
      let inProbe = false;
      return all(
        patch(LeaseClock.prototype, "runRound", (original) =>
          function () {
            inProbe = true;
            try {
              return original.call(this);
            } finally {
              inProbe = false;
            }
          }),
        patch(ReadBarrier.prototype, "wait", (original) =>
          function (signal) {
            return inProbe ? Promise.resolve() : original.call(this, signal);
          }),
      );
    },
    settings: LONG_ELECTION_TIMEOUT,
  },
  {
    name: "a lease starts at the last contact with the majority, not at the heartbeat",
    apply: () =>
      patch(LeaseClock.prototype, "maxElapsed", () =>
        function () {
          return this.elapsed();
        }),
    settings: { nodes: 3, cluster: SLOW_HEARTBEATS },
  },
  {
    name: "a heartbeat extends a lease by less than its TTL",
    apply: () =>
      patch(
        LeaseTable.prototype,
        "renew",
        (original) =>
          function (serviceId, registrationId, now, wall) {
            return original.call(this, serviceId, registrationId, now - 300, wall);
          },
      ),
  },
  {
    name: "a heartbeat is acknowledged by a leader that may have been replaced",
    apply: () => {
      let inHeartbeat = false;
      return all(
        patch(LeaseManager.prototype, "heartbeat", (original) =>
          function (heartbeats) {
            inHeartbeat = true;
            try {
              return original.call(this, heartbeats);
            } finally {
              inHeartbeat = false;
            }
          }),
        patch(ReadBarrier.prototype, "wait", (original) =>
          function (signal) {
            return inHeartbeat ? Promise.resolve() : original.call(this, signal);
          }),
      );
    },
    settings: {
      nodes: 3,
      cluster: { electionTimeout: 150, heartbeatInterval: 70, snapshotInterval: 80 },
      limits: NODE_LIMITS,
      network: RELIABLE_NETWORK,
      faults: new Set(["pause"]),
      faultInterval: 400,
      clients: 1,
      thinkTime: 400,
    },
  },
  {
    name: "a watch skips an event",
    apply: () => {
      let events = 0;
      return patch(WatchHub.prototype, "advance", (original) =>
        function (revision, event) {
          const skipped = event !== undefined && ++events % 50 === 0;
          original.call(this, revision, skipped ? undefined : event);
        });
    },
  },
  {
    name: "a resumed watch repeats events",
    apply: () =>
      patch(WatchHub.prototype, "watchFromRevision", (original) =>
        function (revision, options) {
          return original.call(this, Math.max(1, revision - 1), options);
        }),
  },
];
