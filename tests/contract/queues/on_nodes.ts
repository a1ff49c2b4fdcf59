// What every queue has to survive on a node or in a cluster.

import assert from "node:assert/strict";
import {
  applyManifest,
  destroy,
  pipelineWhen,
  range,
  Receiver,
  retryCli,
} from "../../cluster/webhooks.ts";
import { QUICK_REMOVAL } from "../../cluster/workers.ts";
import { type ClusterNode, type TestCluster, withCluster } from "../../support/cluster.ts";
import { sleep, until } from "../../support/until.ts";
import {
  ACK_WAIT_MS,
  addToAll,
  type Brokers,
  createQueues,
  expectLeft,
  toManifest,
  type WorkQueue,
} from "./brokers.ts";

const BUFFERED = 200;

class Scene {
  constructor(
    readonly cluster: TestCluster,
    readonly queues: readonly WorkQueue[],
    readonly receiver: Receiver,
  ) {}

  static run(
    brokers: Brokers,
    options: Parameters<typeof withCluster>[0],
    body: (scene: Scene) => Promise<void>,
  ): Promise<void> {
    return withCluster(options, async (cluster) => {
      await using receiver = new Receiver();
      const scene = new Scene(cluster, await createQueues(brokers, ACK_WAIT_MS), receiver);
      await scene.apply();
      await body(scene);
    });
  }

  apply(more: object = {}): Promise<void> {
    const manifest = toManifest(this.queues, ({ name }) => ({
      maxBufferedRecords: BUFFERED,
      sink: { http: { url: this.receiver.url(name), batch: "json" } },
      ...more,
    }));
    return applyManifest(this.cluster, manifest);
  }

  async waitForAll(count: number): Promise<void> {
    for (const { name } of this.queues) {
      const arrived = () => new Set(this.receiver.numbers(name)).size;
      await until(`${count} records of ${name}`, () => arrived() >= count || undefined, {
        state: () => `${arrived()} have arrived`,
      });
    }
  }

  async expectOnceInOrder(node: ClusterNode, count: number): Promise<void> {
    await this.waitForAll(count);
    for (const { name } of this.queues) {
      assert.deepEqual(this.receiver.numbers(name), range(1, count), name);
      const { problems } = await pipelineWhen(node, name, (it) => it.ledger.delivered === count);
      assert.deepEqual(problems.filter(({ effect }) => /loss|repeat/.test(effect)), [], name);
    }
  }

  /** A sink can get a batch again after a crash, so the ledger tells whether a message was accepted twice. */
  async expectAllAccepted(node: ClusterNode, count: number): Promise<void> {
    await this.waitForAll(count);
    for (const queue of this.queues) {
      const { name, hasIds } = queue;
      await expectLeft([queue], () => 0);
      const { ledger, problems } = await pipelineWhen(node, name, (it) => it.ledger.waiting === 0);
      const text = problems.find(({ code }) => code === "input_read_again")?.text ?? "0";
      assert.deepEqual(problems.filter(({ effect }) => effect === "loss"), [], name);
      const countedCount = hasIds ? 0 : parseInt(text);
      assert(ledger.accepted - count <= countedCount, `${name}: ${ledger.accepted}; ${text}`);
    }
  }

  async expectNothingPending(): Promise<void> {
    await Promise.all(this.cluster.running.map((node) => node.stop()));
    await expectLeft(this.queues, () => 0);
  }
}

