// Shared by the tests of `backup_*_test.ts`.

import assert from "node:assert/strict";
import { GrpcClient } from "../support/grpc_client.ts";
import { PROTOS, runProgram } from "../support/nodes.ts";
import { pushRecords } from "../support/push_source.ts";
import { retry, until } from "../support/until.ts";

export const { Heartbeat, ListServices, Register, WatchServices } = PROTOS.registry;
export const { GetSourceOffset } = PROTOS.checkpoint;

export async function runSuccessfully(args: readonly string[], server?: string): Promise<string> {
  const env = server === undefined ? {} : { CONVEYOR_SERVER: server };
  const { code, stdout, stderr } = await runProgram(args, { env });
  assert.equal(code, 0, stderr);
  return stdout;
}

export const payloadOf = ({ sequence }: { readonly sequence: number }): string => `${sequence}`;

export async function push(node: GrpcClient, from: number, to: number): Promise<void> {
  await retry("records are accepted", async () => {
    assert.ok(await pushRecords(node, "src", 0, [from, to], payloadOf, () => {}));
  });
}

export async function waitForOffset(node: GrpcClient, offset: number): Promise<void> {
  await until(`offset ${offset} is committed`, async () => {
    const { offsets } = await node.call(GetSourceOffset, { source_id: "src" });
    return offsets[0] === `${offset}` || undefined;
  });
}
