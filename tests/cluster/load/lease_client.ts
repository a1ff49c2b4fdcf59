import type { ClientDuplexStream } from "@grpc/grpc-js";
import { toLeaseTtl } from "../../../lib/base/mod.ts";
import type { HeartbeatRequest } from "../../../proto/gen/conveyor_etl/registry/HeartbeatRequest.ts";
import type { HeartbeatResponse__Output } from "../../../proto/gen/conveyor_etl/registry/HeartbeatResponse.ts";
import { type ClusterNode, PROTOS } from "../../support/cluster.ts";
import { NodeClient } from "../../support/node_client.ts";
import { registerRequest } from "../../support/requests.ts";
import { sleep, until, withTimeout } from "../../support/until.ts";

const { Register, Heartbeat } = PROTOS.registry;

/** The shortest allowed interval. */
const INTERVAL_MS = 1_000;
const TTL_MS = toLeaseTtl(INTERVAL_MS);

const HEARTBEAT_EVERY_MS = 250;
/** After this time without a response the client uses the next node. */
const RESPONSE_TIMEOUT_MS = 700;

type Stream = ClientDuplexStream<HeartbeatRequest, HeartbeatResponse__Output>;

/** A service that renews its lease through any node. */
export class LeaseClient {
  /** Acknowledged heartbeats. */
  readonly heartbeats: { readonly sentAt: number; readonly acknowledgedAt: number }[] = [];
  readonly refusals: string[] = [];
  readonly #clients: readonly NodeClient[];
  readonly #running: Promise<void>;
  readonly #registeredAt: number;
  #isStopped = false;

  private constructor(
    readonly id: string,
    readonly registrationId: string,
    nodes: readonly ClusterNode[],
  ) {
    this.#registeredAt = performance.now();
    this.#clients = nodes.map(({ addresses }) =>
      new NodeClient(addresses.grpc, addresses.tls?.client)
    );
    this.#running = this.#run();
  }

  static async register(id: string, nodes: readonly ClusterNode[]): Promise<LeaseClient> {
    const [first] = nodes;
    if (first === undefined) throw new Error("a lease client needs at least one node");
    // The leader can change at any time. Each attempt uses a new id, since the previous one can still
    // be applied.
    let attempts = 0;
    return await until(`${id} is registered`, async () => {
      const own = `${id}-${++attempts}`;
      const request = { ...registerRequest(own), heartbeat_interval: { seconds: 1, nanos: 0 } };
      const answer = await first.client.tryCall(Register, request);
      if (answer.type !== "done") return undefined;
      return new LeaseClient(own, answer.value.registration_id, nodes);
    });
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await withTimeout("a lease client stops", this.#running);
    for (const client of this.#clients) client.close();
  }

  /**
   * Whether all heartbeats were acknowledged within the TTL, so that the lease must not have expired.
   * On a very slow machine this is false.
   */
  get wasAlwaysRenewed(): boolean {
    let since = this.#registeredAt;
    for (const { sentAt, acknowledgedAt } of this.heartbeats) {
      if (acknowledgedAt >= since + TTL_MS) return false;
      since = sentAt;
    }
    return performance.now() < since + TTL_MS;
  }

  async #run(): Promise<void> {
    for (let turn = 0; !this.#isStopped; turn++) {
      const client = this.#clients[turn % this.#clients.length];
      if (client === undefined) return;
      await this.#sendHeartbeats(client);
      await sleep(20);
    }
  }

  /** Returns when the stream ends or a response takes too long. */
  async #sendHeartbeats({ channel }: NodeClient): Promise<void> {
    const { path, requestSerialize, responseDeserialize } = Heartbeat;
    const stream: Stream = channel.makeBidiStreamRequest(
      path,
      requestSerialize,
      responseDeserialize,
    );
    const ended = new Promise<"ended">((resolve) => stream.on("status", () => resolve("ended")));
    stream.on("error", () => {});
    const heartbeat = { service_id: this.id, registration_id: this.registrationId };
    for (;;) {
      const sentAt = performance.now();
      const answered = new Promise<HeartbeatResponse__Output>((resolve) =>
        stream.once("data", resolve)
      );
      stream.write(heartbeat);
      const outcome = await Promise.race([answered, ended, sleep(RESPONSE_TIMEOUT_MS)]);
      if (outcome === undefined || outcome === "ended" || this.#isStopped) break;
      if (outcome.acknowledged) this.heartbeats.push({ sentAt, acknowledgedAt: performance.now() });
      else this.refusals.push(`${this.id} at ${sentAt}`);
      await sleep(HEARTBEAT_EVERY_MS);
    }
    stream.cancel();
    await withTimeout("a heartbeat stream ends", ended);
  }
}
