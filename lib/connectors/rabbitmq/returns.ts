/** Finds the publish that the server has returned. A return has no number. */
import type { Message } from "amqplib";
import type { Publish } from "./message.ts";

/** The delayed-message exchange routes a message with a longer delay at once. */
const MAX_DELAY_MS = 2 ** 32 - 1;

/**
 * The server can add headers, and overwrite ours. So of the publishes with this routing key and body, the result is the
 * first whose headers differ least.
 */
export function findReturned(
  open: Iterable<Publish>,
  { fields, content, properties }: Message,
): Publish | undefined {
  let best: Publish | undefined;
  let bestCount = Infinity;
  for (const publish of open) {
    if (publish.routingKey !== fields.routingKey || !publish.content.equals(content)) continue;
    const count = countDifferences(publish.options.headers ?? {}, properties.headers ?? {});
    if (count === 0) return publish;
    if (count >= bestCount) continue;
    best = publish;
    bestCount = count;
  }
  return best;
}

function countDifferences(sent: Record<string, unknown>, got: Record<string, unknown>): number {
  const names = new Set([...Object.keys(sent), ...Object.keys(got)]);
  return names.values().reduce((count, name) => count + Number(sent[name] !== got[name]), 0);
}

/** An exchange of the type `x-delayed-message` stores such a message, and also returns it. */
export function hasDelay({ options }: Publish): boolean {
  const text = String(options.headers?.["x-delay"]);
  return /^\+?\d+$/.test(text) && Number(text) > 0 && Number(text) <= MAX_DELAY_MS;
}
