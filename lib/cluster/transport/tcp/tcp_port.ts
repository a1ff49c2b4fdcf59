import {
  ConveyorError,
  type Incarnation,
  type NodeId,
  type Rng,
  type Timing,
  TRANSPORT_LIMITS,
  type TransportLimits,
} from "../../../base/mod.ts";
import type { PortShare } from "../../../base/ports/mod.ts";
import type { Cluster } from "../admission.ts";
import type { Refusal } from "../frames/frame.ts";
import { loadFrameCodec } from "../frames/frame_codec.ts";
import { answerIntroduction, type IntroductionHandler } from "../introduction.ts";
import type { TransportMetrics } from "./observer.ts";
import type { ClusterTransport, Introduction, RaftPort, TransportHandler } from "../transport.ts";
import { type PortContext, SocketTracker } from "./context.ts";
import { PendingHandshakes } from "./handshakes.ts";
import { sendIntroduction } from "./send_introduction.ts";
import {
  formatAddress,
  type Listener,
  parseAddress,
  plainSockets,
  type Sockets,
} from "./sockets.ts";
import { TcpTransport } from "./tcp_transport.ts";
import type { BasicLogger } from "../../../base/telemetry/mod.ts";

export type RaftPortOptions = Timing & {
  /** `host:port` to listen on; port 0 selects a free port. */
  readonly listen: string;
  /** `host:port` that other nodes use, if it differs from `listen`. */
  readonly advertise?: string | undefined;
  readonly nodeId: NodeId;
  readonly incarnation: Incarnation;
  /** For the jitter of the reconnect backoff. */
  readonly rng: Rng;
  /** Must limit the rate of repeated messages, because any client can trigger them. */
  /** Clients can trigger any number of log messages, so the logger must limit the rate. */
  readonly log: BasicLogger;
  readonly metrics?: TransportMetrics;
  /** Member `by` refused a connection from this node. Called for every attempt. */
  readonly onRefused?: (by: NodeId, refusal: Refusal) => void;
  /** A handler threw an error that is not a ConveyorError. */
  readonly onFailure: (error: unknown) => void;
  /** Plain TCP by default. */
  readonly sockets?: Sockets;
  readonly portShare?: PortShare;
  readonly limits?: Partial<TransportLimits>;
};

/** Listens on `--raft-addr`. Rejects with ConveyorError if it cannot. */
export async function openRaftPort(options: RaftPortOptions): Promise<RaftPort> {
  const { nodeId, incarnation, clock, timers, rng, log, onFailure } = options;
  const port = new TcpRaftPort({
    localNode: { nodeId, incarnation },
    codec: loadFrameCodec(),
    sockets: options.sockets ?? plainSockets,
    clock,
    timers,
    rng,
    limits: { ...TRANSPORT_LIMITS, ...options.limits },
    log,
    metrics: options.metrics ?? {},
    onRefused: options.onRefused ?? (() => {}),
    onFailure,
  });
  await port.listen(options.listen, options.advertise, options.portShare);
  return port;
}

class TcpRaftPort implements RaftPort {
  readonly #openSockets = new SocketTracker();
  readonly #handshakes: PendingHandshakes;
  readonly #stopping = new AbortController();
  #listener: Listener | undefined;
  #address = "";
  #transport: TcpTransport | undefined;
  #introductionHandler: IntroductionHandler | undefined;

  constructor(private readonly context: PortContext) {
    this.#handshakes = new PendingHandshakes({
      onIntroduction: (other) =>
        answerIntroduction(
          context.localNode.nodeId,
          this.#introductionHandler,
          other,
          context.onFailure,
        ),
      transport: () => this.#transport,
    }, context);
  }

  async listen(address: string, advertise: string | undefined, share?: PortShare): Promise<void> {
    const { host, port } = parseAddress(address);
    this.#listener = await this.context.sockets.listen(
      { host, port },
      (socket) => {
        this.#openSockets.add(socket);
        this.#handshakes.accept(socket);
      },
      (error) => this.context.log.warn("cannot accept a connection", { reason: error.message }),
      share,
    );
    this.#address = advertise ?? formatAddress({ host, port: this.#listener.port });
  }

  get address(): string {
    return this.#address;
  }

  sendIntroduction(
    address: string,
    own: Introduction,
    signal?: AbortSignal,
  ): Promise<Introduction> {
    const stopping = this.#stopping.signal;
    const anySignal = signal === undefined ? stopping : AbortSignal.any([signal, stopping]);
    return sendIntroduction(address, own, anySignal, this.context, this.#openSockets);
  }

  onIntroduction(handler: IntroductionHandler): void {
    this.#introductionHandler = handler;
  }

  join(cluster: Cluster, handler: TransportHandler): ClusterTransport {
    if (this.#transport !== undefined || this.#stopping.signal.aborted) {
      throw new ConveyorError(
        "failed_precondition",
        "this node has already joined a cluster, or is stopping",
      );
    }
    const transport = new TcpTransport(cluster, handler, this.context, this.#address, () => {
      this.#transport = undefined;
    });
    this.#transport = transport;
    return transport;
  }

  async close(): Promise<void> {
    this.#stopping.abort();
    const listenerClosed = this.#listener?.close();
    this.#handshakes.close();
    await this.#transport?.close();
    await this.#openSockets.waitUntilClosed();
    await listenerClosed;
  }
}
