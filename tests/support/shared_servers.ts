// One server of each kind for the tests that neither stop nor configure it. The runner starts them for
// whole suites of `task test:full`; otherwise each test starts its own.

import postgres from "postgres";
import { TestKafka } from "./kafka/start.ts";
import { createTopics as createOn } from "./kafka/topics.ts";
import { isMet } from "./needs/mod.ts";
import { TestPostgres } from "./postgres/start.ts";

const POSTGRES_VARIABLE = "SHARED_POSTGRES";
const KAFKA_VARIABLE = "SHARED_KAFKA";

export type TestDatabase = AsyncDisposable & { readonly url: string };
export type TestTopic = AsyncDisposable & { readonly broker: string; readonly name: string };
export type TestTopics = AsyncDisposable & { readonly broker: string; readonly names: string[] };

/** Returns the environment variables that name the servers. */
export async function startSharedServers(
  stack: AsyncDisposableStack,
): Promise<Record<string, string>> {
  const env: Record<string, string> = {};
  if (await isMet("postgres")) env[POSTGRES_VARIABLE] = await startPostgres(stack);
  if (await isMet("kafka")) env[KAFKA_VARIABLE] = await startKafka(stack);
  return env;
}

/** An empty database of PostgreSQL. Roles belong to the whole server, so give them a `uniqueName`. */
export async function createDatabase(): Promise<TestDatabase> {
  const stack = new AsyncDisposableStack();
  const url = Deno.env.get(POSTGRES_VARIABLE) ?? await startPostgres(stack);
  const name = uniqueName();
  const sql = postgres(url);
  await sql.unsafe(`create database ${name}`).finally(() => sql.end());
  return { url: url.replace(/postgres$/, name), [Symbol.asyncDispose]: () => stack.disposeAsync() };
}

/** An empty topic of Kafka. */
export async function createTopic(partitions = 1): Promise<TestTopic> {
  const { names: [name = ""], ...rest } = await createTopics(1, partitions);
  return { ...rest, name };
}

/** On one broker. */
export async function createTopics(count: number, partitions = 1): Promise<TestTopics> {
  // The runner and the tests of PostgreSQL do not load the client.
  const { Admin } = await import("@platformatic/kafka");
  const stack = new AsyncDisposableStack();
  const broker = Deno.env.get(KAFKA_VARIABLE) ?? await startKafka(stack);
  const names = Array.from({ length: count }, uniqueName);
  const admin = new Admin({ clientId: "test", bootstrapBrokers: [broker] });
  await createOn(admin, { topics: names, partitions, replicas: 1 }).finally(() => admin.close());
  return { broker, names, [Symbol.asyncDispose]: () => stack.disposeAsync() };
}

export function uniqueName(): string {
  return `test_${crypto.randomUUID().slice(0, 8)}`;
}

async function startPostgres(stack: AsyncDisposableStack): Promise<string> {
  return stack.use(await TestPostgres.start("server")).url;
}

async function startKafka(stack: AsyncDisposableStack): Promise<string> {
  return stack.use(await TestKafka.start()).address;
}
