import { status as Code } from "@grpc/grpc-js";
import { integerBetween, type Rng } from "../../../lib/base/mod.ts";
import type { RegisterRequest } from "../../../proto/gen/conveyor_etl/registry/RegisterRequest.ts";
import type { OffsetOutput, OpenOperation, ServiceOutput } from "../../linearizability/mod.ts";
import { type ClusterNode, PROTOS } from "../../support/cluster.ts";
import { type CallResult, NodeClient } from "../../support/node_client.ts";
import { sleep, withTimeout } from "../../support/until.ts";
import type { Key, Keys } from "./keys.ts";
import type { Observations } from "./observations.ts";

const { Register, Deregister, ListServices } = PROTOS.registry;
const { CommitOffset, GetSourceOffset } = PROTOS.checkpoint;

/** The node of a slow call can be partitioned or paused. */
const DEADLINE_MS = 2_500;
/** How long a worker avoids a node after a failed call. */
const AVOID_MS = { refused: 300, unknown: 4_000 };

/** The lease outlives the run. */
const LONG_INTERVAL = { seconds: 600, nanos: 0 };

type Failed = Exclude<CallResult<never>, { type: "done" }>;

export type WorkerOptions = {
  readonly number: number;
  readonly nodes: readonly ClusterNode[];
  readonly rng: Rng;
  readonly seen: Observations;
  readonly services: Keys;
  readonly offsets: Keys;
  /** Mean pause between two calls. */
  readonly pauseMs: number;
};

/** A client that makes random calls to random nodes, one at a time. */
export class Worker {
  readonly #options: WorkerOptions;
  readonly #clients: readonly NodeClient[];
  readonly #avoid = new Map<NodeClient, number>();
  /** Registration ids of this client by key. */
  readonly #own = new Map<string, string>();
  readonly #running: Promise<void>;
  #count = 0;
  #isStopped = false;

  constructor(options: WorkerOptions) {
    this.#options = options;
    this.#clients = options.nodes.map(({ addresses }) =>
      new NodeClient(addresses.grpc, addresses.tls?.client)
    );
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const client of this.#clients) client.cancelCalls();
    await withTimeout("a worker stops", this.#running);
    for (const client of this.#clients) client.close();
  }

  async #run(): Promise<void> {
    const { rng, pauseMs } = this.#options;
    while (!this.#isStopped) {
      await this.#act();
      await sleep(-Math.log(1 - rng.next()) * pauseMs);
    }
  }

  async #act(): Promise<void> {
    const { rng, services, offsets } = this.#options;
    const client = this.#pickNode();
    const dice = rng.next();
    const type =
      await (dice < 0.2
        ? this.#register(client, services.pick(rng))
        : dice < 0.3
        ? this.#deregister(client, services.pick(rng))
        : dice < 0.55
        ? this.#list(client, services.pick(rng))
        : dice < 0.7
        ? this.#commit(client, offsets.pick(rng))
        : dice < 0.9
        ? this.#readOffset(client, offsets.pick(rng))
        : this.#registerSolo(client));
    if (type === "refused" || type === "unknown") {
      this.#avoid.set(client, performance.now() + AVOID_MS[type]);
    }
  }

  #pickNode(): NodeClient {
    const now = performance.now();
    const usable = this.#clients.filter((client) => (this.#avoid.get(client) ?? 0) <= now);
    const from = usable.length > 0 ? usable : this.#clients;
    const client = from[integerBetween(this.#options.rng, 0, from.length)];
    if (client === undefined) throw new Error("a worker needs at least one node");
    return client;
  }

  async #register(client: NodeClient, key: Key): Promise<string> {
    const { number, seen } = this.#options;
    const tag = `${key.name}/${number}.${++this.#count}`;
    const open = seen.services.begin(number, key.name, { type: "register", tag });
    const calledAt = seen.clock();
    const answer = await client.tryCall(Register, registration(key.name, tag), TIMED);
    if (answer.type !== "done") return this.#fail(answer, open, key, {});
    const { registration_id: registrationId, revision } = answer.value;
    seen.registrations.set(tag, { registrationId, revision: Number(revision) });
    this.#own.set(key.name, registrationId);
    this.#acknowledged(tag, calledAt, Number(revision));
    open.complete({ type: "registered", registrationId });
    return "done";
  }

