// Random sidecars join and leave while pipelines change and leaders crash.

import assert from "node:assert/strict";
import { type Rng, seededRng, toLeaseTtl } from "../../lib/base/mod.ts";
import type { StageType } from "../../lib/model/pipeline/mod.ts";
import {
  planAssignments,
  type PlannedPipeline,
  type PlannedSidecar,
} from "../../lib/cluster/state/sidecars/assignment_planner.ts";
import type { PipelineConfig } from "../../proto/gen/conveyor_etl/router/PipelineConfig.ts";
import { PROTOS, type TestCluster, withCluster } from "../support/cluster.ts";
import { TestSidecar } from "../support/sidecar.ts";
import { sleep, TIMEOUT_MS, until } from "../support/until.ts";
import { logMeasurement } from "./load/report.ts";

const {
  CreatePipeline,
  DeletePipeline,
  DisablePipeline,
  EnablePipeline,
  ListPipelines,
  UpdatePipeline,
} = PROTOS.admin;

const INTERVAL_MS = 1_000;
const LEASE_MS = toLeaseTtl(INTERVAL_MS);
/** Time until the expiry of a lease is applied on all nodes. */
const APPLY_MS = 5_000;
/** A longer time without any acknowledged heartbeat means that the cluster was unavailable. */
const OUTAGE_MS = 500;
const RUN_MS = 20_000;
const SIDECARS = 10;
const PIPELINES = 6;

const SERVICES: readonly (readonly [string, StageType])[] = [
  ["orders", "source"],
  ["clicks", "source"],
  ["clean", "transform"],
  ["mask", "transform"],
  ["store", "sink"],
  ["lake", "sink"],
];
const STAGE_TYPES = {
  source: "STAGE_TYPE_SOURCE",
  transform: "STAGE_TYPE_TRANSFORM",
  sink: "STAGE_TYPE_SINK",
} as const;

function pick<T>(rng: Rng, items: readonly T[]): T {
  return items[Math.floor(rng.next() * items.length)]!;
}

function drawPipeline(rng: Rng, id: string): PipelineConfig {
  const ofType = (type: StageType) => pick(rng, SERVICES.filter((service) => service[1] === type));
  const chain = (["source", "transform", "sink"] as const).map(ofType);
  return {
    id,
    name: id,
    enabled: true,
    stages: chain.map(([service_name, type]) => ({
      id: `${type}-${service_name}`,
      name: service_name,
      stage_type: STAGE_TYPES[type],
      service_selector: { service_name },
      config: { drawn: String(rng.next()) },
    })),
    edges: chain.slice(1).map(([name, type], i) => ({
      from_stage: `${chain[i]![1]}-${chain[i]![0]}`,
      to_stage: `${type}-${name}`,
    })),
  };
}

function drawSidecar(rng: Rng, sidecarId: string, port: number): PlannedSidecar {
  const beside = SERVICES.filter(() => rng.next() < 0.4);
  const services = beside.length === 0 ? [pick(rng, SERVICES)] : beside;
  return {
    sidecarId,
    endpoint: `127.0.0.1:${port}`,
    localServices: services.map(([serviceName, serviceType]) => ({
      serviceName,
      serviceType,
      endpoint: `127.0.0.1:${port + 1}`,
    })),
    leaseExpired: false,
    draining: false,
    unhealthyServices: new Set(),
  };
}

/** Calculates when the lease of a stopped sidecar must have expired. */
class LeaseClock {
  readonly #cluster: TestCluster;
  readonly #stoppedAt = new Map<string, number>();
  #acknowledgedAt = performance.now();
  /** Every new leader restarts all leases. */
  #leasesStartedAt = performance.now();
  #term = "";

  constructor(cluster: TestCluster) {
    this.#cluster = cluster;
  }

