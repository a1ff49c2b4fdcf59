// The steps of docs/move.md, through the command line.

import assert from "node:assert/strict";
import { join } from "@std/path";
import pg from "pg";
import { needs, toolPath } from "../../support/needs/mod.ts";
import { type CommandResult, runProgram, TestNode } from "../../support/nodes.ts";
import { TestPostgres } from "../../support/postgres/start.ts";
import { until } from "../../support/until.ts";

export const POSTGRES_18 = toolPath("postgres-18/bin");

export type Urls = { readonly FROM: string; readonly TO: string };

/** Its zone is neither UTC nor that of an application. */
export async function startTarget(): Promise<TestPostgres> {
  await needs("postgres-18");
  const settings = ["timezone = 'America/Los_Angeles'"];
  return await TestPostgres.start("server", { programs: POSTGRES_18, settings });
}

export function urlOf({ port }: TestPostgres, role: string, database: string): string {
  return `postgres://${role}@127.0.0.1:${port}/${database}`;
}

/** Runs each statement in a transaction of its own, as the superuser. */
export async function administer(server: TestPostgres, ...statements: string[]): Promise<void> {
  const client = new pg.Client(server.url);
  await client.connect();
  try {
    for (const statement of statements) await client.query(statement);
  } finally {
    await client.end();
  }
}

/** Returns the output of a command that has to succeed. SHOW=1 prints it. */
export function outputOf(command: string, { code, stdout, stderr }: CommandResult): string {
  const transcript = `$ ${command}\n${stdout}${stderr}`;
  if (Deno.env.has("SHOW")) console.log(transcript);
  assert.equal(code, 0, transcript);
  return stdout;
}

/** A node with the pipeline `move`. */
export class Move implements AsyncDisposable {
  private constructor(private readonly node: TestNode, private readonly folder: string) {}

  static async start(folder: string, urls: Urls): Promise<Move> {
    return new Move(await TestNode.start({ dataDir: join(folder, "data"), env: urls }), folder);
  }

  /** `command` has no quoted arguments. */
  async run(command: string): Promise<string> {
    return outputOf(command, await this.attempt(command));
  }

  attempt(command: string): Promise<CommandResult> {
    return runProgram([...command.split(" "), "--server", this.node.address]);
  }

  async apply(spec: object): Promise<void> {
    const file = join(this.folder, "move.yaml");
    const head = { apiVersion: "conveyor.etl/v1", kind: "Pipeline", metadata: { name: "move" } };
    await Deno.writeTextFile(file, JSON.stringify({ ...head, spec }));
    await this.run(`apply -f ${file}`);
  }

  /** Waits until `describe` shows no table that is being read, and no record that waits. */
  async waitForFirstRead(): Promise<void> {
    let state = "";
    await until("the end of the first read", async () => {
      state = (await this.attempt("describe pipeline move")).stdout;
      const isReading = /is being read|wait to be read/.test(state);
      return (/[1-9]\d* delivered.* 0 waiting/.test(state) && !isReading) || undefined;
    }, { everyMs: 500, state: () => state });
    await this.run("describe pipeline move");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.node.crash();
  }
}