export function checkOutageStopAndKill(brokers: Brokers): Promise<void> {
  return Scene.run(brokers, { size: 1 }, async (scene) => {
    const { cluster, queues, receiver } = scene;
    const node = cluster.node(1);
    await addToAll(queues, 1, 2_000);
    for (const { name } of queues) {
      await pipelineWhen(node, name, ({ ledger }) => ledger.waiting >= BUFFERED);
    }
    // The time is the fault: every broker would give up a message that the node holds meanwhile.
    await sleep(2.5 * ACK_WAIT_MS);
    for (const queue of queues) {
      const { ledger } = await pipelineWhen(node, queue.name, () => true);
      assert.equal(ledger.accepted, BUFFERED, queue.name);
      // RabbitMQ does not count the messages of the prefetch.
      const heldCount = 2_000 - BUFFERED - await queue.countLeft();
      assert(heldCount >= 0 && heldCount <= (queue.hasIds ? 0 : BUFFERED / 2), `${heldCount} held`);
    }

    receiver.status = 200;
    await scene.waitForAll(BUFFERED + 1);
    await addToAll(queues, 2_001, 4_000);
    await node.stop();
    await node.restart();
    await scene.expectOnceInOrder(node, 4_000);

    await addToAll(queues, 4_001, 6_000);
    await node.kill();
    await node.restart();
    await scene.expectAllAccepted(node, 6_000);
    await scene.expectNothingPending();
  });
}

export function checkBrokerRestart(brokers: Brokers, signal: Deno.Signal): Promise<void> {
  return Scene.run(brokers, { size: 1 }, async (scene) => {
    const { cluster, queues, receiver } = scene;
    await addToAll(queues, 1, 6_000);
    receiver.status = 200;
    receiver.limit = 3_000;
    await scene.waitForAll(2_000);
    receiver.limit = Infinity;
    const servers = Object.values(brokers).map(({ server }) => server);
    await Promise.all(servers.map((it) => it.stop(signal)));
    for (const { name } of queues) {
      await pipelineWhen(cluster.node(1), name, (it) => /stage_blocked/.test(JSON.stringify(it)));
    }
    await Promise.all(servers.map((it) => it.start()));
    await scene.expectAllAccepted(cluster.node(1), 6_000);
    await scene.expectNothingPending();
  });
}

/** A producer adds messages during each change. */
export function checkMoves(brokers: Brokers): Promise<void> {
  const env = { CONVEYOR_RECORDS__PREFER_WORKERS: "true" };
  return Scene.run(brokers, { size: 3, env }, async (scene) => {
    const { cluster, queues, receiver } = scene;
    const voter = cluster.node(1);
    receiver.status = 200;
    let count = 0;
    const during = async (change: () => Promise<unknown>): Promise<void> => {
      let hasEnded = false;
      const changed = change().finally(() => hasEnded = true);
      while (!hasEnded) {
        await addToAll(queues, count + 1, count += 20);
        await sleep(20);
      }
      await changed;
      await scene.expectOnceInOrder(voter, count);
    };
    await during(() => scene.waitForAll(100));
    const worker = cluster.createWorker();
    await during(async () => {
      await worker.start();
      await until("the worker has all queues", async () => {
        const listed = (await voter.status())?.nodes.find((it) => it.is_worker);
        return listed?.partitions_owned === queues.length || undefined;
      });
    });
    await during(() => worker.stop());
    await during(() => scene.apply({ node: 2 }).then(() => scene.waitForAll(count + 500)));
    await during(async () => {
      for (const { name } of queues) await retryCli(voter, "disable", name);
      for (const { name } of queues) await retryCli(voter, "enable", name);
    });
    await scene.expectNothingPending();
  });
}

/** The brokers have forgotten the waiting records, so only their copies are left. */
export function checkLostNode(brokers: Brokers): Promise<void> {
  return Scene.run(brokers, { size: 3, env: QUICK_REMOVAL }, async (scene) => {
    const { cluster, queues, receiver } = scene;
    await addToAll(queues, 1, 1_000);
    for (const { name } of queues) {
      await pipelineWhen(cluster.node(1), name, ({ ledger }) => ledger.waiting >= BUFFERED);
    }
    const { nodes } = (await cluster.node(1).status())!;
    const [busiest] = nodes.toSorted((a, b) => b.partitions_owned - a.partitions_owned);
    const lost = cluster.node(Number(busiest!.node_id));
    await destroy(lost);
    receiver.status = 200;
    await scene.expectAllAccepted(cluster.others(lost)[0]!, 1_000);
    await scene.expectNothingPending();
  });
}
