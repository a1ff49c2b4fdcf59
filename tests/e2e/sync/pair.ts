// A source and a target of `copy --sync`. Each is read by a client of its own.

import assert from "node:assert/strict";
import { copy, jobFolder } from "../../support/jobs.ts";
import type { TestMysql } from "../../support/mysql/start.ts";
import { uniqueName } from "../../support/shared_servers.ts";
import { openTarget } from "../copy/postgres_target.ts";

export type Database = AsyncDisposable & {
  readonly location: string;
  readonly dialect: "postgres" | "mysql";
  run(statements: string): Promise<string[]>;
};

export type Open = () => Promise<Database>;

export const openPostgres: Open = async (): Promise<Database> => ({
  ...await openTarget(),
  dialect: "postgres",
});

export function mysqlOpener(server: TestMysql): Open {
  return async () => {
    const name = uniqueName();
    await server.run(`create database ${name} character set utf8mb4`);
    return {
      location: server.urlOf(name),
      dialect: "mysql",
      run: (statements) => server.run(statements, name),
      [Symbol.asyncDispose]: async () => void await server.run(`drop database ${name}`),
    };
  };
}

export type Pair = AsyncDisposable & {
  readonly folder: string;
  readonly source: Database;
  readonly target: Database;
  /** `lines` lacks the line with the counts of the job. */
  sync(
    code?: number,
    ...flags: string[]
  ): Promise<{ code: number; out: string; err: string; lines: string[] }>;
  assertEqual(...selects: string[]): Promise<void>;
};

export async function openPair(openSource: Open, openOther: Open): Promise<Pair> {
  const cleanUp = new AsyncDisposableStack();
  const folder = cleanUp.use(await jobFolder());
  const source = cleanUp.use(await openSource());
  const target = cleanUp.use(await openOther());
  return {
    folder: folder.path,
    source,
    target,
    async sync(code = 0, ...flags: string[]) {
      const ended = await copy(folder.path, [source.location, target.location, "--sync", ...flags]);
      assert.equal(ended.code, code, ended.err + ended.out);
      return { ...ended, lines: ended.out.split("\n").slice(0, -2) };
    },
    async assertEqual(...selects: string[]) {
      for (const select of selects) {
        assert.deepEqual((await target.run(select)).sort(), (await source.run(select)).sort());
      }
    },
    [Symbol.asyncDispose]: () => cleanUp.disposeAsync(),
  };
}

/** A `from` clause with the numbers `n` from 0 to 10^digits - 1. */
export function numbers(digits: number): string {
  const digit = Array.from({ length: 10 }, (_, i) => `select ${i} as d`).join(" union all ");
  const names = Array.from({ length: digits }, (_, i) => `d${i}`);
  return `(select ${names.map((it, i) => `${10 ** i} * ${it}.d`).join(" + ")} as n
    from ${names.map((it) => `(${digit}) ${it}`)}) numbers`;
}
