import type { ClientDuplexStream } from "@grpc/grpc-js";
import { toLeaseTtl } from "../../lib/base/mod.ts";
import type { HeartbeatRequest } from "../../proto/gen/conveyor_etl/registry/HeartbeatRequest.ts";
import type { HeartbeatResponse__Output } from "../../proto/gen/conveyor_etl/registry/HeartbeatResponse.ts";
import { type ClusterNode, PROTOS } from "../support/cluster.ts";
import { NodeClient } from "../support/node_client.ts";
import { registerRequest } from "../support/requests.ts";
import { sleep, withTimeout } from "../support/until.ts";

const { Register, Heartbeat, JoinGroup } = PROTOS.registry;

const INTERVAL_MS = 1_000;
const TTL_MS = toLeaseTtl(INTERVAL_MS);
const HEARTBEAT_EVERY_MS = 200;
/** After this time without a response the client uses the next node. */
const RESPONSE_TIMEOUT_MS = 700;

type Stream = ClientDuplexStream<HeartbeatRequest, HeartbeatResponse__Output>;

/** Records partitions that two members own at the same time. */
export class Ownership {
  readonly conflicts: string[] = [];
  readonly #members = new Set<GroupClient>();

  add(member: GroupClient): void {
    this.#members.add(member);
  }

  onTake(by: GroupClient, partition: number): void {
    for (const other of this.#members) {
      if (other === by || !other.owns(partition)) continue;
      this.conflicts.push(`${by.id} got partition ${partition}, which ${other.id} owns`);
    }
  }
}

export type MemberOptions = {
  readonly id: string;
  readonly group: string;
  readonly partitions: number;
  /** Sorted by preference. */
  readonly nodes: readonly ClusterNode[];
  readonly ownership: Ownership;
  /** False for clients that do not send generations. */
  readonly sendsGenerations: boolean;
};

/** A member of a group: registers, joins, sends heartbeats and follows the commands. */
export class GroupClient {
  /** All commands in order, as `revoke 1,2` or `assign 1,2`. */
  readonly commands: string[] = [];
  readonly id: string;
  readonly #options: MemberOptions;
  readonly #clients: readonly NodeClient[];
  readonly #running: Promise<void>;
  readonly #owned = new Set<number>();
  #registrationId = "";
  #generation = 0;
  /** The lease, and with it the ownership, ends at this time. */
  #leaseEnd = 0;
  #isStopped = false;

  constructor(options: MemberOptions) {
    this.id = options.id;
    this.#options = options;
    this.#clients = options.nodes.map(({ addresses }) =>
      new NodeClient(addresses.grpc, addresses.tls?.client)
    );
    options.ownership.add(this);
    this.#running = this.#run();
  }

  get owned(): readonly number[] {
    return [...this.#owned].sort((a, b) => a - b);
  }

  owns(partition: number): boolean {
    return this.#owned.has(partition) && performance.now() < this.#leaseEnd;
  }

  /** Stops without leaving the group. The member owns its partitions until its lease ends. */
  async crash(): Promise<void> {
    this.#isStopped = true;
    await withTimeout("a member stops", this.#running);
    for (const client of this.#clients) client.close();
  }

  async #run(): Promise<void> {
    for (let turn = 0; !this.#isStopped; turn++) {
      const client = this.#clients[turn % this.#clients.length]!;
      if (this.#registrationId === "" && !await this.#join(client)) await sleep(50);
      else await this.#sendHeartbeats(client);
    }
  }

  /** Registers and joins. Returns false if the node did not respond. */
  async #join(client: NodeClient): Promise<boolean> {
    const { id, group, partitions } = this.#options;
    this.#owned.clear();
    const heartbeat_interval = { seconds: 1, nanos: 0 };
    const sentAt = performance.now();
    const asked = { deadlineMs: 3_000 };
    const registered = await client.tryCall(
      Register,
      { ...registerRequest(id), heartbeat_interval },
      asked,
    );
    if (registered.type !== "done") return false;
    this.#leaseEnd = sentAt + TTL_MS;
    const joined = await client.tryCall(
      JoinGroup,
      { service_id: id, group_id: group, partition_count: partitions },
      asked,
    );
    if (joined.type !== "done") return false;
    this.#registrationId = registered.value.registration_id;
    this.#generation = Number(joined.value.generation);
    this.#take(joined.value.assigned_partitions);
    return true;
  }

  /** Returns when the stream ends or a response takes too long. */
  async #sendHeartbeats({ channel }: NodeClient): Promise<void> {
    const { path, requestSerialize, responseDeserialize } = Heartbeat;
    const stream: Stream = channel.makeBidiStreamRequest(
      path,
      requestSerialize,
      responseDeserialize,
    );
    const ended = new Promise<"ended">((resolve) => stream.on("status", () => resolve("ended")));
    stream.on("error", () => {});
    while (!this.#isStopped && this.#registrationId !== "") {
      const sentAt = performance.now();
      const answered = new Promise<HeartbeatResponse__Output>((resolve) =>
        stream.once("data", resolve)
      );
      stream.write(this.#heartbeat());
      const outcome = await Promise.race([answered, ended, sleep(RESPONSE_TIMEOUT_MS)]);
      if (outcome === undefined || outcome === "ended") break;
      this.#onResponse(outcome, sentAt);
      await sleep(HEARTBEAT_EVERY_MS);
    }
    stream.cancel();
    await withTimeout("a heartbeat stream ends", ended);
  }

  #heartbeat(): HeartbeatRequest {
    const heartbeat = { service_id: this.id, registration_id: this.#registrationId };
    const { group, sendsGenerations } = this.#options;
    return sendsGenerations ? { ...heartbeat, groups: { [group]: this.#generation } } : heartbeat;
  }

  #onResponse(
    { acknowledged, commands, generations }: HeartbeatResponse__Output,
    sentAt: number,
  ): void {
    if (!acknowledged) this.#registrationId = "";
    if (!acknowledged || performance.now() >= sentAt + TTL_MS) return this.#owned.clear();
    this.#leaseEnd = sentAt + TTL_MS;
    for (const { revoke, assign } of commands) {
      for (const partition of revoke?.partitions ?? []) this.#owned.delete(partition);
      if (revoke) this.commands.push(`revoke ${revoke.partitions}`);
      if (assign) this.commands.push(`assign ${assign.partitions}`);
      this.#take(assign?.all ?? []);
    }
    const generation = Number(generations[this.#options.group] ?? 0);
    this.#generation = Math.max(this.#generation, generation);
  }

  #take(partitions: readonly number[]): void {
    for (const partition of partitions) {
      if (!this.#owned.has(partition)) this.#options.ownership.onTake(this, partition);
      this.#owned.add(partition);
    }
  }
}
