import type { ConnectionOptions } from "node:tls";
import type * as Kafka from "@platformatic/kafka";
import { STEP_LIMITS } from "../../base/mod.ts";
import { toConnectionOptions } from "../../base/credentials/mod.ts";
import { PermanentError } from "../../steps/step.ts";
import { type WaitContext, withTimeLimit } from "../../steps/time_limit.ts";
import { requiredTls } from "../../steps/tls_option.ts";
import type { Connection } from "./options.ts";
import { PlainTextGuard } from "./plain_text_guard.ts";
import type { Login } from "../../steps/login_options.ts";

type Client = Pick<Kafka.Producer, "metadata" | "connections"> & {
  close(force: boolean): Promise<void>;
};

let library: Promise<typeof Kafka> | undefined;

/** Loaded when it is needed: a node without such a step saves the memory. */
export function loadKafka(): Promise<typeof Kafka> {
  return library ??= import("./patch_library.ts").then(({ importLibrary }) => importLibrary());
}

/** Options that all clients have. */
export function clientOptions(options: Omit<Connection, "topic">): ClientOptions {
  const { brokers, mechanism, username, password = "" } = options;
  const tls = requiredTls(options.tls);
  return {
    clientId: "conveyor-etl-router",
    bootstrapBrokers: brokers,
    connectTimeout: STEP_LIMITS.connectTimeoutMs,
    // Behind the limit of `callBrokers`, whose message is better.
    requestTimeout: 2 * STEP_LIMITS.callTimeoutMs,
    autocreateTopics: false,
    ...(tls && { tls: toConnectionOptions(tls) }),
    ...(options.tls === undefined &&
      { context: new PlainTextGuard(username === undefined ? undefined : mechanism) }),
    ...(username !== undefined && { sasl: { mechanism, username, password } }),
  };
}

type ClientOptions = {
  readonly clientId: string;
  readonly bootstrapBrokers: string[];
  readonly connectTimeout: number;
  readonly requestTimeout: number;
  readonly autocreateTopics: boolean;
  readonly tls?: ConnectionOptions;
  readonly context?: PlainTextGuard;
  readonly sasl?: Login & Pick<Connection, "mechanism">;
};

/** Runs a call with the time limit. */
export function callBrokers<T>(
  { brokers }: Pick<Connection, "brokers">,
  context: WaitContext,
  signal: AbortSignal,
  call: () => Promise<T>,
): Promise<T> {
  return withTimeLimit(context, { waitsFor: `Kafka at ${brokers.join(", ")}`, signal }, call);
}

/** From the client's cache unless `forceUpdate` is set. */
export async function findTopic(
  client: Client,
  topic: string,
  forceUpdate: boolean,
): Promise<Kafka.ClusterTopicMetadata> {
  const { topics } = await client.metadata({ topics: [topic], forceUpdate });
  const metadata = topics.get(topic);
  if (metadata !== undefined) return metadata;
  throw new PermanentError(`Kafka: ${topic} is an internal topic; use another one`);
}

/** Does not wait for a broker that has stopped reading. */
export async function closeClient(client: Client): Promise<void> {
  const connections = [...client.connections];
  const closed = client.close(true).catch(() => {});
  for (const [, connection] of connections) connection.socket?.destroy();
  await closed;
}
