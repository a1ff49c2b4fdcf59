/** What the error of a request that writes to several partitions says about each. */
import { TimeLimitError } from "../../steps/time_limit.ts";
import type { ErrorCause } from "../../steps/write_records.ts";
import { type BrokerError, errorsIn, isBrokerError, rootErrors, withoutStop } from "./errors.ts";

type PartitionResponse = { readonly index: number; readonly errorCode: number };
type Details = {
  /** Of the brokers that report no error. */
  readonly produced?: { readonly offsets?: readonly { readonly partition: number }[] };
  readonly response?: {
    readonly responses?: readonly { readonly partitionResponses: readonly PartitionResponse[] }[];
  };
};

const RECORD_ERRORS: ReadonlySet<string> = new Set([
  "MESSAGE_TOO_LARGE",
  "RECORD_LIST_TOO_LARGE",
  "INVALID_RECORD",
  "INVALID_TIMESTAMP",
]);

/** The leader has appended the messages, but cannot confirm their copies. */
const AFTER_APPEND: ReadonlySet<string> = new Set([
  "REQUEST_TIMED_OUT",
  "NOT_ENOUGH_REPLICAS_AFTER_APPEND",
]);
const LOST_CONNECTION = /^Connection closed|ECONNRESET|EPIPE/;

/** Whether a partition may have stored messages without confirming them. */
export function isUnanswered(error: unknown): boolean {
  return error instanceof TimeLimitError ||
    rootErrors(error).some((it) =>
      isBrokerError(it) ? AFTER_APPEND.has(it.apiId) : LOST_CONNECTION.test(it.message)
    );
}

/** The partitions that have stored their messages. */
export function writtenPartitions(error: unknown): Set<number> {
  return new Set(
    (errorsIn(error) as Details[]).flatMap(({ produced, response }) => [
      ...(produced?.offsets ?? []).map(({ partition }) => partition),
      ...(response?.responses ?? []).flatMap(({ partitionResponses }) => partitionResponses)
        .filter(({ errorCode }) => errorCode === 0).map(({ index }) => index),
    ]),
  );
}

/** Why the brokers refuse the messages; undefined if one of them does not serve. */
export function refusalOf(error: unknown): { message: string; cause: ErrorCause } | undefined {
  const errors = rootErrors(error);
  if (!errors.every(isBrokerError) || errors.some(isOutage)) return undefined;
  // The errors of single messages come first, with the best text but no code of their own.
  const [first, last] = [errors.at(0), errors.at(-1)];
  if (first === undefined || last === undefined) return undefined;
  const reason = withoutStop(first.serverErrorMessage ?? first.message);
  return {
    message: `Kafka refuses the message: ${reason} (${last.apiId})`,
    cause: RECORD_ERRORS.has(last.apiId) ? "record" : "unknown",
  };
}

function isOutage({ apiId, canRetry }: BrokerError): boolean {
  // Older brokers answer so to a message without a key in a compacted topic.
  if (apiId === "CORRUPT_MESSAGE") return false;
  return canRetry || apiId.endsWith("AUTHORIZATION_FAILED");
}
