// Random faults against a cluster of node processes under load.

import assert from "node:assert/strict";
import { integerBetween, type Rng, seededRng } from "../../lib/base/mod.ts";
import { clientSecurity, TestAuthority, tlsFlags } from "../support/certificates.ts";
import { type NodeAddresses, type TestCluster, withCluster } from "../support/cluster.ts";
import { withNetLab } from "../support/network/net_lab.ts";
import { sleep } from "../support/until.ts";
import { type EndFault, type Fault, type FaultContext, FAULTS } from "./faults.ts";
import { Load } from "./load/load.ts";

export type ChaosOptions = {
  readonly seconds: number;
  /** Determines the faults and their times. The reaction of the nodes still differs between runs. */
  readonly seed: number;
  /** Nodes and clients use mutual TLS. */
  readonly usesTls?: boolean;
  readonly log: (line: string) => void;
};

/** Probability of a second fault while the first one lasts. */
const SECOND_FAULT = 0.3;

/** Per second. A run with less activity proves nothing and fails. */
const MINIMUM = { writes: 2, faults: 0.05 };

/** Rounds that a run may add to its time to get enough faults. */
const EXTRA_ROUNDS = 20;

/** Runs a cluster under faults. Throws if its clients have observed an inconsistency. */
export async function chaos({ seconds, seed, usesTls, log }: ChaosOptions): Promise<void> {
  const rng = seededRng(seed);
  const size = rng.next() < 0.3 ? 5 : 3;
  const env = { CONVEYOR_CLUSTER__SNAPSHOT_INTERVAL: String(integerBetween(rng, 100, 1_000)) };
  await withNetLab(size, async (lab) => {
    await lab.startProxies();
    await using stack = new AsyncDisposableStack();
    const addresses = usesTls ? await addTls(lab.addresses, stack) : lab.addresses;
    await withCluster({ size, env, addresses }, async (cluster) => {
      const load = await Load.start(cluster, { seed });
      try {
        const faults = await injectFaults(seconds, { cluster, lab, rng }, load, log);
        await cluster.leader();
        await load.check(Math.ceil(MINIMUM.writes * seconds));
        log(`${size} nodes, ${faults} faults, ${load.describe()}`);
      } finally {
        await load.stop();
      }
    });
  });
}

async function addTls(
  nodes: readonly NodeAddresses[],
  stack: AsyncDisposableStack,
): Promise<NodeAddresses[]> {
  const dir = stack.adopt(await Deno.makeTempDir(), (it) => Deno.remove(it, { recursive: true }));
  const authority = await TestAuthority.create(dir);
  // The certificate of every node has this address too.
  const client = clientSecurity("127.0.0.1", await authority.client("client"));
  return await Promise.all(nodes.map(async (node) => {
    const flags = tlsFlags(await authority.node(node.raft.split(":")[0]!));
    return { ...node, tls: { flags, client } };
  }));
}

/** Returns the number of faults. A slow machine takes longer than `seconds` for the minimum. */
async function injectFaults(
  seconds: number,
  context: FaultContext,
  load: Load,
  log: (line: string) => void,
): Promise<number> {
  const began = performance.now();
  let count = 0;
  let hasHitProcess = false;
  let extraRounds = 0;
  for (;;) {
    if (performance.now() - began >= seconds * 1_000) {
      const dropped = await context.lab.countDroppedPackets();
      if (count >= MINIMUM.faults * seconds && hasHitProcess && dropped > 0) return count;
      assert.ok(extraRounds++ < EXTRA_ROUNDS, `only ${count} faults, ${dropped} dropped packets`);
    }
    const chosen = choose(context.rng, FAULTS);
    hasHitProcess ||= chosen[0]?.target === "process";
    const at = ((performance.now() - began) / 1_000).toFixed(1);
    count += await runFaults(chosen, context);
    const recoveryMs = await load.waitForWrites();
    log(`${at} s: ${chosen.map(({ name }) => name).join(", then ")}: ${Math.round(recoveryMs)} ms`);
    await sleep(1_500 * context.rng.next());
  }
}

function choose(rng: Rng, faults: readonly Fault[]): Fault[] {
  const pick = () => faults[integerBetween(rng, 0, faults.length)];
  const chosen = rng.next() < SECOND_FAULT ? [pick(), pick()] : [pick()];
  return chosen.filter((fault) => fault !== undefined);
}

/** Starts the faults one after the other and ends them. Returns the number of started faults. */
async function runFaults(faults: readonly Fault[], context: FaultContext): Promise<number> {
  const endings: EndFault[] = [];
  try {
    for (const fault of faults) {
      // Many faults need a leader or a running node.
      if (endings.length > 0 && !await isAvailable(context.cluster)) break;
      endings.push(await fault.start(context));
      await sleep(200 + 2_500 * context.rng.next() ** 2);
    }
    return endings.length;
  } finally {
    for (const end of endings.reverse()) await end();
  }
}

/** Whether all nodes respond and one knows a leader. */
async function isAvailable({ nodes }: TestCluster): Promise<boolean> {
  const statuses = await Promise.all(nodes.map((node) => node.status()));
  return statuses.every((status) => status !== undefined) &&
    statuses.some((status) => status?.leader_id !== "0");
}
