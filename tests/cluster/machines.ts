// Machines that each have a voter and a worker, and are destroyed with both.

import assert from "node:assert/strict";
import { type ClusterNode, withCluster } from "../support/cluster.ts";
import { retry, until } from "../support/until.ts";
import {
  applyPipelines,
  destroy,
  pipelineWhen,
  post,
  range,
  Receiver,
  remove,
  request,
} from "./webhooks.ts";
import { QUICK_REMOVAL } from "./workers.ts";

/** With one partition each, three voters and three workers all get one. */
const NAMES: readonly string[] = range(1, 6).map((n) => `hooks-${n}`);
export const WEBHOOKS: Readonly<Record<string, string>> = Object.fromEntries(
  NAMES.map((name) => [name, "{ http: {} }"]),
);

/** Posts the same numbers to all webhooks, and knows what must become of them. */
export class Webhooks {
  #count = 0;
  #deadCount = 0;

  constructor(private readonly receiver: Receiver) {}

  /** Leaves each worker with a new dead letter and waiting records. */
  async fill(voter: ClusterNode, via: readonly Pick<ClusterNode, "process">[]): Promise<void> {
    this.receiver.status = 400;
    await this.#post(via, ++this.#count);
    await until("each worker has a partition", async () => {
      const workers = (await voter.status())?.nodes.filter((it) => it.is_worker);
      return workers?.every((it) => it.partitions_owned > 0) || undefined;
    });
    await this.#post(via, 1_000 + ++this.#deadCount, "bad");
    await this.#post(via, ++this.#count);
    await this.#expectLedgers(voter);
    this.receiver.status = 503;
    for (const n of range(this.#count + 1, this.#count += 5)) await this.#post(via, n);
  }

  /** Ends the outage, and checks records, idempotency keys, ledgers and dead letters. */
  async expectAll(voter: ClusterNode, { hasFinishedKeys = true } = {}): Promise<void> {
    this.receiver.status = 400;
    for (const name of NAMES) await this.receiver.expect(name, this.#count);
    const oldest = this.#count - (hasFinishedKeys ? 5 : 4);
    for (const n of [oldest, this.#count, ++this.#count]) await this.#post([voter], n);
    await this.#expectLedgers(voter);
    for (const name of NAMES) await this.receiver.expect(name, this.#count);
    await retry("each dead letter is listed once", async () => {
      for (const name of NAMES) {
        const { text } = await request(voter, `/api/dead-letters?pipeline_id=${name}`);
        assert.equal(JSON.parse(text).dead_letters.length, this.#deadCount, text);
      }
    });
  }

  async #post(via: readonly Pick<ClusterNode, "process">[], n: number, note = ""): Promise<void> {
    await Promise.all(
      NAMES.map((name, i) =>
        retry("a post is accepted", () => post(via[i % via.length]!, n, { name, note }))
      ),
    );
  }

  async #expectLedgers(voter: ClusterNode): Promise<void> {
    for (const name of NAMES) {
      await pipelineWhen(
        voter,
        name,
        ({ ledger, lost }) =>
          ledger.accepted === this.#count + this.#deadCount && ledger.delivered === this.#count &&
          ledger.dead === this.#deadCount && lost.length === 0,
      );
    }
  }
}

export async function waitForCopies(voter: ClusterNode): Promise<void> {
  for (const name of NAMES) {
    await pipelineWhen(voter, name, (it) => it.on_one_disk + it.unreachable_nodes.length === 0);
  }
}

/** Destroys the first `count` of three machines in turn. Each is replaced before the next. */
export function loseMachines(count: number): Promise<void> {
  return withCluster({ env: QUICK_REMOVAL }, async (cluster) => {
    await using receiver = new Receiver();
    const webhooks = new Webhooks(receiver);
    const workers = await Promise.all(cluster.nodes.map(() => cluster.createWorker().start()));
    await applyPipelines(cluster, receiver, WEBHOOKS);
    for (const id of range(1, count)) {
      const survivor = cluster.node(id + 1);
      await webhooks.fill(survivor, [...workers, ...cluster.running]);
      await waitForCopies(survivor);
      await Promise.all([destroy(cluster.node(id)), workers.shift()?.destroy()]);
      await webhooks.expectAll(survivor);
      await until("the lost worker is removed", async () => {
        const listed = (await survivor.status())?.nodes.filter((it) => it.is_worker);
        return listed?.length === workers.length || undefined;
      });
      if (id === count) return await webhooks.expectAll(survivor);
      await remove(survivor, cluster.node(id));
      await cluster.add();
      workers.push(await cluster.createWorker().start());
    }
  });
}
