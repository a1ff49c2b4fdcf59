import assert from "node:assert/strict";
import { settled, VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { type NodeId, nodeId } from "../../../base/mod.ts";
import { FeatureManager } from "./feature_manager.ts";

/** A leader that supports feature version 10. */
class Leader {
  readonly time = new VirtualTime();
  readonly state = { featureVersion: 1 };
  /** Undefined for a member that is down. */
  readonly peers = new Map<NodeId, number | undefined>();
  readonly workers = new Set<NodeId>();
  readonly manager: FeatureManager;
  proposals = 0;

  constructor(...peerVersions: (number | undefined)[]) {
    peerVersions.forEach((version, i) => this.peers.set(nodeId(i + 2), version));
    this.manager = new FeatureManager({
      applier: this,
      timers: this.time,
      peers: () => [...this.peers.keys()],
      voters: () => [nodeId(1), ...this.peers.keys()].filter((id) => !this.workers.has(id)),
      askVersion: (peer) => {
        const version = this.peers.get(peer);
        return version === undefined ? Promise.reject(new Error("down")) : Promise.resolve(version);
      },
      propose: (command) => {
        this.proposals++;
        assert.equal(command.type, "raise_feature_version");
        if ("version" in command) this.state.featureVersion = command.version;
        return settled();
      },
      version: 10,
    });
    this.manager.start();
  }

  async versionAfter(ms: number): Promise<number> {
    await this.time.advance(ms);
    return this.state.featureVersion;
  }
}

Deno.test("the feature version is the lowest that all members support", async () => {
  assert.equal(await new Leader().versionAfter(1), 10);
  assert.equal(await new Leader(10, 10).versionAfter(1), 10);
  assert.equal(await new Leader(9, 10).versionAfter(1), 9);
  const leader = new Leader(10, 8);
  assert.equal(await leader.versionAfter(60_000), 8);
  leader.peers.set(nodeId(3), 12);
  assert.equal(await leader.versionAfter(2_000), 10);
  const { proposals } = leader;
  await leader.versionAfter(60_000);
  assert.equal(leader.proposals, proposals, "it is done");
});

Deno.test("a member older than 0.8.0 keeps the version as it is, until it stops", async () => {
  const leader = new Leader(10, 7);
  assert.equal(await leader.versionAfter(60_000), 1);
  leader.peers.set(nodeId(3), undefined);
  assert.equal(await leader.versionAfter(2_000), 8);
});

Deno.test("a member that is down holds the version at 8 until it is removed", async () => {
  const leader = new Leader(10, undefined);
  assert.equal(await leader.versionAfter(60_000), 8);
  leader.peers.delete(nodeId(3));
  assert.equal(await leader.versionAfter(2_000), 10);
});

Deno.test("the version stays while the majority of the voters does not answer", async () => {
  const leader = new Leader(undefined, undefined, 10, 10);
  leader.workers.add(nodeId(4)).add(nodeId(5));
  assert.equal(await leader.versionAfter(60_000), 1);
});

Deno.test("only the leader raises the feature version", async () => {
  const leader = new Leader(1);
  await leader.versionAfter(10);
  leader.manager.stop();
  leader.peers.set(nodeId(2), 10);
  assert.equal(await leader.versionAfter(60_000), 1);
  leader.manager.start();
  assert.equal(await leader.versionAfter(1), 10);
});
