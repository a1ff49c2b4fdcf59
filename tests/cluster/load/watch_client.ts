import { type ClientReadableStream, status as Code } from "@grpc/grpc-js";
import type { ServiceEvent__Output } from "../../../proto/gen/conveyor_etl/registry/ServiceEvent.ts";
import { type ClusterNode, PROTOS } from "../../support/cluster.ts";
import { NodeClient } from "../../support/node_client.ts";
import { StreamReader } from "../../support/grpc_client.ts";
import { sleep, until, withTimeout } from "../../support/until.ts";

const { WatchServices } = PROTOS.registry;

export type Change = {
  readonly revision: number;
  readonly type: string;
  readonly id: string;
  readonly tag: string;
};

type Stream = ClientReadableStream<ServiceEvent__Output>;

/** Index of the first log entry, which creates the cluster. All changes come later. */
const FIRST_REVISION = 1;

/** Changes of consecutive streams without a gap. */
export type Segment = {
  /** The segment has all changes after this revision … */
  readonly from: number;
  /** Tags by service id at the start of the segment; undefined for the first one. */
  readonly initial: ReadonlyMap<string, string> | undefined;
  readonly changes: Change[];
  /** … up to this one. */
  upTo: number;
};

/**
 * Watches all services through any node. A new stream resumes at the last revision, or starts a new
 * segment if no node has the changes since then.
 */
export class WatchClient {
  readonly segments: Segment[] = [
    { from: FIRST_REVISION, initial: undefined, changes: [], upTo: FIRST_REVISION },
  ];
  /** Errors that no fault explains. */
  readonly unexpectedErrors: string[] = [];
  readonly #clients: readonly NodeClient[];
  readonly #switchEveryMs: number;
  readonly #running: Promise<void>;
  /** The initial state until the bookmark at its end. */
  #initial: Map<string, string> | undefined;
  #stream: Stream | undefined;
  #isStopped = false;

  /** `switchEveryMs`: time after which the client changes to the next node without a reason. */
  constructor(
    nodes: readonly ClusterNode[],
    { first = 0, switchEveryMs = Infinity }: { first?: number; switchEveryMs?: number } = {},
  ) {
    const clients = nodes.map(({ addresses }) =>
      new NodeClient(addresses.grpc, addresses.tls?.client)
    );
    this.#clients = [...clients.slice(first), ...clients.slice(0, first)];
    this.#switchEveryMs = switchEveryMs;
    this.#running = this.#run();
  }

  get current(): Segment {
    const segment = this.segments.at(-1);
    if (segment === undefined) throw new Error("no segment");
    return segment;
  }

  async waitForRevision(revision: number): Promise<void> {
    await until(
      `a watch reaches revision ${revision}`,
      () => this.current.upTo >= revision ? true : undefined,
      { state: () => `reached ${this.current.upTo}; ${this.unexpectedErrors.join("; ")}` },
    );
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#stream?.cancel();
    await withTimeout("a watch stops", this.#running);
    for (const client of this.#clients) client.close();
  }

  async #run(): Promise<void> {
    let isNewSegment = false;
    for (let turn = 0; !this.#isStopped; turn++) {
      const client = this.#clients[turn % this.#clients.length];
      if (client === undefined) return;
      // Other nodes can have older changes, so try all of them before starting a new segment.
      const isTooOld = await this.#watch(client, isNewSegment);
      const isLastNode = turn % this.#clients.length === this.#clients.length - 1;
      isNewSegment = isTooOld && (isNewSegment || isLastNode);
      await sleep(50);
    }
  }

  /** Reads one stream to its end. Returns true if the node no longer has the requested changes. */
  async #watch({ channel }: NodeClient, isNewSegment: boolean): Promise<boolean> {
    this.#initial = isNewSegment ? new Map() : undefined;
    const { path, requestSerialize, responseDeserialize } = WatchServices;
    const stream: Stream = channel.makeServerStreamRequest(
      path,
      requestSerialize,
      responseDeserialize,
      { start_revision: isNewSegment ? 0 : this.current.upTo, bookmarks: true },
    );
    this.#stream = stream;
    let hasSwitched = false;
    const switchNode = () => {
      hasSwitched = true;
      stream.cancel();
    };
    const timer = this.#switchEveryMs === Infinity
      ? undefined
      : setTimeout(switchNode, this.#switchEveryMs);
    stream.on("data", (event: ServiceEvent__Output) => this.#onEvent(event));
    const { code, details } = await new StreamReader(stream).ended;
    clearTimeout(timer);
    const isExpected = hasSwitched || this.#isStopped || EXPECTED_CODES.includes(code) ||
      BROKEN_CONNECTION.test(details);
    if (!isExpected) {
      this.unexpectedErrors.push(`${Code[code]}: ${details} (from ${this.current.upTo})`);
    }
    return code === Code.OUT_OF_RANGE;
  }

  #onEvent({ event_type: type, service, revision }: ServiceEvent__Output): void {
    const at = Number(revision);
    const { service_id: id = "", version: tag = "" } = service?.identity ?? {};
    if (this.#initial !== undefined) return this.#onInitialEvent(type, at, id, tag);
    const { current } = this;
    const isBookmark = type === "EVENT_TYPE_BOOKMARK";
    const isInOrder = isBookmark ? at >= current.upTo : at > current.upTo;
    if (!isInOrder) this.unexpectedErrors.push(`${type} at ${at} comes after ${current.upTo}`);
    if (!isBookmark) current.changes.push({ revision: at, type, id, tag });
    current.upTo = Math.max(current.upTo, at);
  }

  #onInitialEvent(type: string, at: number, id: string, tag: string): void {
    if (type !== "EVENT_TYPE_BOOKMARK") {
      this.#initial?.set(id, tag);
      return;
    }
    if (at < this.current.upTo) {
      this.unexpectedErrors.push(`a new segment starts at ${at}, before the end of the last one`);
    }
    this.segments.push({ from: at, initial: this.#initial, changes: [], upTo: at });
    this.#initial = undefined;
  }
}

/** Error of grpc-js for a write to a broken connection. */
const BROKEN_CONNECTION = /triggered by internal client error/;

/** Status of a stream when its node stops or has no leader. */
const EXPECTED_CODES: readonly Code[] = [Code.UNAVAILABLE, Code.CANCELLED, Code.OUT_OF_RANGE];
