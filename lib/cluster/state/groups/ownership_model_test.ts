/**
 * Checks that a partition never has two owners. Members work on the partitions in their last reply
 * until their lease expires, while replies are delayed, lost or reordered, registrations are applied
 * twice, and leaders change.
 */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { toLeaseTtl } from "../../../base/mod.ts";
import { assertProperty } from "../arbitraries_test.ts";
import type { Command } from "../command.ts";
import { restore, spec } from "../fixtures_test.ts";
import { getHeartbeatCommands, type HeartbeatCommands } from "./heartbeat_commands.ts";
import { ownedPartitionsIn } from "../services/owned_partitions.ts";
import type { Service } from "../services/service.ts";
import { ReplicatedState } from "../state.ts";
import { hasRevokesToAcknowledge } from "./queries.ts";

const IDS = ["a", "b", "c", "d"];
const PARTITIONS = 5;
const INTERVAL = 10;
const TTL = toLeaseTtl(INTERVAL);

type Action =
  | {
    readonly do: "register" | "duplicate_registration" | "join" | "heartbeat" | "crash";
    readonly member: number;
  }
  | { readonly do: "leave"; readonly member: number; readonly graceful: boolean }
  | { readonly do: "deliver" | "lose"; readonly reply: number }
  | { readonly do: "wait"; readonly duration: number }
  | { readonly do: "rebalance" | "change_leader" | "restore" };

/** A heartbeat reply on its way to a member. */
type Reply = {
  readonly to: ModelMember;
  readonly sentAt: number;
  readonly commands: HeartbeatCommands | undefined;
};

/** A service process. */
class ModelMember {
  registrationId = "";
  hasJoined = false;
  /** The partitions that it works on. */
  readonly partitions = new Set<number>();
  generation = 0;
  leaseExpiresAt = 0;

  constructor(readonly serviceId: string) {}

  crash(): void {
    this.hasJoined = false;
    this.partitions.clear();
    this.generation = 0;
  }

  /** Ignores replies that are older than the last one. */
  receive(commands: HeartbeatCommands | undefined): void {
    const generation = commands?.generations.get("g") ?? 0;
    if (!this.hasJoined || generation < this.generation) return;
    this.generation = generation;
    for (const command of commands?.commands ?? []) {
      if (command.type === "revoke") {
        for (const partition of command.partitions) this.partitions.delete(partition);
      }
      if (command.type === "assign") {
        for (const partition of command.partitions) this.partitions.add(partition);
      }
    }
  }
}

class Model {
  readonly members = IDS.map((id) => new ModelMember(id));
  /** By service. */
  readonly lastHeartbeats = new Map<string, number>();
  replies: Reply[] = [];
  state = new ReplicatedState();
  now = 0;
  revision = 0;
  assignedEvents = 0;

  constructor() {
    for (const member of this.members) this.register(member);
  }

  apply(command: Command) {
    const applied = this.state.apply({ at: this.now, command }, ++this.revision);
    if (applied.event?.kind === "partitions_assigned") this.assignedEvents++;
    return applied;
  }

  run(action: Action): void {
    switch (action.do) {
      case "register":
        return this.register(this.members[action.member]!);
      case "duplicate_registration":
        return this.applyRegistration(this.members[action.member]!);
      case "join":
        return this.join(this.members[action.member]!);
      case "leave":
        return this.leave(this.members[action.member]!, action.graceful);
      case "heartbeat":
        return this.heartbeat(this.members[action.member]!);
      case "crash":
        return this.members[action.member]!.crash();
      case "deliver":
      case "lose": {
        const index = action.reply % Math.max(1, this.replies.length);
        const [reply] = this.replies.splice(index, 1);
        if (reply !== undefined && action.do === "deliver") this.deliver(reply);
        return;
      }
      case "wait":
        return this.wait(action.duration);
      case "rebalance":
        return void this.apply({ type: "rebalance_group", groupId: "g" });
      case "change_leader":
        // A new leader grants every lease its full time again.
        for (const id of this.lastHeartbeats.keys()) this.lastHeartbeats.set(id, this.now);
        return;
      case "restore":
        this.state = restore(this.state);
        return;
      default: {
        const unknown: never = action;
        return unknown;
      }
    }
  }

  applyRegistration({ serviceId }: ModelMember): void {
    this.apply({ type: "register", service: spec(serviceId, { heartbeatInterval: INTERVAL }) });
    this.lastHeartbeats.set(serviceId, this.now);
  }

  register(member: ModelMember): void {
    this.applyRegistration(member);
    member.crash();
    member.registrationId = `reg-${this.revision}`;
    member.leaseExpiresAt = this.now + TTL;
    this.replies = this.replies.filter(({ to }) => to !== member);
  }

  join(member: ModelMember): void {
    const { serviceId, registrationId } = member;
    if (this.serviceOf(member)?.registrationId !== registrationId) return;
    const { outcome } = this.apply({
      type: "join_group",
      groupId: "g",
      serviceId,
      stageId: "",
      partitionCount: PARTITIONS,
      preferences: [this.revision % PARTITIONS],
    });
    if (!outcome.ok || !("partitions" in outcome.result)) return;
    member.hasJoined = true;
    member.generation = outcome.result.generation;
    // The result is complete: the member stops working on all others.
    member.partitions.clear();
    for (const partition of outcome.result.partitions) member.partitions.add(partition);
  }

  leave(member: ModelMember, graceful: boolean): void {
    if (!member.hasJoined) return;
    // Without `graceful`, the member must stop before it leaves.
    if (!graceful) member.crash();
    const { serviceId } = member;
    this.apply({ type: "leave_group", groupId: "g", serviceId, graceful, generation: 0 });
  }

