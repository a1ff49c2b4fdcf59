// Follows docs/upgrading.md with every source.

import assert from "node:assert/strict";
import { tmpdir } from "node:os";
import { join } from "@std/path";
import type { DeadLetter, Pipeline } from "../../lib/api/http/api/contract.ts";
import type { Program } from "../../scripts/program.ts";
import { runIn } from "../releases/release.ts";
import { type ClusterNode, withNodes } from "../support/cluster.ts";
import { retry, until } from "../support/until.ts";
import { manifestOf, partitionOf, startInputs } from "./growing_inputs.ts";
import {
  checkOut,
  RELEASE_0_4_0,
  RELEASE_0_5_0,
  RELEASE_0_6_0,
  RELEASE_0_7_0,
} from "./released_program.ts";
import { expectUpgraded, stopWithUnequalLogs } from "./stopped_voters.ts";
import { cli, pipelineWhen, range, Receiver, remove, request } from "./webhooks.ts";

/** `crashes`: two nodes are killed with unequal logs, and one of them never returns. Otherwise no record may repeat. */
type Release = {
  readonly commit: string;
  readonly featureVersion: number;
  readonly crashes: boolean;
};

/** Records by which the inputs grow: twice before the upgrade, and once after it. */
const STEP = 10;
const COUNT = 3 * STEP;
/** The second is in a batch whose rest waits, so 0.4.0 may not have stored its dead letter. */
const BAD = [3, 13];
const LAST_BEFORE_OUTAGE = 15;

/** Runs a command of a release, since those of this version need nodes of 0.8.0. */
function runOn(node: ClusterNode, program: Program, ...args: string[]): ReturnType<typeof runIn> {
  return runIn(program, ...args, "--server", node.addresses.grpc);
}

function retryOn(...args: Parameters<typeof runOn>): Promise<void> {
  return retry(`${args.slice(2)}`, async () => {
    const { code, stderr } = await runOn(...args);
    assert.equal(code, 0, stderr);
  });
}

/** What an operator waits for before the stop. */
async function waitForCopies(via: ClusterNode, program: Program): Promise<void> {
  let last = "";
  await until("the status allows a stop", async () => {
    const { code, stdout } = await runOn(via, program, "status");
    last = stdout;
    const isHealthy = code === 0 && /^Health: +healthy$/m.test(stdout);
    return (isHealthy && !/on one disk|may wait on/.test(stdout)) || undefined;
  }, { everyMs: 500, state: () => last });
}

/** A record of a built-in source counts only once its offset is committed. */
function whenFinished(node: ClusterNode, name: string): Promise<Pipeline> {
  return pipelineWhen(
    node,
    name,
    ({ ledger, unreachable_nodes }) =>
      ledger.accepted >= COUNT && ledger.waiting === 0 && unreachable_nodes.length === 0,
  );
}

async function listDeadLetters(node: ClusterNode, name: string): Promise<number[]> {
  const { status, text } = await request(node, `/api/dead-letters?pipeline_id=${name}`);
  assert.equal(status, 200, text);
  const letters: DeadLetter[] = JSON.parse(text).dead_letters;
  return letters.map(({ record }) => JSON.parse(record.payload.value).n).sort((a, b) => a - b);
}

