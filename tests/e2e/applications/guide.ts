// The steps of docs/move.md, through the command line.

import assert from "node:assert/strict";
import { join } from "@std/path";
import pg from "pg";
import type { TestMysql } from "../../support/mysql/start.ts";
import { needs, toolPath } from "../../support/needs/mod.ts";
import { type CommandResult, runProgram, TestNode } from "../../support/nodes.ts";
import { TestPostgres } from "../../support/postgres/start.ts";
import { until } from "../../support/until.ts";

export const POSTGRES_18 = toolPath("postgres-18/bin");

export type Urls = { readonly FROM: string; readonly TO: string };

/** The zone of the server is neither UTC nor that of an application. */
export async function startTarget(): Promise<TestPostgres> {
  await needs("postgres-18");
  const settings = ["timezone = 'America/Los_Angeles'"];
  return await TestPostgres.start("server", { programs: POSTGRES_18, settings });
}

/** Creates the database `shop`, and the user `conveyor` with the grants of the manual. */
export async function createSource(source: TestMysql): Promise<void> {
  await source.run(`create database shop character set utf8mb4; create user conveyor;
    grant replication slave, replication client, process on *.* to conveyor;
    grant select, lock tables, trigger, execute, event on shop.* to conveyor;
    grant create, insert, delete on shop.conveyor_requests to conveyor`);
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

  /** `command` is split at its spaces, and `more` is not. */
  async run(command: string, ...more: string[]): Promise<string> {
    const args = [...command.split(" "), ...more];
    return outputOf(args.join(" "), await runProgram([...args, "--server", this.node.address]));
  }

  async apply(spec: object): Promise<void> {
    const file = join(this.folder, "move.yaml");
    const head = { apiVersion: "conveyor.etl/v1", kind: "Pipeline", metadata: { name: "move" } };
    await Deno.writeTextFile(file, JSON.stringify({ ...head, spec }));
    await this.run("apply -f", file);
  }

  /** Waits until `describe` shows no table that is being read, and no record that waits. */
  waitForFirstRead(): Promise<void> {
    return this.#waitFor(
      "the end of the first read",
      (text) =>
        /[1-9]\d* delivered.* 0 waiting/.test(text) && !/is being read|wait to be read/.test(text),
    );
  }

  waitForBlock(reason: RegExp): Promise<void> {
    return this.#waitFor(`${reason}`, (text) => /BLOCKED STAGE/.test(text) && reason.test(text));
  }

  async #waitFor(what: string, holds: (description: string) => boolean): Promise<void> {
    const args = ["describe", "pipeline", "move", "--server", this.node.address];
    let state = "";
    const result = await until(what, async () => {
      const described = await runProgram(args);
      state = described.stdout;
      return holds(state) ? described : undefined;
    }, { everyMs: 500, state: () => state });
    outputOf("describe pipeline move", result);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.node.crash();
  }
}
