// Control planes of several nodes in one process, with the leader's rules for owners of partitions.

import {
  ConveyorError,
  type Incarnation,
  type Millis,
  NODE_LIMITS,
  type NodeId,
} from "../../lib/base/mod.ts";
import type {
  CallOptions,
  ClusterStatus,
  Committed,
  OwnerConfirmation,
} from "../../lib/cluster/node/api.ts";
import { OwnerActivity } from "../../lib/cluster/node/ownership/owner_activity.ts";
import { MeasuredConfirmation } from "../../lib/cluster/node/ownership/owner_confirmation.ts";
import { type Command, decodeCommand, encodeCommand } from "../../lib/cluster/state/mod.ts";
import { MemoryPlane } from "./memory_plane.ts";
import type { VirtualTime } from "./virtual_time.ts";

export const OWNER_TIMEOUT_MS: Millis = 10_000;

type Handler = (request: Uint8Array) => Promise<Uint8Array>;

/** A leader that never fails, and the members that follow it. */
export class MemoryCluster {
  readonly members = new Map<NodeId, MemberPlane>();
  readonly leader = new MemoryPlane();
  readonly owners: OwnerActivity;
  readonly log: Command[] = [];
  #last: Promise<unknown> = Promise.resolve();

  constructor(readonly time: VirtualTime) {
    const { leader } = this;
    const applier = {
      get state() {
        return leader.state;
      },
      get index() {
        return leader.revision;
      },
    };
    this.owners = new OwnerActivity({
      applier,
      clock: time,
      confirmLeadership: () => Promise.resolve(),
      ownerTimeoutMs: OWNER_TIMEOUT_MS,
      members: () => [...this.members.keys()],
    });
    this.owners.start();
  }

  join(id: NodeId): MemberPlane {
    const member = new MemberPlane(this, id);
    this.members.set(id, member);
    return member;
  }

  /** Tells the nodes of each other, which they need for copies. */
  announceMembers(): void {
    const members = Array.from(this.members.keys(), (id) => {
      return { id, address: "", incarnation: "a" as Incarnation, voter: true };
    });
    for (const member of this.members.values()) member.localMembers = members;
  }

  /** Applies a command on the leader, then on all members that it reaches. */
  commit<C extends Command>(command: C): Promise<Committed<C>> {
    const committed = this.#last.then(async () => {
      this.log.push(command);
      const result = await this.leader.propose(command)
        .catch((error: ConveyorError) => error);
      for (const member of this.members.values()) await member.follow();
      if (result instanceof ConveyorError) throw result;
      return result;
    });
    this.#last = committed.catch(() => {});
    return committed;
  }
}

/** The plane of one node. It can lose the leader, or be stopped with its process. */
export class MemberPlane extends MemoryPlane {
  /** Neither commands nor confirmations reach the leader. */
  isCutOff = false;
  /** The process is stopped: nothing reaches the node either. */
  isDown = false;
  /** Responses to other nodes that get lost. */
  lostResponses = 0;
  #applied = 0;
  #handler: Handler | undefined;

  constructor(private readonly cluster: MemoryCluster, readonly id: NodeId) {
    super();
  }

  /** Applies what the leader has committed meanwhile. */
  async follow(): Promise<void> {
    while (!this.isCutOff && !this.isDown && this.#applied < this.cluster.log.length) {
      const command = this.cluster.log[this.#applied++] as Command;
      await super.propose(command).catch(() => {});
    }
  }

  override async status(): Promise<ClusterStatus> {
    const status = await super.status();
    const [self] = status.members;
    if (self === undefined) return status;
    const members = [...this.cluster.members.values()].map(({ id, isDown }) => {
      const lastContact = isDown ? undefined : this.cluster.time.wall();
      return { ...self, nodeId: id, healthy: !isDown, lastContact };
    });
    return { ...status, members };
  }

  override async propose<C extends Command>(command: C): Promise<Committed<C>> {
    this.#checkLeader();
    if (encodeCommand({ at: 0, command }).length > NODE_LIMITS.entryBytes) {
      throw new ConveyorError("resource_exhausted", "command exceeds the size of a log entry");
    }
    if (command.type !== "claim_partitions") return await this.cluster.commit(command);
    const { outcome, revision } = await this.cluster.owners.claim(command, async (encoded) => {
      const { command } = decodeCommand(encoded);
      const { result, revision } = await this.cluster.commit(command);
      return { outcome: { ok: true, result }, revision };
    });
    if (!outcome.ok) throw new ConveyorError(outcome.code, outcome.message);
    return { result: outcome.result as Committed<C>["result"], revision };
  }

  override async confirmOwner(): Promise<OwnerConfirmation> {
    const confirmation = new MeasuredConfirmation(this.cluster.time, OWNER_TIMEOUT_MS);
    this.#checkLeader();
    await this.cluster.owners.confirm(this.id);
    await this.follow();
    this.#checkLeader();
    return confirmation;
  }

  override async callMember(
    member?: NodeId,
    request?: Uint8Array,
    _options?: CallOptions,
  ): Promise<Uint8Array> {
    const target = member === undefined ? undefined : this.cluster.members.get(member);
    if (target === undefined || target.isDown || this.isDown || request === undefined) {
      throw new ConveyorError("unavailable", `node ${member} can't be reached`);
    }
    const response = await target.#handler?.(request);
    if (response === undefined || target.isDown || this.isDown) {
      throw new ConveyorError("outcome_unknown", `node ${member} didn't respond`);
    }
    if (target.lostResponses === 0) return response;
    target.lostResponses--;
    throw new ConveyorError("outcome_unknown", `node ${member} didn't respond`);
  }

  override handleMemberCalls(handler: Handler): void {
    this.#handler = handler;
  }

  #checkLeader(): void {
    if (!this.isCutOff && !this.isDown) return;
    throw new ConveyorError("unavailable", "there is no leader");
  }
}