  async #deregister(client: NodeClient, key: Key): Promise<string> {
    const { number, rng, seen } = this.#options;
    const registrationId = rng.next() < 0.5 ? "" : this.#own.get(key.name) ?? "";
    const open = seen.services.begin(number, key.name, { type: "deregister", registrationId });
    const calledAt = seen.clock();
    const request = { service_id: key.name, registration_id: registrationId };
    const answer = await client.tryCall(Deregister, request, TIMED);
    if (answer.type !== "done") {
      return this.#fail(answer, open, key, {
        [Code.NOT_FOUND]: { type: "not_found" },
        [Code.ABORTED]: { type: "fenced" },
      });
    }
    seen.acknowledged.push(calledAt);
    open.complete({ type: "removed" });
    return "done";
  }

  async #list(client: NodeClient, key: Key): Promise<string> {
    const { number, seen } = this.#options;
    const open = seen.services.begin(number, key.name, { type: "read" });
    const calledAt = seen.clock();
    const request = { label_selector: { key: key.name }, include_unhealthy: true };
    const answer = await client.tryCall(ListServices, request, TIMED);
    if (answer.type !== "done") return this.#failRead(answer, open);
    const { services, revision } = answer.value;
    const tag = services[0]?.identity?.version;
    // Lists do not show registration ids. The checks add them by tag.
    open.complete(tag === undefined ? { type: "absent" } : found(tag));
    seen.reads++;
    this.#addResponse(`list ${key.name}`, false, calledAt, Number(revision));
    return "done";
  }

  async #commit(client: NodeClient, key: Key): Promise<string> {
    const { number, rng, seen } = this.#options;
    const offset = BigInt(integerBetween(rng, 0, 1_000)) + (rng.next() < 0.1 ? 2n ** 60n : 0n);
    const reset = rng.next() < 0.3;
    const open = seen.offsets.begin(number, key.name, { type: "commit", offset, reset });
    const calledAt = seen.clock();
    const request = { source_id: key.name, partition: 7, offset: String(offset), reset };
    const answer = await client.tryCall(CommitOffset, request, TIMED);
    if (answer.type !== "done") {
      return this.#fail(answer, open, key, { [Code.FAILED_PRECONDITION]: { type: "refused" } });
    }
    seen.acknowledged.push(calledAt);
    open.complete({ type: "committed" });
    return "done";
  }

  async #readOffset(client: NodeClient, key: Key): Promise<string> {
    const { number, seen } = this.#options;
    const open = seen.offsets.begin(number, key.name, { type: "read" });
    const answer = await client.tryCall(GetSourceOffset, { source_id: key.name }, TIMED);
    if (answer.type !== "done") return this.#failRead(answer, open);
    const offset = answer.value.offsets[7];
    open.complete({ type: "offset", offset: offset === undefined ? undefined : BigInt(offset) });
    seen.reads++;
    return "done";
  }

  async #registerSolo(client: NodeClient): Promise<string> {
    const { number, seen } = this.#options;
    const id = `solo-${number}-${++this.#count}`;
    const calledAt = seen.clock();
    const answer = await client.tryCall(Register, registration(id, id), TIMED);
    if (answer.type === "done") {
      const { registration_id: registrationId, revision } = answer.value;
      seen.registrations.set(id, { registrationId, revision: Number(revision) });
      this.#acknowledged(id, calledAt, Number(revision));
    } else if (answer.type === "rejected") this.#reportError(answer);
    const { type } = answer;
    if (type !== "rejected") seen.uniqueWrites.push({ id, outcome: type });
    return type;
  }

  #acknowledged(call: string, calledAt: number, revision: number): void {
    this.#options.seen.acknowledged.push(calledAt);
    this.#addResponse(call, true, calledAt, revision);
  }

  #addResponse(call: string, isWrite: boolean, calledAt: number, revision: number): void {
    const { seen } = this.#options;
    seen.responses.push({ call, isWrite, calledAt, returnedAt: seen.clock(), revision });
  }

  #failRead(answer: Failed, open: OpenOperation<ServiceOutput> | OpenOperation<OffsetOutput>) {
    if (answer.type === "rejected") this.#reportError(answer);
    if (answer.type === "refused") this.#options.seen.refused++;
    // A failed read has no effect, so the history can ignore it.
    open.discard();
    return answer.type;
  }

  /** `expected` maps error codes to outputs of the model. */
  #fail<Output>(
    answer: Failed,
    open: OpenOperation<Output>,
    key: Key,
    expected: Readonly<Record<number, Output>>,
  ): string {
    const { seen } = this.#options;
    switch (answer.type) {
      case "rejected": {
        const output = expected[answer.code];
        if (output !== undefined) open.complete(output);
        else {
          this.#reportError(answer);
          open.outcomeUnknown();
        }
        break;
      }
      case "refused":
        seen.refused++;
        open.discard();
        break;
      case "unknown":
        this.#countUnknown(answer);
        key.countUnknown();
        open.outcomeUnknown();
        break;
      default: {
        const rest: never = answer;
        return rest;
      }
    }
    return answer.type;
  }

  #countUnknown(answer: Extract<Failed, { type: "unknown" }>): void {
    this.#options.seen.unknown++;
    if (answer.fromNode && !EXPECTED_CODES.includes(answer.code)) this.#reportError(answer);
  }

  #reportError(answer: Failed): void {
    this.#options.seen.unexpectedErrors.push(JSON.stringify(answer));
  }
}

const TIMED = { deadlineMs: DEADLINE_MS };

/** Status of calls that time out or lose their leader. */
const EXPECTED_CODES: readonly Code[] = [Code.CANCELLED, Code.DEADLINE_EXCEEDED, Code.UNAVAILABLE];

function found(tag: string): ServiceOutput {
  return { type: "found", tag, registrationId: "" };
}

function registration(id: string, tag: string): RegisterRequest {
  return {
    identity: { service_id: id, service_type: "SERVICE_TYPE_SINK", name: "probe", version: tag },
    endpoint: { host: "10.1.2.3", port: 4_000 },
    metadata: { labels: { key: id } },
    heartbeat_interval: LONG_INTERVAL,
  };
}
