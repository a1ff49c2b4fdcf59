import { AckPolicy, DeliverPolicy, type StreamInfo } from "@nats-io/jetstream";
import { nanos } from "@nats-io/transport-node";
import type { Timers } from "../../base/mod.ts";
import { type Client, CODES, hasCode } from "./client.ts";
import type { SourceOptions } from "./options.ts";
import { pull, type Pulled } from "./pull.ts";
import { type PullLimits, toPullRequest } from "./pull_request.ts";

/** The server deletes the consumer of a node that has crashed after this time. */
const INACTIVE_MS = 30_000;
/** Larger pulls keep the objects of the client alive for longer, which costs memory. */
const PULL_COUNT = 1_000;

/** A temporary consumer, which gives the messages of a stream in order and without a gap. */
export class Puller {
  /** Why a message may have been missed. The caller then needs a new consumer. */
  failure: string | undefined;
  #deliveredCount = 0;

  private constructor(
    readonly client: Client,
    private readonly stream: string,
    private readonly name: string,
    private readonly limits: PullLimits,
    /** The messages that follow the last pull. */
    public pendingCount: number,
  ) {}

  get isBroken(): boolean {
    return this.failure !== undefined;
  }

  /** `start` is a sequence number, or a time. */
  static async open(
    client: Client,
    { stream, subject }: Pick<SourceOptions, "stream" | "subject">,
    start: number | string,
    { config: { consumer_limits: limits } }: StreamInfo,
  ): Promise<Puller> {
    const { name, config, num_pending } = await client.manager.consumers.add(stream, {
      ...typeof start === "number"
        ? { deliver_policy: DeliverPolicy.StartSequence, opt_start_seq: start }
        : { deliver_policy: DeliverPolicy.StartTime, opt_start_time: start },
      ...subject !== undefined && { filter_subject: subject },
      ack_policy: AckPolicy.None,
      // The server refuses a longer time than the limit of the stream.
      inactive_threshold: Math.min(nanos(INACTIVE_MS), limits?.inactive_threshold || Infinity),
      mem_storage: true,
      num_replicas: 1,
    });
    return new Puller(client, stream, name, config, num_pending);
  }

  /** Returns the next messages. Without any, the stream has no further one, or the consumer is broken. */
  async pull(timers: Timers, maxCount: number = PULL_COUNT): Promise<readonly Pulled[]> {
    const { client, stream, name } = this;
    const request = toPullRequest(Math.min(this.pendingCount, maxCount), this.limits);
    const { pulled, end } = await pull(client, { stream, name }, request, timers);
    const gap = pulled.findIndex((it, i) => it.consumerSequence !== this.#deliveredCount + i + 1);
    const taken = gap < 0 ? pulled : pulled.slice(0, gap);
    this.#deliveredCount += taken.length;
    this.pendingCount = end.kind === "drained"
      ? 0
      : taken.at(-1)?.pendingCount ?? this.pendingCount;
    if (gap >= 0) this.failure = "its consumer skips messages";
    else if (end.kind === "failed") this.failure = end.reason;
    return pulled.length === 0 && end.kind === "full" ? await this.pull(timers, 1) : taken;
  }

  /** Returns undefined if the server has deleted the consumer. */
  async countPending(): Promise<number | undefined> {
    try {
      return (await this.client.manager.consumers.info(this.stream, this.name)).num_pending;
    } catch (error) {
      if (hasCode(error, CODES.noConsumer)) return undefined;
      throw error;
    }
  }

  /** Does not wait, since the server also deletes an unused consumer by itself. */
  close(): void {
    this.client.manager.consumers.delete(this.stream, this.name).catch(() => {});
  }
}
