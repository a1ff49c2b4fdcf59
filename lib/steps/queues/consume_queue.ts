import type { ServerLink } from "../servers/server_link.ts";
import { type PartitionRead, PermanentError, type SourceContext } from "../step.ts";
import { Consumer } from "./consumer.ts";
import { JobConsumption } from "./in_job.ts";
import { NodeConsumption } from "./on_node.ts";
import type { Queue } from "./queue.ts";

/** Is the `run` of every source that acknowledges. `open` takes no message yet. */
export async function consumeQueue<Client, Receipt>(
  link: ServerLink<Client>,
  open: (client: Client) => Promise<Queue<Receipt>>,
  read: PartitionRead,
  context: SourceContext<"exactlyOnce">,
): Promise<void> {
  const { job } = context.mode;
  if (job !== undefined && context.hasExactlyOnce?.()) {
    throw new PermanentError(
      "a job does not remember the messages of a queue, so exactlyOnce cannot recognize a repeat; " +
        "apply the pipeline to a node, or use key instead",
    );
  }
  const queue = await link.call(read.signal, open).catch(async (error: unknown) => {
    await link.close();
    throw error;
  });
  const consumer = new Consumer(queue, link, context, read.signal);
  if (job === undefined) await new NodeConsumption(consumer, read, context).run();
  else await new JobConsumption(consumer, read, context).run();
}
