// Groups of a running node: assignments reach members with heartbeats and watches as events.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { status as Code } from "@grpc/grpc-js";
import type { ServiceEvent__Output } from "../../proto/gen/conveyor_etl/registry/ServiceEvent.ts";
import { PROTOS, type TestNode, withNode } from "../support/nodes.ts";
import { registerRequest } from "../support/requests.ts";
import { until } from "../support/until.ts";

const { Deregister, Heartbeat, JoinGroup, LeaveGroup, WatchServices } = PROTOS.registry;
const { CommitGroupOffset, DeleteCheckpoint, GetCheckpoint, SaveCheckpoint } = PROTOS.checkpoint;

const GROUP = { group_id: "orders", partition_count: 4 };

class Member {
  readonly #stream;
  #heartbeatCount = 0;

  private constructor(node: TestNode, readonly id: string, readonly registrationId: string) {
    this.#stream = node.bidi(Heartbeat);
  }

  static async register(node: TestNode, id: string): Promise<Member> {
    const { registration_id } = await node.register(registerRequest(id));
    return new Member(node, id, registration_id);
  }

  /** Returns the commands of the response. */
  async sendHeartbeat(groups: Record<string, number> = {}): Promise<string[]> {
    const registration = { service_id: this.id, registration_id: this.registrationId };
    this.#stream.stream.write({ ...registration, groups });
    const response = (await this.#stream.first(++this.#heartbeatCount)).at(-1);
    return (response?.commands ?? []).map(({ revoke, assign }) =>
      revoke ? `revoke ${revoke.partitions}` : `assign ${assign?.partitions} of ${assign?.all}`
    );
  }

  close(): void {
    this.#stream.stream.end();
  }
}

/** `TYPE id partitions` */
function summarize({ event_type, service }: ServiceEvent__Output): string {
  const type = event_type.replace("EVENT_TYPE_", "");
  return `${type} ${service?.identity?.service_id} ${service?.assigned_partitions}`;
}

Deno.test("a partition is assigned to its new owner after the old one has acknowledged the revocation", () =>
  withNode(async (node) => {
    const watch = node.watch(WatchServices, {});
    let eventCount = 0;
    const nextEvents = async (count: number) =>
      (await watch.first(eventCount += count)).slice(-count).map(summarize);
    const [a, b] = [await Member.register(node, "a"), await Member.register(node, "b")];
    assert.deepEqual(await nextEvents(2), ["ADDED a ", "ADDED b "]);

    const joined = await node.call(JoinGroup, { service_id: "a", ...GROUP });
    assert.deepEqual(joined.assigned_partitions, [0, 1, 2, 3]);
    assert.deepEqual(await nextEvents(1), ["PARTITIONS_ASSIGNED a 0,1,2,3"]);
    assert.deepEqual(await a.sendHeartbeat(), ["assign 0,1,2,3 of 0,1,2,3"]);
    assert.deepEqual(await a.sendHeartbeat(), []);

    const second = await node.call(JoinGroup, { service_id: "b", ...GROUP });
    assert.deepEqual(second.assigned_partitions, []);
    assert.deepEqual(await b.sendHeartbeat(), []);
    assert.deepEqual(await nextEvents(1), ["PARTITIONS_REVOKED a 0,1"]);
    assert.deepEqual(await a.sendHeartbeat(), ["revoke 2,3"]);
    // The next heartbeat acknowledges the revocation.
    await node.register(registerRequest("c"));
    await a.sendHeartbeat();
    assert.deepEqual(await nextEvents(2), ["ADDED c ", "PARTITIONS_ASSIGNED b 2,3"]);
    assert.deepEqual(await b.sendHeartbeat(), ["assign 2,3 of 2,3"]);

    await node.call(LeaveGroup, { service_id: "b", group_id: "orders" });
    assert.deepEqual(await nextEvents(2), [
      "PARTITIONS_REVOKED b ",
      "PARTITIONS_ASSIGNED a 0,1,2,3",
    ]);
    assert.deepEqual(await a.sendHeartbeat(), ["assign 2,3 of 0,1,2,3"]);
    for (const member of [a, b]) member.close();
  }));

Deno.test("a member that hangs loses its partitions at its deadline, and cannot commit", () =>
  withNode(async (node) => {
    const a = await Member.register(node, "a");
    const b = await Member.register(node, "b");
    const join = (seconds: number) =>
      node.call(JoinGroup, { service_id: "a", ...GROUP, revoke_timeout: { seconds } });
    await assert.rejects(join(3_601), /revoke_timeout: must be 1 s to 60 min, got 3601 s/);
    const applied = { orders: Number((await join(1)).generation) };
    const { generation } = await node.call(JoinGroup, { service_id: "b", ...GROUP });
    await until("b gets all partitions", async () => {
      await a.sendHeartbeat(applied);
      return (await b.sendHeartbeat()).includes("assign 0,1,2,3 of 0,1,2,3") || undefined;
    });
    const commit = { group_id: "orders", source_id: "s", offset: 1, service_id: "a", generation };
    await assert.rejects(node.call(CommitGroupOffset, commit), {
      code: Code.ABORTED,
      details: /not a member of group "orders"; release its partitions, and join again/,
    });
    for (const member of [a, b]) member.close();
  }));

Deno.test("a member that joins again between two heartbeats gets its old partitions assigned", () =>
  withNode(async (node) => {
    const a = await Member.register(node, "a");
    const b = await Member.register(node, "b");
    const join = (id: string) => node.call(JoinGroup, { service_id: id, ...GROUP });
    const leave = (id: string) => node.call(LeaveGroup, { service_id: id, group_id: "orders" });
    await join("a");
    await a.sendHeartbeat();
    assert.deepEqual(await a.sendHeartbeat(), []);
    await leave("a");
    await join("b");
    assert.deepEqual((await join("a")).assigned_partitions, []);
    await leave("b");
    await until("a owns all partitions", async () => {
      const { groups } = await node.call(PROTOS.registry.ListGroups, {});
      return groups[0]?.members[0]?.partitions.length === 4 || undefined;
    });
    assert.deepEqual(await a.sendHeartbeat(), ["assign 0,1,2,3 of 0,1,2,3"]);
    for (const member of [a, b]) member.close();
  }));

Deno.test("a replaced instance can neither change the checkpoint nor join a group", () =>
  withNode(async (node) => {
    const register = async () => {
      const { registration_id } = await node.register(registerRequest("a"));
      return { service_id: "a", registration_id };
    };
    const save = (instance: object, data: Buffer) =>
      node.call(SaveCheckpoint, { ...instance, data });
    const older = await register();
    await save(older, Buffer.from("older"));
    const newer = await register();
    await save(newer, Buffer.from("newer"));

    const replaced = { code: Code.ABORTED, details: /another registration has replaced it/ };
    await assert.rejects(save(older, Buffer.from("late")), replaced);
    await assert.rejects(save(older, Buffer.alloc(3_000_000)), replaced);
    await assert.rejects(node.call(DeleteCheckpoint, older), replaced);
    await assert.rejects(node.call(JoinGroup, { ...older, ...GROUP }), replaced);
    await node.call(JoinGroup, { ...newer, ...GROUP });
    await node.call(Deregister, newer);
    const gone = { code: Code.ABORTED, details: /the service is not registered/ };
    await assert.rejects(save(newer, Buffer.from("late")), gone);
    assert.equal(`${(await node.call(GetCheckpoint, { service_id: "a" })).data}`, "newer");
  }));
