import type { Consumer } from "@platformatic/kafka";
import { pollUntil, sleep } from "../../base/wait.ts";
import type { Progress, SourceContext } from "../../steps/step.ts";
import { callBrokers } from "./client.ts";
import { GroupInUseError, hasErrorId, unavailable } from "./errors.ts";
import type { Connection } from "./options.ts";

export type ReporterOptions = {
  readonly connection: Connection;
  readonly partition: number;
  /** Of the partition within the source. */
  readonly number: number;
  /** That of `consumer`, if offsets are to be committed to it. */
  readonly group: string | undefined;
  readonly consumer: Consumer;
  readonly context: SourceContext;
  readonly progress: Progress | undefined;
};

const INTERVAL_MS = 2_000;
/** Brokers delete the offsets of a group that has no members and commits nothing. */
const REFRESH_MS = 60_000;

/** Reports the committed offset of a partition: as lag, and to a consumer group. */
export class LagReporter {
  /** The offset to be fetched next. */
  #next: bigint;
  /** Behind the last message that was pushed. */
  #pushed = 0n;
  /** As of the last fetch, if there was one since the last report. */
  #end: bigint | undefined;
  #reported: { readonly offset: bigint; readonly atMs: number } | undefined;

  constructor(private readonly options: ReporterOptions, private readonly start: bigint) {
    this.#next = start;
  }

  /** Call before the messages are pushed. */
  onFetched(next: bigint, pushed: bigint | undefined, end: bigint | undefined): void {
    [this.#next, this.#pushed, this.#end] = [next, pushed ?? this.#pushed, end];
  }

  /** Also while the reader waits for the pipeline, until `signal` is aborted. */
  async run(findEnd: () => Promise<bigint>, signal: AbortSignal): Promise<void> {
    const { connection: { topic }, partition, number, context: { status, timers } } = this.options;
    while (!signal.aborted) {
      await sleep(timers, INTERVAL_MS, signal).catch(() => {});
      if (signal.aborted) break;
      const end = this.#end ?? await findEnd().catch(() => undefined);
      this.#end = undefined;
      const records = Math.max(0, Number((end ?? 0n) - this.#finished));
      status.setLag(
        number,
        end === undefined ? undefined : { name: `${topic}/${partition}`, records },
      );
      await this.#commit(signal);
    }
    status.setLag(number, undefined);
    status.report({ kind: "warning", key: `group ${number}`, text: undefined });
  }

  /** For a source that ends: reports the last message when it is finished. */
  async finish(signal: AbortSignal): Promise<void> {
    const { group, progress, context } = this.options;
    if (group === undefined || progress === undefined) return;
    await pollUntil(context.timers, () => this.#finished >= this.#next, { signal });
    await this.#commit(signal);
  }

  /** Markers of transactions and aborted messages are no lag. */
  get #finished(): bigint {
    const committed = this.options.progress?.committed().offset ?? 0n;
    if (committed >= this.#pushed) return committed > this.#next ? committed : this.#next;
    return committed > this.start ? committed : this.start;
  }

  /** A failure does not stop the source, whose progress does not depend on the group. */
  async #commit(signal: AbortSignal): Promise<void> {
    const { connection, partition, number, group, consumer, context } = this.options;
    const [offset, atMs] = [this.#finished, context.clock.monotonic()];
    const isKnown = offset === this.#reported?.offset && atMs - this.#reported.atMs < REFRESH_MS;
    if (group === undefined || isKnown) return;
    // How a client commits that is not a member.
    [consumer.generationId, consumer.memberId] = [-1, ""];
    const offsets = [{ topic: connection.topic, partition, offset, leaderEpoch: -1 }];
    const quiet = { ...context, status: { report() {} } };
    try {
      await callBrokers(connection, quiet, signal, () => consumer.commit({ offsets }));
      this.#reported = { offset, atMs };
      context.status.report({ kind: "warning", key: `group ${number}`, text: undefined });
    } catch (error) {
      // The first commit in a cluster creates the topic of all offsets.
      if (signal.aborted || hasErrorId(error, "COORDINATOR_NOT_AVAILABLE")) return;
      const reason = error instanceof GroupInUseError
        ? "it has members; set group to a name that no consumer uses"
        : unavailable(error, connection).message;
      context.status.report({
        kind: "warning",
        code: "check_unavailable",
        key: `group ${number}`,
        text: `cannot report offsets to group ${group}: ${reason}`,
      });
    }
  }
}
