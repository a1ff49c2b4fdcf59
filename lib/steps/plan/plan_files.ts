/** The plan of a sink whose targets are files or objects. */
import type { Message } from "../../base/mod.ts";
import { PermanentError } from "../step.ts";
import { WriteError } from "../write_records.ts";
import type { DeclaredTables, InputTable, SinkRules, TargetFacts } from "./facts.ts";
import type { LoadPlan } from "./plan.ts";
import { planLoad } from "./plan_load.ts";

/** `check` throws PermanentError or WriteError for a target that the sink refuses. `findSize` returns the bytes that one has. */
export async function planFiles(
  input: DeclaredTables,
  targets: ReadonlyMap<string, InputTable | undefined>,
  rules: SinkRules,
  check?: (name: string, table: InputTable | undefined) => Promise<unknown> | undefined,
  findSize?: (name: string) => Promise<number | undefined>,
): Promise<LoadPlan> {
  const facts: TargetFacts[] = [];
  for (const [name, table] of targets) {
    const refusal = await refusalOf(() => check?.(name, table)).catch((error: unknown) => {
      if (error instanceof WriteError) return error.data;
      throw error;
    });
    const size = input.asksForData && refusal === undefined ? await findSize?.(name) : undefined;
    const hasData = size === undefined ? undefined : size > 0;
    facts.push({ input: table, name, tables: [], hasData, refusal });
  }
  return planLoad(input, facts, rules);
}

/** Returns the message of the PermanentError that `check` throws, if it does. */
export async function refusalOf(check: () => unknown): Promise<Message | undefined> {
  try {
    await check();
    return undefined;
  } catch (error) {
    if (error instanceof PermanentError) return error.data;
    throw error;
  }
}
