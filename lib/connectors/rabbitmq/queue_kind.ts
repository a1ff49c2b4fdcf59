/** Refuses the kinds of queues that would lose messages. */
import { messageOf } from "../../base/mod.ts";
import { PermanentError } from "../../steps/step.ts";
import type { Client } from "./client.ts";

/**
 * AMQP describes a queue only in the refusal of a declaration that differs from it. The queue must exist. Without the
 * permission `configure`, nothing is learned.
 */
export async function checkQueueKind(client: Client, queue: string): Promise<void> {
  let refusal = await declare(client, queue, true);
  if (/inequivalent arg 'durable'/.test(refusal)) refusal = await declare(client, queue, false);
  if (/inequivalent arg 'auto_delete'/.test(refusal)) {
    throw new PermanentError(
      `the queue ${queue} has auto-delete, so any stop of the source would delete it with its ` +
        "messages; use a queue without it",
    );
  }
  if (/'x-queue-type'.* current is .*'stream'/.test(refusal)) throw toStreamError(queue);
}

export function toStreamError(queue: string): PermanentError {
  return new PermanentError(
    `the queue ${queue} is a stream, which does not remember acks; use a classic or quorum queue`,
  );
}

/** Returns the refusal, or "". A refusal closes the channel. */
async function declare({ model }: Client, queue: string, durable: boolean): Promise<string> {
  const channel = (await model.createChannel()).on("error", () => {});
  return await channel.assertQueue(queue, { durable })
    .then(() => channel.close().then(() => ""), messageOf);
}
