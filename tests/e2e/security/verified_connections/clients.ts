// Uses a server in each way in which a step does.

import assert from "node:assert/strict";
import { findStep, openSource, openStep } from "../../../../lib/engine/catalog/mod.ts";
import { call, record, SourceRun, testContext } from "../../../../lib/steps/fixtures_test.ts";
import { DecisionError, resolveOptions } from "../../../../lib/steps/mod.ts";
import type { FullContext, StepKind } from "../../../../lib/steps/step.ts";

export type Client = readonly [StepKind, options: object];

export const PASSWORD = "Tr0ub4dor-and-3";
export const PAYLOAD = "confidential-row";

const NEVER = new AbortController().signal;

export function sinkOf(name: string, options: object): Client {
  return [findStep("sink", name)!, options];
}

/** The sink comes first. All use the table `t`. */
export function sqlClients(name: string, url: string): [Client, ...Client[]] {
  const login = { url, password: { env: "PASSWORD" } };
  const table = { ...login, table: "t" };
  return [
    sinkOf(name, { ...table, key: "id" }),
    [findStep("source", name)!, table],
    [findStep("source", `${name}_changes`)!, { ...login, tables: ["t"] }],
    [findStep("transform", "lookup")!, { [name]: table, column: "id", key: "id", into: "row" }],
  ];
}

export function contextOf(folder: string, env: Record<string, string> = {}): FullContext {
  return testContext({ folder, env: { PASSWORD, ...env } });
}

async function use([kind, options]: Client, context: FullContext): Promise<void> {
  if (kind.role !== "source") {
    const step = openStep(kind, options, context);
    const results = await call(step, [record({ id: 1, note: PAYLOAD })]).finally(() =>
      step.close()
    );
    assert.match(results.join(), /^(done|\{.*\})$/);
    return;
  }
  const run = new SourceRun(openSource(kind, options, context));
  await run.waitFor(1).finally(() => run.stop());
}

async function inspect([kind, options]: Client, context: FullContext): Promise<void> {
  const resolved = await resolveOptions(
    kind,
    options,
    (it) => "file" in it ? Deno.readTextFile(it.file) : Promise.resolve(PASSWORD),
  );
  await kind.inspect!(resolved, context, NEVER);
}

export async function assertWorks(client: Client, context: FullContext): Promise<void> {
  await use(client, context);
  await inspect(client, context);
}

export async function assertRefused(
  client: Client,
  context: FullContext,
  message: RegExp,
): Promise<void> {
  await assert.rejects(use(client, context), message);
  await assert.rejects(inspect(client, context), (error) => {
    assert.ok(error instanceof DecisionError, String(error));
    assert.match(error.message, message);
    return true;
  });
}
