import type { StepContext } from "../../steps/step.ts";
import { callBrokers, clientOptions, closeClient, loadKafka } from "./client.ts";
import { unavailable } from "./errors.ts";
import type { Connection } from "./options.ts";
import { checkRegistryTls } from "./registry/client.ts";
import type { ReadingOptions } from "./registry/options.ts";

type Options = Omit<Connection, "topic"> & { readonly registry?: ReadingOptions | undefined };

/** Connects to every broker of the cluster, since a partition can move to each. Throws what a running step would throw. */
export async function inspectConnections(
  options: Options,
  context: StepContext,
  signal: AbortSignal,
): Promise<void> {
  if (options.registry !== undefined) checkRegistryTls(options.registry);
  if (options.tls !== undefined) return;
  const { Producer } = await loadKafka();
  const client = new Producer({ ...clientOptions(options), retries: 0 });
  try {
    await callBrokers(options, context, signal, () => client.connectToBrokers());
  } catch (error) {
    throw unavailable(error, { ...options, topic: "" });
  } finally {
    await closeClient(client);
  }
}
