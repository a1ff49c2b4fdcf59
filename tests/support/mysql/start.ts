// Real servers for tests: MySQL from conda-forge and Debian's MariaDB.

import { join } from "@std/path";
import mysql from "mysql2/promise";
import { freeAddress } from "../../../scripts/ports.ts";
import { needs, toolPath } from "../needs/mod.ts";
import { withTimeout } from "../until.ts";

export type Flavor = "MySQL" | "MariaDB";
export const FLAVORS: readonly Flavor[] = ["MySQL", "MariaDB"];

const MYSQLD = Deno.env.get("MYSQLD") ?? toolPath("mysql/bin/mysqld");
const MARIADB = toolPath("mariadb/usr");
const START_MS = 180_000;
/** The data need not survive the machine. */
const FAST = {
  MySQL: ["--innodb-flush-method=nosync", "--innodb-doublewrite=OFF", "--performance-schema=OFF"],
  MariaDB: ["--debug-no-sync", "--innodb-log-file-size=32M", "--innodb-doublewrite=0"],
};
const OWN = {
  MySQL: ["--mysqlx=OFF", "--gtid-mode=ON", "--enforce-gtid-consistency=ON"],
  MariaDB: [
    `--basedir=${MARIADB}`,
    "--log-bin=binlog",
    "--binlog-format=ROW",
    "--log-slave-updates",
  ],
};

function programOf(flavor: Flavor): string {
  return flavor === "MySQL" ? MYSQLD : join(MARIADB, "sbin/mariadbd");
}

/** Registers a test for each server. */
export function testWithMysql(
  name: string,
  body: (t: Deno.TestContext, server: TestMysql) => Promise<void>,
  flavors = FLAVORS,
): void {
  for (const flavor of flavors) {
    const title = `${name} (${flavor})`;
    Deno.test(title, async (t) => {
      await using server = await TestMysql.start(flavor);
      await body(t, server);
    });
  }
}

export type MysqlSession = AsyncDisposable & {
  /** Returns the last rows, their values joined by commas. */
  run(statements: string): Promise<string[]>;
};

export class TestMysql {
  readonly port = Number(freeAddress().split(":")[1]);
  #stop: (() => Promise<void>) | undefined;
  #ended: Promise<void> = Promise.resolve();

  private constructor(
    readonly flavor: Flavor,
    readonly dir: string,
    private readonly args: readonly string[],
  ) {}

  /** It has the empty database `test`. */
  static async start(flavor: Flavor, args: readonly string[] = []): Promise<TestMysql> {
    if (flavor === "MariaDB") await needs("mariadb");
    else if (!Deno.env.has("MYSQLD")) await needs("mysql");
    const server = new TestMysql(
      flavor,
      await Deno.makeTempDir({ prefix: "conveyor-mysql-" }),
      args,
    );
    await server.#initialize();
    await server.start();
    await server.run("create database test", "");
    return server;
  }

  /** Another server with the data that this one has, which is stopped meanwhile. */
  async copy(args = this.args): Promise<TestMysql> {
    const other = new TestMysql(
      this.flavor,
      await Deno.makeTempDir({ prefix: "conveyor-mysql-" }),
      args,
    );
    await this.stop();
    await run("cp", ["-a", join(this.dir, "data"), other.dir]);
    await Deno.remove(join(other.dir, "data/auto.cnf")).catch(() => {});
    await Promise.all([this.start(), other.start()]);
    return other;
  }

  get url(): string {
    return this.urlOf("test");
  }

  urlOf(database: string, user = "root"): string {
    return `mysql://${user}@127.0.0.1:${this.port}/${database}`;
  }

  /** Runs statements in a connection of their own. */
  async run(statements: string, database = "test"): Promise<string[]> {
    await using session = await this.connect(database);
    return await session.run(statements);
  }

  async connect(database = "test", charset = "UTF8MB4_GENERAL_CI"): Promise<MysqlSession> {
    const connection = await mysql.createConnection({
      ...{ host: "127.0.0.1", port: this.port, user: "root", database, multipleStatements: true },
      ...{ dateStrings: true, jsonStrings: true, supportBigNumbers: true, bigNumberStrings: true },
      ...{ rowsAsArray: true, charset },
    });
    connection.on("error", () => {});
    return {
      async run(statements: string): Promise<string[]> {
        const [results, fields] = await connection.query(statements) as unknown[][];
        const isOne = fields?.[0] !== undefined && !Array.isArray(fields[0]);
        const rows = isOne || !Array.isArray(results) ? results : results.at(-1);
        return Array.isArray(rows) ? rows.map(String) : [];
      },
      [Symbol.asyncDispose]: () => connection.end().catch(() => connection.destroy()),
    };
  }

  /** Shuts it down in order, and starts it with `more` arguments. */
  async restart(more: readonly string[] = []): Promise<void> {
    await this.run("shutdown", "");
    await withTimeout(`${this.flavor} ends`, this.#ended, { timeoutMs: START_MS });
    await this.start(more);
  }

  /** Starts it again after `stop`, with its data. */
  async start(more: readonly string[] = []): Promise<void> {
    const args = [
      ...this.#common,
      ...["--bind-address=127.0.0.1", `--port=${this.port}`, `--socket=${this.dir}/socket`],
      ...[`--server-id=${this.port}`, "--binlog-row-metadata=FULL", "--max-connections=300"],
      ...[
        "--sync-binlog=0",
        "--innodb-flush-log-at-trx-commit=2",
        ...OWN[this.flavor],
        ...this.args,
        ...more,
      ],
    ];
    const process = new Deno.Command(programOf(this.flavor), {
      args,
      stdout: "null",
      stderr: "piped",
    })
      .spawn();
    const started = Promise.withResolvers<void>();
    let hasEnded = false;
    const ended = this.#ended = (async () => {
      let log = "";
      for await (const text of process.stderr.pipeThrough(new TextDecoderStream())) {
        log = log.slice(-2_000) + text;
        if (/ready for connections/.test(log)) started.resolve();
      }
      await process.status;
      hasEnded = true;
      started.reject(new Error(`${this.flavor} has not started: ${log}`));
    })();
    this.#stop = async () => {
      if (!hasEnded) process.kill("SIGKILL");
      await ended;
    };
    await withTimeout(`${this.flavor} starts`, started.promise, { timeoutMs: START_MS });
  }

  /** As a crash does. */
  async stop(): Promise<void> {
    await this.#stop?.();
    this.#stop = undefined;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    await Deno.remove(this.dir, { recursive: true });
  }

  get #common(): string[] {
    const user = Deno.uid() === 0 ? ["--user=root"] : [];
    // A server that starts deletes the temporary tables in its tmpdir, also those of other servers.
    const folders = [`--datadir=${this.dir}/data`, `--tmpdir=${this.dir}`];
    return ["--no-defaults", ...user, ...folders, ...FAST[this.flavor]];
  }

  #initialize(): Promise<void> {
    if (this.flavor === "MySQL") return run(MYSQLD, [...this.#common, "--initialize-insecure"]);
    const options = [
      "--skip-test-db",
      "--skip-name-resolve",
      "--auth-root-authentication-method=normal",
    ];
    return run(join(MARIADB, "bin/mariadb-install-db"), [
      ...this.#common,
      `--basedir=${MARIADB}`,
      ...options,
    ]);
  }
}

async function run(program: string, args: string[]): Promise<void> {
  const output = await new Deno.Command(program, { args }).output();
  if (!output.success) throw new Error(`${program}: ${new TextDecoder().decode(output.stderr)}`);
}
