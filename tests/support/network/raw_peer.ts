// Connections to and from Raft ports over which a test can send any bytes.

import {
  type ClusterId,
  concatBytes,
  type Incarnation,
  type NodeId,
  nodeId,
} from "../../../lib/base/mod.ts";
import { loadFrameCodec } from "../../../lib/cluster/transport/frames/frame_codec.ts";
import {
  fillHeader,
  FrameReader,
  HEADER_BYTES,
} from "../../../lib/cluster/transport/frames/frame_reader.ts";
import {
  type Frame,
  type HelloFrame,
  PROTOCOL_VERSION,
} from "../../../lib/cluster/transport/frames/frame.ts";
import { CLUSTER, Inbox, type TransportNode } from "./transports.ts";

const codec = loadFrameCodec();

export function encode(frame: Frame): Uint8Array {
  return codec.encode(frame);
}

/** Returns a frame with this body. */
export function frameOf(body: Uint8Array): Uint8Array {
  return fillHeader(concatBytes([new Uint8Array(HEADER_BYTES), body]));
}

/** Returns the first frame of a connection from member `from` to `to`. */
export function helloTo(
  to: TransportNode,
  from: { readonly id: NodeId; readonly incarnation: Incarnation },
  change: { readonly clusterId?: string; readonly version?: number } = {},
): HelloFrame {
  const own = {
    clusterId: (change.clusterId ?? CLUSTER) as ClusterId,
    nodeId: nodeId(from.id),
    incarnation: from.incarnation,
  };
  const peer = { nodeId: to.id, incarnation: to.incarnation };
  const version = change.version ?? PROTOCOL_VERSION;
  return { type: "hello", version, purpose: { type: "member", own, address: "127.0.0.1:1", peer } };
}

export class RawPeer {
  readonly frames = new Inbox<Frame>();
  readonly #connection: Deno.TcpConn;
  readonly #reader: FrameReader;
  #reading: Promise<void> | undefined;

  constructor(connection: Deno.TcpConn) {
    this.#connection = connection;
    connection.setNoDelay();
    this.#reader = new FrameReader(2 ** 24, (body) => {
      this.frames.push(codec.decode(body));
      return true;
    });
  }

  static async dial(address: string): Promise<RawPeer> {
    const [hostname, port] = address.split(":");
    return new RawPeer(await Deno.connect({ hostname: hostname!, port: Number(port) }));
  }

  /** Writes `bytes`. Stops without an error if the node closes the connection. */
  async write(bytes: Uint8Array): Promise<void> {
    for (let at = 0; at < bytes.length;) {
      at += await this.#connection.write(bytes.subarray(at)).catch(() => bytes.length);
    }
  }

  async send(frame: Frame): Promise<void> {
    await this.write(encode(frame));
  }

  async closeWrite(): Promise<void> {
    await this.#connection.closeWrite();
  }

  /** Reads the next frame. */
  async read(): Promise<Frame> {
    while (this.frames.items.length === 0 && await this.#readSome());
    return await this.frames.next();
  }

  /** Reads all frames until the node closes the connection. */
  closed(): Promise<void> {
    this.#reading ??= this.#readAll();
    return this.#reading;
  }

  close(): void {
    try {
      this.#connection.close();
    } catch {
      // Already closed.
    }
  }

  async #readAll(): Promise<void> {
    while (await this.#readSome());
    this.close();
  }

  async #readSome(): Promise<boolean> {
    const buffer = new Uint8Array(65_536);
    // A reset counts as the end of the connection.
    const count = await this.#connection.read(buffer).catch(() => null);
    if (count !== null) this.#reader.push(buffer.subarray(0, count));
    return count !== null;
  }
}

/** A listener that plays another member of the cluster. */
export class RawListener {
  readonly #listener: Deno.TcpListener;
  readonly peers = new Inbox<RawPeer>();
  connectionCount = 0;
  readonly #accepting: Promise<void>;

  constructor() {
    this.#listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
    this.#accepting = this.#accept();
  }

  get address(): string {
    return `127.0.0.1:${this.#listener.addr.port}`;
  }

  async close(): Promise<void> {
    this.#listener.close();
    await this.#accepting;
    for (const peer of this.peers.items) peer.close();
  }

  async #accept(): Promise<void> {
    for await (const connection of this.#listener) {
      this.connectionCount++;
      this.peers.push(new RawPeer(connection));
    }
  }
}