  heartbeat(member: ModelMember): void {
    const { serviceId, registrationId, generation } = member;
    const service = this.serviceOf(member);
    if (service === undefined || service.registrationId !== registrationId) return;
    this.lastHeartbeats.set(serviceId, this.now);
    if (service.leaseExpired) this.apply({ type: "renew_lease", serviceId, registrationId });
    const acknowledgement = { groupId: "g", serviceId, registrationId, generation };
    if (hasRevokesToAcknowledge(this.state, acknowledgement)) {
      this.apply({ type: "acknowledge_revokes", ...acknowledgement });
    }
    const commands = getHeartbeatCommands(this.state, this.serviceOf(member)!);
    this.replies.push({ to: member, sentAt: this.now, commands });
  }

  deliver({ to, sentAt, commands }: Reply): void {
    if (this.now >= to.leaseExpiresAt) to.partitions.clear();
    to.leaseExpiresAt = Math.max(to.leaseExpiresAt, sentAt + TTL);
    if (this.now < to.leaseExpiresAt) to.receive(commands);
  }

  wait(duration: number): void {
    this.now += duration;
    for (const [serviceId, lastHeartbeat] of this.lastHeartbeats) {
      const service = this.state.services.get(serviceId);
      if (service === undefined) continue;
      const { registrationId } = service;
      const silence = this.now - lastHeartbeat;
      if (silence >= TTL && !service.leaseExpired) {
        this.apply({ type: "expire_lease", serviceId, registrationId });
      }
      if (silence >= 2 * TTL) {
        this.apply({ type: "remove_expired_service", serviceId, registrationId });
      }
    }
  }

  serviceOf({ serviceId }: ModelMember): Service | undefined {
    return this.state.services.get(serviceId);
  }

  checkOwners(): void {
    const working = new Map<number, string>();
    for (const { serviceId, partitions, leaseExpiresAt } of this.members) {
      if (this.now >= leaseExpiresAt) continue;
      for (const partition of partitions) {
        assert.equal(working.get(partition), undefined, `partition ${partition} has two owners`);
        working.set(partition, serviceId);
      }
    }
    const owned = new Set<number>();
    for (const service of this.state.services.values()) {
      for (const partition of ownedPartitionsIn(service, "g")) {
        assert.ok(!owned.has(partition), `two services own partition ${partition}`);
        owned.add(partition);
      }
    }
  }

  /** Runs without failures until the group is balanced. */
  recover(): void {
    this.replies = [];
    for (const member of this.members) {
      const { registrationId } = this.serviceOf(member) ?? {};
      if (registrationId !== member.registrationId) this.register(member);
      if (!member.hasJoined && this.state.groups.groupIdsOf(member.serviceId).length > 0) {
        this.join(member);
      }
    }
    for (let round = 0; round < 4 * IDS.length; round++) {
      for (const member of this.members) this.heartbeat(member);
      for (const reply of this.replies.splice(0)) this.deliver(reply);
      while (this.state.groups.rebalancing.size > 0) this.run({ do: "rebalance" });
      this.checkOwners();
      this.wait(1);
    }
  }
}

const member = fc.nat({ max: IDS.length - 1 });
const reply = fc.nat({ max: 7 });

function kind<T extends string>(name: T) {
  return fc.constant(name);
}

const action: fc.Arbitrary<Action> = fc.oneof(
  fc.record({ do: kind("register"), member }),
  fc.record({ do: kind("duplicate_registration"), member }),
  { weight: 3, arbitrary: fc.record({ do: kind("join"), member }) },
  fc.record({ do: kind("leave"), member, graceful: fc.boolean() }),
  { weight: 8, arbitrary: fc.record({ do: kind("heartbeat"), member }) },
  { weight: 8, arbitrary: fc.record({ do: kind("deliver"), reply }) },
  { weight: 2, arbitrary: fc.record({ do: kind("lose"), reply }) },
  {
    weight: 3,
    arbitrary: fc.record({ do: kind("wait"), duration: fc.constantFrom(1, 9, 29, 31) }),
  },
  { weight: 6, arbitrary: fc.record({ do: kind("rebalance") }) },
  fc.record({ do: kind("crash"), member }),
  fc.record({ do: kind("change_leader") }),
  fc.record({ do: kind("restore") }),
);

const actions = fc.array(action, { maxLength: 120, size: "max" });

Deno.test("a partition never has two owners", async () => {
  await assertProperty(
    fc.property(actions, (actions) => {
      const model = new Model();
      for (const action of actions) {
        model.run(action);
        model.checkOwners();
      }
    }),
    1_500,
  );
});

Deno.test("after all failures, the members own all partitions evenly", async () => {
  await assertProperty(
    fc.property(actions, (actions) => {
      const model = new Model();
      for (const action of actions) model.run(action);
      model.recover();
      const group = model.state.groups.get("g");
      if (group === undefined) return;
      assert.ok(group.members.every(({ leaving }) => !leaving));
      const shares = group.members.map(({ owned }) => owned.length);
      assert.equal(shares.reduce((sum, share) => sum + share, 0), PARTITIONS);
      assert.ok(Math.max(...shares) - Math.min(...shares) <= 1, shares.join());
      for (const { serviceId, owned } of group.members) {
        const member = model.members.find((one) => one.serviceId === serviceId)!;
        assert.deepEqual([...member.partitions].sort(), owned);
      }
    }),
    200,
  );
});

Deno.test("the generated runs move many partitions between members", async () => {
  let assignedEvents = 0;
  for (const run of await fc.sample(actions, { numRuns: 200, seed: 1 })) {
    const model = new Model();
    for (const action of run) model.run(action);
    assignedEvents += model.assignedEvents;
  }
  assert.ok(assignedEvents > 200, `${assignedEvents}`);
});