  /** Call this for each acknowledged heartbeat. An outage restarts or pauses the leases. */
  acknowledged(): void {
    const now = performance.now();
    if (now - this.#acknowledgedAt > OUTAGE_MS) this.#leasesStartedAt = now;
    this.#acknowledgedAt = now;
  }

  onJoin(sidecarId: string): void {
    this.#stoppedAt.delete(sidecarId);
  }

  onStop(sidecarId: string): void {
    this.#stoppedAt.set(sidecarId, performance.now());
  }

  /** Detects a new leader. */
  async update(): Promise<void> {
    const statuses = await Promise.all(this.#cluster.nodes.map((node) => node.status()));
    const terms = statuses.map((status) => BigInt(status?.term ?? 0));
    const term = String(terms.reduce((a, b) => a > b ? a : b));
    if (term !== this.#term) this.#leasesStartedAt = performance.now();
    this.#term = term;
  }

  /** Returns the time since the lease must have expired; negative before. */
  overdueMs(sidecarId: string): number {
    const from = Math.max(this.#stoppedAt.get(sidecarId) ?? Infinity, this.#leasesStartedAt);
    const now = performance.now();
    const silent = Math.max(0, now - this.#acknowledgedAt - OUTAGE_MS);
    return now - from - silent - LEASE_MS - APPLY_MS;
  }
}

class Fleet {
  readonly clock: LeaseClock;
  readonly running = new Map<string, TestSidecar>();
  readonly #rng: Rng;
  readonly #nodes: readonly string[];
  #port = 20_000;
  crashes = 0;
  changes = 0;

  constructor(readonly cluster: TestCluster, rng: Rng) {
    this.#rng = rng;
    this.clock = new LeaseClock(cluster);
    this.#nodes = cluster.nodes.map(({ addresses }) => addresses.grpc);
  }

  join(sidecarId: string): void {
    this.#port += 2;
    const spec = drawSidecar(this.#rng, sidecarId, this.#port);
    const start = Math.floor(this.#rng.next() * this.#nodes.length);
    const nodes = [...this.#nodes.slice(start), ...this.#nodes.slice(0, start)];
    this.clock.onJoin(sidecarId);
    const onAcknowledged = () => this.clock.acknowledged();
    this.running.set(sidecarId, new TestSidecar({ spec, nodes, onAcknowledged }));
  }

  async stopOne(sidecar: TestSidecar): Promise<void> {
    const { sidecarId } = sidecar.spec;
    this.running.delete(sidecarId);
    if (this.#rng.next() < 0.3) await sidecar.deregister();
    else {
      this.crashes++;
      await sidecar.crash();
    }
    this.clock.onStop(sidecarId);
  }

  /** Starts or stops a random sidecar. On average two thirds are running. */
  async changeSidecar(): Promise<void> {
    const id = `sidecar-${Math.floor(this.#rng.next() * SIDECARS)}`;
    const sidecar = this.running.get(id);
    if (sidecar === undefined) this.join(id);
    else if (this.#rng.next() < 0.5) await this.stopOne(sidecar);
  }

  /** Starts all sidecars and enables all pipelines. */
  async startAll(): Promise<void> {
    for (let i = 0; i < SIDECARS; i++) {
      if (!this.running.has(`sidecar-${i}`)) this.join(`sidecar-${i}`);
    }
    const { client } = this.cluster.node(1);
    for (let i = 0; i < PIPELINES; i++) {
      const pipeline_id = `pipeline-${i}`;
      await until(`${pipeline_id} is enabled`, async () => {
        await client.tryCall(CreatePipeline, { config: drawPipeline(this.#rng, pipeline_id) });
        const enabled = await client.tryCall(EnablePipeline, { pipeline_id });
        return enabled.type === "done" ? true : undefined;
      });
    }
  }

  /** Crashes a sidecar that is a target of others, so that the end of its lease changes assignments. */
  async crashTarget(): Promise<void> {
    const targets = [...this.running.values()].flatMap(({ running }) =>
      [...running.values()].flatMap(({ targets }) =>
        [...targets.values()].flatMap((target) =>
          target.type === "remote" ? [target.sidecarId] : []
        )
      )
    );
    const target = this.running.get(targets[0] ?? "");
    assert.ok(target !== undefined, "no sidecar sends to another one");
    this.running.delete(target.spec.sidecarId);
    await target.crash();
    this.clock.onStop(target.spec.sidecarId);
  }

  async changePipeline(): Promise<void> {
    const id = `pipeline-${Math.floor(this.#rng.next() * PIPELINES)}`;
    const { client } = pick(this.#rng, this.cluster.nodes);
    const options = { deadlineMs: 3_000 };
    const choice = this.#rng.next();
    const pipeline_id = id;
    const config = drawPipeline(this.#rng, id);
    const answer = choice < 0.35
      ? await client.tryCall(CreatePipeline, { config }, options)
      : choice < 0.5
      ? await client.tryCall(UpdatePipeline, { pipeline_id, config }, options)
      : choice < 0.65
      ? await client.tryCall(DisablePipeline, { pipeline_id }, options)
      : choice < 0.8
      ? await client.tryCall(EnablePipeline, { pipeline_id }, options)
      : await client.tryCall(DeletePipeline, { pipeline_id, force: true }, options);
    if (answer.type === "done") this.changes++;
  }

  /** Checks that no stage has a target whose lease must have expired. */
  async check(): Promise<void> {
    if (this.#findStaleTarget() === undefined) return;
    // A new leader restarts all leases.
    await this.clock.update();
    assert.equal(this.#findStaleTarget(), undefined);
  }

  #findStaleTarget(): string | undefined {
    for (const { spec: { sidecarId }, running } of this.running.values()) {
      for (const [pipeline, { targets }] of running) {
        for (const [stage, target] of targets) {
          if (target.type === "local") continue;
          const overdueMs = Math.round(this.clock.overdueMs(target.sidecarId));
          if (overdueMs <= 0) continue;
          return `${sidecarId} sends ${pipeline}/${stage} to ${target.sidecarId}, whose lease ` +
            `should have expired ${overdueMs} ms ago`;
        }
      }
    }
    return undefined;
  }

  async stop(): Promise<void> {
    await Promise.all([...this.running.values()].map((sidecar) => sidecar.crash()));
  }
}

function describeAssignment(
  sidecarId: string,
  pipelineId: string,
  targets: ReadonlyMap<string, unknown>,
) {
  return `${sidecarId} ${pipelineId} ${JSON.stringify([...targets])}`;
}

function actualAssignments(fleet: Fleet): string[] {
  return [...fleet.running.values()].flatMap(({ spec, running }) =>
    [...running].map(([id, { targets }]) => describeAssignment(spec.sidecarId, id, targets))
  ).sort();
}

async function expectedAssignments(fleet: Fleet): Promise<string[]> {
  const { pipelines } = await fleet.cluster.node(1).client.call(ListPipelines, {});
  const plans = pipelines.map(({ id, stages }): PlannedPipeline => ({
    id,
    stages: stages.map((stage) => ({
      id: stage.id,
      stageType: (Object.keys(STAGE_TYPES) as StageType[])
        .find((type) => STAGE_TYPES[type] === stage.stage_type)!,
      selector: {
        serviceName: stage.service_selector?.service_name ?? "",
        groupId: "",
        labels: new Map(),
        loadBalance: "round_robin",
      },
    })),
  }));
  const views = planAssignments(plans, [...fleet.running.values()].map(({ spec }) => spec));
  return views.map(({ sidecarId, pipelineId, stageIds, targets }) => {
    const pairs = stageIds.map((id, i) => [id, targets[i]] as const);
    return describeAssignment(sidecarId, pipelineId, new Map(pairs.filter(([, target]) => target)));
  }).sort();
}

Deno.test("all sidecars run their planned assignments after random changes and leader crashes", () =>
  withCluster(
    { env: { CONVEYOR_SIDECARS__HEARTBEAT_INTERVAL_SECS: String(INTERVAL_MS / 1_000) } },
    async (cluster) => {
      await cluster.leader();
      const fleet = new Fleet(cluster, seededRng(7));
      try {
        for (let i = 0; i < SIDECARS; i++) fleet.join(`sidecar-${i}`);
        await changeAtRandom(fleet);
        await waitForAssignments(fleet);
        await fleet.startAll();
        assert.ok(await waitForAssignments(fleet) > 0, "no assignments");
        await fleet.crashTarget();
        await waitForAssignments(fleet);
      } finally {
        await fleet.stop();
      }
    },
  ));

async function changeAtRandom(fleet: Fleet): Promise<void> {
  const began = performance.now();
  let kills = 0;
  const hasEnough = () => kills >= 2 && fleet.crashes >= 5 && fleet.changes >= 10;
  const shouldContinue = () => {
    const ran = performance.now() - began;
    return ran < RUN_MS || (!hasEnough() && ran < TIMEOUT_MS);
  };
  const each = async (everyMs: number, act: () => Promise<void> | void) => {
    while (shouldContinue()) {
      await act();
      await sleep(everyMs);
    }
  };
  const { cluster } = fleet;
  await Promise.all([
    each(400, () => fleet.changeSidecar()),
    each(250, () => fleet.changePipeline()),
    each(100, () => fleet.check()),
    each(250, () => fleet.clock.update()),
    each(5_000, async () => {
      const leader = await cluster.leader();
      await leader.kill();
      kills++;
      await sleep(500);
      await leader.restart();
    }),
  ]);
  assert.ok(hasEnough(), "too few crashes or changes");
}

/** Returns their number: random changes may leave no pipeline enabled. */
async function waitForAssignments(fleet: Fleet): Promise<number> {
  const began = performance.now();
  let [actual, expected]: string[][] = [[], []];
  await until("all sidecars run and have confirmed their assignments", async () => {
    await fleet.check();
    const all = [...fleet.running.values()];
    expected = await expectedAssignments(fleet);
    actual = actualAssignments(fleet);
    const isConfirmed = all.every((sidecar) => sidecar.isSettled);
    return isConfirmed && JSON.stringify(actual) === JSON.stringify(expected) ? true : undefined;
  }, {
    everyMs: 100,
    state: () => `${JSON.stringify(actual)} instead of ${JSON.stringify(expected)}`,
  });
  logMeasurement(
    `assignments confirmed ${Math.round(performance.now() - began)} ms after the last change`,
  );
  let applied = 0;
  for (const sidecar of fleet.running.values()) applied += sidecar.appliedCount;
  assert.ok(applied > 20, `only ${applied} assignments were applied`);
  return expected!.length;
}
