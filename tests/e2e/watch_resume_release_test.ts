// A watch resumes by revision after restarts of the node.

import assert from "node:assert/strict";
import type { ServiceEvent__Output } from "../../proto/gen/conveyor_etl/registry/ServiceEvent.ts";
import { PROTOS, TestNode, withTempDir } from "../support/nodes.ts";
import { registerRequest } from "../support/requests.ts";

const { WatchServices } = PROTOS.registry;

function isChange({ event_type }: ServiceEvent__Output): boolean {
  return event_type !== "EVENT_TYPE_BOOKMARK";
}

/** Registers services before, during and after a watch in each round, then restarts the node. */
async function testResume(env: Record<string, string>): Promise<void> {
  await withTempDir(async (dataDir) => {
    const events: ServiceEvent__Output[] = [];
    const changes: string[] = [];
    const register = async (node: TestNode, id: string) => {
      changes.push(`${id} ${(await node.register(registerRequest(id))).revision}`);
    };
    let resumeAt = 0;
    for (const end of ["stop", "crash", "stop", "crash"] as const) {
      const node = await TestNode.start({ dataDir, env });
      const round = `${end}-${changes.length}`;
      await register(node, `${round}-before`);
      const watch = node.watch(WatchServices, { start_revision: resumeAt, bookmarks: true });
      await register(node, `${round}-during`);
      await register(node, "replaced");
      const expectedCount = changes.length - events.length;
      while (watch.messages.filter(isChange).length < expectedCount) {
        await watch.first(watch.messages.length + 1);
      }
      const newEvents = watch.messages.filter(isChange);
      events.push(...newEvents);
      resumeAt = Number(newEvents.at(-1)?.revision);
      await register(node, `${round}-after`);
      watch.stream.cancel();
      await node[end]();
    }
    assert.deepEqual(
      events.map(({ service, revision }) => `${service?.identity?.service_id} ${revision}`),
      changes.slice(0, events.length),
    );
    assert.equal(events.length, changes.length - 1);
    const replaced = events.filter(({ service }) => service?.identity?.service_id === "replaced");
    assert.deepEqual(
      replaced.map(({ event_type }) => event_type),
      ["EVENT_TYPE_ADDED", ...Array(3).fill("EVENT_TYPE_MODIFIED")],
    );
  });
}

Deno.test("a watch that resumes after restarts gets every change once", () => testResume({}));

Deno.test("a watch that resumes after a start from a snapshot gets every change once", () =>
  testResume({ CONVEYOR_CLUSTER__SNAPSHOT_INTERVAL: "1" }));
