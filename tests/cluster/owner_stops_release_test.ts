// SIGTERM of a webhook's owner under keyed posts, with delays between the nodes and a paused holder of the copies.
// `OWNER_STOPS=200 deno task test:release owner_stops` runs more stops.

import assert from "node:assert/strict";
import { type ClusterNode, type TestCluster, withNodes } from "../support/cluster.ts";
import { type NetLab, withNetLab } from "../support/network/net_lab.ts";
import { NO_FAULT } from "../support/network/tcp_proxy.ts";
import { sleep, until } from "../support/until.ts";
import { applyPipelines, pipelineWhen, Receiver, request, whenFinished } from "./webhooks.ts";

/** Stops per test, which has a time limit. */
const STOP_COUNT = 20;
const ALL_STOPS = Number(Deno.env.get("OWNER_STOPS") ?? STOP_COUNT);
const SENDER_COUNT = 12;

type Fault = { readonly delayMs: number; readonly pauseMs?: number };

/** `pauseMs`: the holder is paused so long before the stop, and until the owner has exited. */
const FAULTS: readonly Fault[] = [
  { delayMs: 0, pauseMs: 80 },
  { delayMs: 40 },
  { delayMs: 10, pauseMs: 20 },
  { delayMs: 0, pauseMs: 250 },
  { delayMs: 20 },
];

/** Senders that repeat a post until it is accepted, and every fifth one once more. */
class Senders {
  readonly accepted = new Set<number>();
  #lastNumber = 0;

  /** Posts through these nodes while `body` runs. */
  async sendDuring(nodes: readonly ClusterNode[], body: () => Promise<void>): Promise<void> {
    let isDone = false;
    const send = async (node: ClusterNode): Promise<void> => {
      while (!isDone) {
        const n = ++this.#lastNumber;
        await this.#post(node, n);
        if (n % 5 === 0) await this.#post(node, Math.max(1, n - SENDER_COUNT));
      }
    };
    await Promise.all([
      ...Array.from({ length: SENDER_COUNT }, (_, i) => send(nodes[i % nodes.length]!)),
      body().finally(() => isDone = true),
    ]);
  }

  async waitForFlow(): Promise<void> {
    const count = this.accepted.size + 2 * SENDER_COUNT;
    await until("posts flow", () => this.accepted.size >= count || undefined);
  }

  async #post(node: ClusterNode, n: number): Promise<void> {
    const headers = { "idempotency-key": `key ${n}` };
    const init = { method: "POST", headers, body: JSON.stringify({ n }) };
    await until(`post ${n} is accepted`, async () => {
      const { status, text } = await request(node, "/push/hooks", init);
      assert.ok([200, 404, 503].includes(status), text);
      return status === 200 || undefined;
    });
    this.accepted.add(n);
  }
}

function start(node: ClusterNode, lab: NetLab): Promise<void> {
  return node.start({ flags: [`--http-addr=${lab.ips[node.id - 1]}:0`] });
}

async function findOwner(cluster: TestCluster): Promise<ClusterNode> {
  const pipeline = await pipelineWhen(cluster.node(1), "hooks", (it) => it.node_ids.length === 1);
  return cluster.node(pipeline.node_ids[0]!);
}

async function stopOwner(
  cluster: TestCluster,
  lab: NetLab,
  senders: Senders,
  { delayMs, pauseMs }: Fault,
): Promise<void> {
  const owner = await findOwner(cluster);
  const holder = cluster.node(owner.id % cluster.nodes.length + 1);
  await senders.sendDuring(cluster.others(owner), async () => {
    await lab.controlProxies({ type: "fault", fault: { ...NO_FAULT, delayMs } });
    await senders.waitForFlow();
    if (pauseMs !== undefined) {
      holder.pause();
      await sleep(pauseMs);
    }
    await owner.stop().finally(() => holder.resume());
    await lab.controlProxies({ type: "heal" });
    await start(owner, lab);
  });
  await until(`node ${owner.id} is ready`, async () => {
    const { status } = await request(owner, "/readyz?copies=whole");
    return status === 200 || undefined;
  });
}

async function stopRepeatedly(): Promise<void> {
  await withNetLab(3, async (lab) => {
    await using receiver = new Receiver(lab.hostIp);
    receiver.status = 200;
    await lab.startProxies();
    await withNodes({ addresses: lab.addresses }, async (cluster) => {
      await Promise.all(cluster.nodes.map((node) => start(node, lab)));
      await applyPipelines(cluster, receiver, { hooks: "{ http: {} }" });
      const senders = new Senders();
      const arrived = receiver.numbers("hooks");
      await senders.sendDuring([cluster.node(1)], () => senders.waitForFlow());
      for (let count = 1; count <= STOP_COUNT; count++) {
        const fault = FAULTS[(count - 1) % FAULTS.length]!;
        await stopOwner(cluster, lab, senders, fault);
        const repeats = arrived.length - new Set(arrived).size;
        assert.equal(repeats, 0, `${repeats} repeats in stop ${count}: ${JSON.stringify(fault)}`);
      }
      await whenFinished(cluster.node(1), "hooks");
      const byNumber = (a: number, b: number): number => a - b;
      assert.deepEqual(arrived.toSorted(byNumber), [...senders.accepted].sort(byNumber));
      console.log(`${STOP_COUNT} stops, ${arrived.length} posts, each once`);
    });
  });
}

for (let last = STOP_COUNT; last <= ALL_STOPS; last += STOP_COUNT) {
  const name = `stops ${last - STOP_COUNT + 1} to ${last} of a webhook's owner repeat no post`;
  Deno.test(name, stopRepeatedly);
}
