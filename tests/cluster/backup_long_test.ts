// Backups of real nodes, which are then destroyed and restored.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { TestNode, withTempDir } from "../support/nodes.ts";
import { registerRequest } from "../support/requests.ts";
import { until } from "../support/until.ts";
import { createPipeline } from "../support/user_pipelines.ts";
import { collectPayloads, UserService } from "../support/user_services.ts";
import { Heartbeat, push, runSuccessfully, waitForOffset, WatchServices } from "./backup.ts";

/** Registers services until it is stopped. */
class Writer {
  readonly acknowledged: string[] = [];
  #isStopped = false;
  readonly #running: Promise<void>;

  constructor(node: TestNode) {
    this.#running = this.#run(node);
  }

  async #run(node: TestNode): Promise<void> {
    for (let n = 0; !this.#isStopped; n++) {
      await node.register(registerRequest(`s${n}`));
      this.acknowledged.push(`s${n}`);
    }
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#running;
  }
}

Deno.test(
  "a backup under load has every write from before it, and clients go on",
  () =>
    withTempDir(async (dir) => {
      const [file, restored] = [join(dir, "cluster.backup"), join(dir, "restored")];
      const received: string[] = [];
      const sink = await UserService.sink(collectPayloads((some) => void received.push(...some)));
      let node = await TestNode.start({ dataDir: join(dir, "data") });
      try {
        await createPipeline(node, { id: "p", edges: [["src", "sink"]], services: { sink } });
        const { registration_id } = await node.register(registerRequest("client"));
        await push(node, 1, 20);
        await waitForOffset(node, 20);
        const writer = new Writer(node);
        await until(
          "services are registered",
          () => Promise.resolve(writer.acknowledged.length >= 50 || undefined),
        );
        const before = [...writer.acknowledged];
        await runSuccessfully(["backup", "save", file], node.address);
        await writer.stop();
        await push(node, 21, 30);
        await waitForOffset(node, 30);
        const { revision: lastRevision } = await node.list();
        await node.crash();
        await Deno.remove(join(dir, "data"), { recursive: true });

        await runSuccessfully(["restore", file, "--data-dir", restored]);
        node = await TestNode.start({ dataDir: restored });
        const listed = new Set(await node.ids());
        assert.deepEqual(before.filter((id) => !listed.has(id)), []);
        const { revision } = await node.list();
        assert.ok(Number(revision) > Number(lastRevision) + 2 ** 39, `revision ${revision}`);

        const heartbeats = node.bidi(Heartbeat);
        heartbeats.stream.write({ service_id: "client", registration_id });
        assert.equal((await heartbeats.first(1))[0]?.acknowledged, false);
        heartbeats.stream.end();
        assert.ok((await node.register(registerRequest("client"))).success);
        const watch = node.watch(WatchServices, { start_revision: lastRevision });
        assert.match((await watch.ended).details, /start_revision/);

        received.length = 0;
        await waitForOffset(node, 20);
        await push(node, 21, 40);
        await waitForOffset(node, 40);
        assert.deepEqual(received, Array.from({ length: 20 }, (_, i) => `${i + 21}`));
        await node.crash();
        node = await TestNode.start({ dataDir: restored });
        await waitForOffset(node, 40);
      } finally {
        await node.crash();
        sink.crash();
      }
    }),
);
