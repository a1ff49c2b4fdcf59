import assert from "node:assert/strict";
import { GROUP_LIMITS } from "../../../base/mod.ts";
import { type TestGrpcServer, withGrpcServer } from "../../../../tests/support/grpc_server.ts";
import { registerRequest } from "../../../../tests/support/requests.ts";

type Fields = {
  readonly service_id?: string;
  readonly group_id?: string;
  readonly stage_id?: string;
  readonly partition_count?: number;
  readonly partition_preferences?: number[];
};

async function register(grpc: TestGrpcServer, ...ids: string[]): Promise<void> {
  for (const id of ids) await grpc.call(grpc.protos.registry.Register, registerRequest(id));
}

function join(grpc: TestGrpcServer, service_id: string, fields: Fields = {}) {
  const request = { service_id, group_id: "g", partition_count: 4, ...fields };
  return grpc.call(grpc.protos.registry.JoinGroup, request);
}

/** Returns the status and message of a failed call, or OK. */
async function failure(call: Promise<unknown>): Promise<string> {
  const error = await call.then(() => undefined, (error) => error);
  return error === undefined ? "OK" : String(error.message);
}

Deno.test("joining a group returns the generation and the assigned partitions", () =>
  withGrpcServer(async (grpc) => {
    const { ListServices, GetServiceEndpoints, LeaveGroup } = grpc.protos.registry;
    await register(grpc, "a", "b");
    assert.deepEqual(await join(grpc, "a"), {
      success: true,
      generation: "3",
      assigned_partitions: [0, 1, 2, 3],
    });
    assert.deepEqual((await join(grpc, "b")).assigned_partitions, []);
    const { services } = await grpc.call(ListServices, {});
    assert.deepEqual(services.map(({ assigned_partitions }) => assigned_partitions), [
      [0, 1, 2, 3],
      [],
    ]);
    await join(grpc, "b", { group_id: "h", partition_count: 2 });
    const endpoints = async (group_id: string) => {
      const answer = await grpc.call(GetServiceEndpoints, { group_id });
      return answer.endpoints.map((one) => [one.service_id, one.assigned_partitions.join()]);
    };
    assert.deepEqual(await endpoints("g"), [["a", "0,1,2,3"], ["b", ""]]);
    assert.deepEqual(await endpoints("h"), [["b", "0,1"]]);
    assert.deepEqual(await endpoints(""), [["a", "0,1,2,3"], ["b", "0,1"]]);
    const leave = { service_id: "a", group_id: "g", generation: 4 };
    assert.deepEqual(await grpc.call(LeaveGroup, leave), { success: true });
    assert.deepEqual(await endpoints("g"), [["b", ""]]);
  }));

Deno.test("duplicate partition preferences are ignored", () =>
  withGrpcServer(async (grpc) => {
    await register(grpc, "a");
    await join(grpc, "a", { partition_preferences: [3, 1, 3, 1] });
    const member = grpc.plane.state.groups.get("g")?.members[0];
    assert.deepEqual(member?.preferences, [3, 1]);
  }));

Deno.test("all errors of a group request are reported together", () =>
  withGrpcServer(async (grpc) => {
    const { JoinGroup, LeaveGroup } = grpc.protos.registry;
    await register(grpc, "a");
    assert.equal(
      await failure(grpc.call(JoinGroup, {
        stage_id: "s".repeat(514),
        partition_count: GROUP_LIMITS.partitions + 1,
        partition_preferences: Array(GROUP_LIMITS.preferences + 1).fill(0),
      })),
      "3 INVALID_ARGUMENT: service_id: is missing; group_id: is missing; " +
        "stage_id: is 514 bytes, the limit is 513; " +
        "partition_preferences: has 1001 entries, the limit is 1000; " +
        "partition_count: must be at most 4096, got 4097",
    );
    assert.equal(
      await failure(grpc.call(LeaveGroup, {})),
      "3 INVALID_ARGUMENT: service_id: is missing; group_id: is missing",
    );
    const control = { service_id: "a", group_id: "g\n", stage_id: "\u0000" };
    assert.match(await failure(grpc.call(JoinGroup, control)), /group_id: contains.*stage_id: con/);
    const most = {
      stage_id: "s".repeat(513),
      partition_count: GROUP_LIMITS.partitions,
      partition_preferences: Array.from({ length: GROUP_LIMITS.preferences }, (_, i) => i),
    };
    assert.equal(await failure(join(grpc, "a", most)), "OK");
  }));

Deno.test("violated group rules have distinct status codes", () =>
  withGrpcServer(async (grpc) => {
    const { LeaveGroup } = grpc.protos.registry;
    await register(grpc, "a");
    assert.match(await failure(join(grpc, "unknown")), /^5 NOT_FOUND/);
    const leave = { service_id: "a", group_id: "g" };
    assert.match(await failure(grpc.call(LeaveGroup, leave)), /^5 NOT_FOUND/);
    await join(grpc, "a");
    assert.equal(await failure(join(grpc, "a")), "OK");
    const beyond = join(grpc, "a", { partition_preferences: [0, 4] });
    assert.match(
      await failure(beyond),
      /^3 INVALID_ARGUMENT: partition_preferences\[1\]: partition 4 does not exist/,
    );
    assert.match(await failure(join(grpc, "a", { partition_count: 5 })), /^9 FAILED_PRECONDITION/);
    for (const generation of [1, "18446744073709551615"]) {
      const stale = grpc.call(LeaveGroup, { ...leave, generation });
      assert.match(await failure(stale), /^10 ABORTED/);
    }
  }));

Deno.test("groups are listed in pages, with their partitions", () =>
  withGrpcServer(async (grpc) => {
    const { ListGroups } = grpc.protos.registry;
    assert.deepEqual(await grpc.call(ListGroups, {}), { groups: [], next: "", revision: "0" });
    await register(grpc, "a", "b");
    for (const group_id of ["g", "h", "i"]) await join(grpc, "a", { group_id, stage_id: "p/s" });
    await join(grpc, "b", { group_id: "h" });
    const { groups, next, revision } = await grpc.call(ListGroups, { limit: 2 });
    assert.deepEqual([groups.map((group) => group.group_id), next, revision], [
      ["g", "h"],
      "h",
      "6",
    ]);
    const [, moving] = groups;
    assert.deepEqual([moving?.generation, moving?.partitions, moving?.stage_id], ["6", 4, "p/s"]);
    assert.deepEqual(
      moving?.members.map((
        { service_id, partitions, target, leaving },
      ) => [service_id, partitions.join(), target.join(), leaving]),
      [["a", "0,1,2,3", "0,1", false], ["b", "", "2,3", false]],
    );
    const last = await grpc.call(ListGroups, { limit: 1, after: next });
    assert.deepEqual([last.groups.map((group) => group.group_id), last.next], [["i"], ""]);
    const one = await grpc.call(ListGroups, { group_id: "h" });
    assert.deepEqual(one.groups.map((group) => group.group_id), ["h"]);
    assert.deepEqual((await grpc.call(ListGroups, { group_id: "x" })).groups, []);
    await grpc.call(ListGroups, { limit: GROUP_LIMITS.pageSize });
    assert.match(
      await failure(grpc.call(ListGroups, { limit: GROUP_LIMITS.pageSize + 1, group_id: "\n" })),
      /^3 INVALID_ARGUMENT: group_id: contains a control character; limit: must be at most 1000, got 1001/,
    );
  }));
