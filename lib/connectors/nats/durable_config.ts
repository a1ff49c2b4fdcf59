/** The configuration of a durable consumer: the one that the source creates, and those that it can use. */
import { AckPolicy, type ConsumerConfig, DeliverPolicy } from "@nats-io/jetstream";
import { millis } from "@nats-io/transport-node";
import type { Millis } from "../../base/mod.ts";
import { NATS_LIMITS } from "./limits.ts";
import type { SourceOptions } from "./options.ts";

export type DurableOptions = SourceOptions & { readonly consumer: string };

export function toConfig({ consumer, subject, since }: DurableOptions): Partial<ConsumerConfig> {
  return {
    durable_name: consumer,
    ack_policy: AckPolicy.Explicit,
    // The source limits that itself, and a job that writes one file holds all its messages.
    max_ack_pending: -1,
    ...subject !== undefined && { filter_subject: subject },
    ...since === undefined || since === "latest"
      ? { deliver_policy: since ? DeliverPolicy.New : DeliverPolicy.All }
      : { deliver_policy: DeliverPolicy.StartTime, opt_start_time: since },
  };
}

export function filtersOf({ filter_subject, filter_subjects }: ConsumerConfig): string[] {
  return filter_subject ? [filter_subject] : filter_subjects ?? [];
}

/** Returns the time without activity after which the server deletes the consumer, if there is one. */
export function inactiveMsOf({ inactive_threshold }: ConsumerConfig): Millis | undefined {
  return inactive_threshold ? millis(inactive_threshold) : undefined;
}

/** Returns why the source cannot use an existing consumer, to follow its name. */
export function findMismatch(
  config: ConsumerConfig,
  subject: string | undefined,
): string | undefined {
  if (config.deliver_subject) return "is a push consumer; use a pull consumer";
  // With `all`, an ack after a crash would also cover the messages that were never accepted.
  if (config.ack_policy !== AckPolicy.Explicit) {
    return `has the ack policy ${config.ack_policy}, which can lose messages; use one with explicit acks`;
  }
  if (config.headers_only) return "delivers only headers; use another consumer";
  if (config.priority_groups?.length) {
    return "has priority groups, which the source does not join; use a consumer without them";
  }
  if ((inactiveMsOf(config) ?? Infinity) < NATS_LIMITS.minInactiveMs) {
    return `has an inactive_threshold below ${NATS_LIMITS.minInactiveMs / 1_000}s, so it could ` +
      "expire with its backlog; raise that, also in the stream's consumer_limits";
  }
  const filter = filtersOf(config).join(", ");
  if (subject === undefined || subject === filter) return undefined;
  return `reads ${
    filter || "all subjects"
  }, not ${subject}; remove subject, or use another consumer`;
}
