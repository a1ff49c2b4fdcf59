// Pipelines whose records fail as a test needs them to.

import assert from "node:assert/strict";
import type { DeadLetter } from "../../lib/api/http/api/contract.ts";
import { until } from "../support/until.ts";
import type { JobNode } from "./job_node.ts";

/** Fails for a record without `net` or `units`. */
export const PRICED = "steps: [{ set: { price: record.json.net * record.json.units } }]";

/** Returns `count` orders with rising ids. */
export function orders(first: number, count: number, fields: object = {}): object[] {
  return Array.from({ length: count }, (_, i) => ({ id: first + i, ...fields }));
}

/** Reads `NAME.jsonl`, and by default writes `NAME.out`. */
export class FailingPipeline {
  constructor(private readonly node: JobNode, readonly name: string) {}

  get url(): string {
    return `${this.node.url}/dead-letters?pipeline=${this.name}`;
  }

  /** `rest` has the fields of the spec after the source. */
  async apply(rest?: string, kind = "Pipeline"): Promise<void> {
    const { name, node: { dir, call } } = this;
    await this.append([]);
    const after = rest ?? `${PRICED}, sink: { file: { path: ${dir}/${name}.out, format: jsonl } }`;
    const manifest = `apiVersion: conveyor.etl/v1\nkind: ${kind}\nmetadata: { name: ${name} }\n` +
      `spec: { source: { file: ${dir}/${name}.jsonl }, ${after} }`;
    const { errors, pipelines } = await call("POST /api/manifests/apply", { manifest });
    assert.deepEqual([errors, pipelines[0]?.error], [[], ""]);
  }

  async append(records: readonly object[]): Promise<void> {
    const lines = records.map((record) => `${JSON.stringify(record)}\n`).join("");
    await Deno.writeTextFile(`${this.node.dir}/${this.name}.jsonl`, lines, { append: true });
  }

  /** Appends records, and waits until the pipeline has `total` dead letters. */
  async fail(records: readonly object[], total: number): Promise<void> {
    await this.append(records);
    await until(
      `${this.name} has ${total} dead letters`,
      async () => (await this.letters()).length === total || undefined,
    );
  }

  async letters(): Promise<DeadLetter[]> {
    const letters: DeadLetter[] = [];
    for (let after = "";;) {
      const page = await this.node.call("GET /api/dead-letters", { pipeline_id: this.name, after });
      letters.push(...page.dead_letters);
      if (page.next === null) return letters;
      after = page.next;
    }
  }

  /** The ids of the orders that are dead letters. */
  async deadIds(): Promise<number[]> {
    return (await this.letters()).map(({ record }) => JSON.parse(record.payload.value).id);
  }

  written(): Promise<string> {
    return Deno.readTextFile(`${this.node.dir}/${this.name}.out`);
  }
}
