import { ConveyorError, type Incarnation, type NodeId } from "../../../../lib/base/mod.ts";
import type { Cluster, LocalNode } from "../../../../lib/cluster/transport/admission.ts";
import { PROTOCOL_VERSION, type Refusal } from "../../../../lib/cluster/transport/frames/frame.ts";
import {
  answerIntroduction,
  type IntroductionHandler,
  type IntroductionReply,
  refusalError,
} from "../../../../lib/cluster/transport/introduction.ts";
import type {
  ClusterTransport,
  Introduction,
  RaftPort,
  TransportHandler,
} from "../../../../lib/cluster/transport/transport.ts";
import type { LinkSimulator } from "./link_simulator.ts";
import { MemoryTransport, type TransportPort } from "./memory_transport.ts";

export type MemoryPortOptions = {
  readonly address: string;
  readonly nodeId: NodeId;
  readonly incarnation: Incarnation;
  /** Runs inbound work. A simulator can delay it, or drop it after a crash. */
  readonly runInbound?: (work: () => void) => void;
  readonly onRefused?: (by: NodeId, refusal: Refusal) => void;
  readonly onFailure: (error: unknown) => void;
};

type PortNetwork = {
  readonly links: LinkSimulator;
  readonly findPort: (address: string) => MemoryPort | undefined;
  readonly onClosed: () => void;
};

/** In-memory implementation of `RaftPort`. */
export class MemoryPort implements RaftPort, TransportPort {
  readonly address: string;
  readonly localNode: LocalNode;
  readonly #network: PortNetwork;
  readonly #options: MemoryPortOptions;
  #introductionHandler: IntroductionHandler | undefined;
  #transport: MemoryTransport | undefined;
  #state: "open" | "closed" | "crashed" = "open";

  constructor(options: MemoryPortOptions, network: PortNetwork) {
    const { address, nodeId, incarnation } = options;
    this.address = address;
    this.localNode = { nodeId, incarnation };
    this.#options = options;
    this.#network = network;
  }

  get nodeId(): NodeId {
    return this.localNode.nodeId;
  }

  get isOpen(): boolean {
    return this.#state === "open";
  }

  get hasCrashed(): boolean {
    return this.#state === "crashed";
  }

  get transport(): MemoryTransport | undefined {
    return this.#transport;
  }

  sendIntroduction(
    address: string,
    own: Introduction,
    signal?: AbortSignal,
  ): Promise<Introduction> {
    const { links, findPort } = this.#network;
    const { promise, resolve, reject } = Promise.withResolvers<Introduction>();
    const cancel = () => reject(new ConveyorError("cancelled", "introduction cancelled"));
    if (signal?.aborted) cancel();
    signal?.addEventListener("abort", cancel);
    const settle = (outcome: Introduction | ConveyorError) =>
      this.runInbound(() => {
        signal?.removeEventListener("abort", cancel);
        if (outcome instanceof ConveyorError) reject(outcome);
        else resolve(outcome);
      });
    const fail = (reason: string) =>
      settle(new ConveyorError("unavailable", `cannot reach ${address}: ${reason}`));
    const onLost = () => links.afterLossDetected(() => fail("no response"));

    const other = findPort(address);
    if (other === undefined) {
      links.afterRoundTrip(() => fail("connection refused"));
      return promise;
    }
    const purpose = { type: "introduction", introduction: own } as const;
    const hello = links.encode({ type: "hello", version: PROTOCOL_VERSION, purpose });
    links.send(this, other, () => {
      other.runInbound(() => {
        const reply = other.#answerHello(hello);
        const outcome = reply.type === "accepted"
          ? reply.introduction
          : refusalError(address, reply.refusal);
        links.send(other, this, () => settle(outcome), onLost);
      });
    }, onLost);
    return promise;
  }

  onIntroduction(handler: IntroductionHandler): void {
    this.#introductionHandler = handler;
  }

  #answerHello(hello: Uint8Array): IntroductionReply {
    const { nodeId, onFailure } = this.#options;
    const frame = this.#network.links.decode(hello);
    if (frame.type !== "hello" || frame.purpose?.type !== "introduction") {
      throw new TypeError("expected a hello with an introduction");
    }
    const { introduction } = frame.purpose;
    return answerIntroduction(nodeId, this.#introductionHandler, introduction, onFailure);
  }

  join(cluster: Cluster, handler: TransportHandler): ClusterTransport {
    if (this.#transport !== undefined || !this.isOpen) {
      throw new ConveyorError(
        "failed_precondition",
        "this node has already joined a cluster, or is stopping",
      );
    }
    const { links, findPort } = this.#network;
    this.#transport = new MemoryTransport(this, cluster, handler, {
      links,
      findPort,
      onClosed: () => this.#transport = undefined,
    });
    return this.#transport;
  }

  runInbound(work: () => void): void {
    if (this.hasCrashed) return;
    if (this.#options.runInbound === undefined) work();
    else this.#options.runInbound(work);
  }

  onFailure(error: unknown): void {
    this.#options.onFailure(error);
  }

  onRefused(by: NodeId, refusal: Refusal): void {
    this.runInbound(() => this.#options.onRefused?.(by, refusal));
  }

  async close(): Promise<void> {
    if (!this.isOpen) return;
    this.#state = "closed";
    this.#network.onClosed();
    await this.#transport?.close();
  }

  crash(): void {
    this.#state = "crashed";
    this.#network.onClosed();
    this.#transport?.crash();
  }
}