function testUpgrade(t: Deno.TestContext, release: Release): Promise<void> {
  return withNodes({ env: { CONVEYOR_STEPS__PATHS: tmpdir() } }, async (cluster) => {
    await using stack = new AsyncDisposableStack();
    const receiver = stack.use(new Receiver());
    receiver.status = 400;
    receiver.limit = LAST_BEFORE_OUTAGE;
    const inputs = await startInputs(stack, {
      folder: cluster.dir,
      count: COUNT,
      bad: BAD,
      hasStreams: release.featureVersion >= 7,
    });
    const names = Object.keys(inputs.specs);
    const released = await checkOut(join(cluster.dir, "released"), release.commit);
    await Promise.all(cluster.nodes.map((node) => node.start({ program: released })));
    const first = cluster.node(1);
    const manifest = join(cluster.dir, "pipelines.yaml");
    const oldSpelling = manifestOf(inputs, receiver).replace(
      '"interval":"500ms"',
      '"intervalMs":500',
    );
    await Deno.writeTextFile(manifest, oldSpelling);
    await retryOn(first, released, "apply", "-f", manifest);
    let size = 0;
    await inputs.growTo(size += STEP, first);
    for (const name of names) await pipelineWhen(first, name, (it) => it.dead_letters > 0);
    await inputs.growTo(size += STEP, first);
    for (const name of names) {
      const hasStopped = () => receiver.numbers(name).includes(LAST_BEFORE_OUTAGE) || undefined;
      await until(`${name} meets the outage`, hasStopped);
      await pipelineWhen(first, name, (it) => it.backlog > 0);
    }

    await waitForCopies(first, released);
    assert.equal((await first.status())?.feature_version, release.featureVersion);

    // 0.4.0 has no copies of the records of built-in sources, so a removal lists them as lost.
    const needsForce = release.crashes && release.featureVersion === 4;
    if (release.crashes) {
      // The files are pinned to the nodes 1 and 2.
      const [behind, last, leader] = cluster.nodes as [ClusterNode, ClusterNode, ClusterNode];
      await retryOn(first, released, "cluster", "transfer", `${leader.id}`);
      await stopWithUnequalLogs({ behind, last, leader });
      await Promise.all([behind.restart(), last.restart()]);
      await cluster.leader([behind, last]);
      await remove(first, leader, ...needsForce ? ["--force"] : []);
      await expectUpgraded([behind, last]);
    } else {
      await Promise.all(cluster.nodes.map((node) => node.stop()));
      await Promise.all(cluster.nodes.map((node) => node.restart()));
    }
    await inputs.growTo(COUNT, first);

    receiver.limit = Infinity;
    const good = range(1, COUNT).filter((n) => !BAD.includes(n));
    const arrived = (name: string) =>
      release.crashes ? [...new Set(receiver.numbers(name))] : receiver.numbers(name);
    for (const name of names) {
      await t.step(`${name} delivers its backlog`, async () => {
        await until("all records", () => arrived(name).length >= good.length || undefined, {
          state: () => `${arrived(name)}`,
        });
        const byPartition = (numbers: number[]) =>
          Map.groupBy(numbers, (n) => partitionOf(name, n));
        assert.deepEqual(byPartition(arrived(name)), byPartition(good));
        await whenFinished(first, name);
        assert.deepEqual(await listDeadLetters(first, name), BAD);
      });
    }
    receiver.status = 200;
    for (const name of names) {
      await t.step(`${name} replays its dead letters`, async () => {
        const { code, stdout, stderr } = await cli(first, "dead", "replay", name);
        assert.equal(code, 0, stdout + stderr);
        assert.deepEqual(arrived(name).slice(good.length).sort((a, b) => a - b), BAD);
        const { ledger, dead_letters, held, lost, vanished_input } = await whenFinished(
          first,
          name,
        );
        assert.deepEqual({ ledger, dead_letters, held, lost, vanished_input }, {
          ledger: { accepted: COUNT, delivered: COUNT, filtered: 0, dead: 0, waiting: 0 },
          dead_letters: 0,
          held: [],
          lost: needsForce ? lost : [],
          vanished_input: null,
        });
      });
    }
  });
}

const COMMITS = [RELEASE_0_4_0, RELEASE_0_5_0, RELEASE_0_6_0, RELEASE_0_7_0];

for (const [i, commit] of COMMITS.entries()) {
  const featureVersion = 4 + i;
  Deno.test(`the backlog and dead letters of every source survive the upgrade of a crashed 0.${featureVersion}.0`, (t) =>
    testUpgrade(t, { commit, featureVersion, crashes: true }));
}

Deno.test("the upgrade from 0.7.0 delivers the backlog and dead letters of every source once", (t) =>
  testUpgrade(t, { commit: RELEASE_0_7_0, featureVersion: 7, crashes: false }));
