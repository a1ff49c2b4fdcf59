// A node and a server with a pair of databases for each mirror.

import { join } from "@std/path";
import pg from "pg";
import { PROGRAM, type Program } from "../../../scripts/program.ts";
import { needs, toolPath } from "../needs/mod.ts";
import { type CommandResult, runProgram, TestNode, withTempDir } from "../nodes.ts";
import { sleep, until } from "../until.ts";
import { TestPostgres } from "./start.ts";

const SETTINGS = [
  "wal_level = logical",
  "max_wal_senders = 50",
  "max_replication_slots = 50",
  "max_connections = 200",
];
/** By default, a new database passes through the log, which every mirror of the server then reads. */
const CLONING = "strategy file_copy";
const MAX_PAUSE_MS = 2_000;
export const ROUTED = { table: "${record.metadata.table}", deletes: true };

export function testMirrors(
  name: string,
  version: "installed" | "18",
  body: (t: Deno.TestContext, mirrors: TestMirrors) => Promise<void>,
): void {
  const title = `${name} (PostgreSQL ${version})`;
  Deno.test(title, (t) => withMirrors(version, (mirrors) => body(t, mirrors)));
}

export async function withMirrors(
  version: "installed" | "18",
  body: (mirrors: TestMirrors) => Promise<void>,
): Promise<void> {
  if (version === "18") await needs("postgres-18");
  const programs = version === "18" ? toolPath("postgres-18/bin") : "";
  await using server = await TestPostgres.start("server", { settings: SETTINGS, programs });
  await withTempDir(async (folder) => {
    const mirrors = new TestMirrors(server, folder);
    await mirrors.startNode();
    await body(mirrors).finally(() => mirrors.node.crash());
  });
}

export class TestMirrors {
  node!: TestNode;
  http = "";

  constructor(readonly server: TestPostgres, readonly folder: string) {}

  async startNode(program: Program = PROGRAM, dataDir = "data"): Promise<void> {
    const env = { CONVEYOR_STEPS__PATHS: this.folder };
    this.node = await TestNode.start({ dataDir: join(this.folder, dataDir), env, program });
    this.http = String((await this.node.process.event("serving")).http);
  }

  cli(...args: string[]): Promise<CommandResult> {
    return runProgram([...args, "--server", this.node.address]);
  }

  // deno-lint-ignore no-explicit-any
  async api(path: string, body?: object, method = body ? "POST" : "GET"): Promise<any> {
    const headers = { "content-type": "application/json" };
    const request = body ? { method, headers, body: JSON.stringify(body) } : { method };
    const response = await fetch(`http://${this.http}/api/${path}`, request);
    if (!response.ok) throw new Error(await response.text());
    return await response.json();
  }

  urlOf(database: string): string {
    return this.server.url.replace(/postgres$/, database);
  }

  /** Runs statements in a connection of their own. Returns the last rows, their values joined by commas. */
  async run(database: string, statements: string): Promise<string[]> {
    await using session = await this.connect(database);
    return await session.run(statements);
  }

  async connect(
    database: string,
  ): Promise<AsyncDisposable & { run(text: string): Promise<string[]> }> {
    const client = new pg.Client(this.urlOf(database));
    client.on("error", () => {});
    await client.connect();
    return {
      async run(text: string): Promise<string[]> {
        const results = [await client.query({ text, rowMode: "array" })].flat();
        return results.at(-1)!.rows.map(String);
      },
      [Symbol.asyncDispose]: () => client.end(),
    };
  }

  async create(name: string, options = ""): Promise<TestMirror> {
    await this.run("postgres", `create database ${name}_from ${options} ${CLONING}`);
    await this.run("postgres", `create database ${name}_to ${CLONING}`);
    return new TestMirror(this, name);
  }
}

export class TestMirror {
  constructor(readonly mirrors: TestMirrors, readonly name: string) {}

  readonly from = (statements: string) => this.mirrors.run(`${this.name}_from`, statements);
  readonly to = (statements: string) => this.mirrors.run(`${this.name}_to`, statements);
  readonly post = (action: string, body = {}) =>
    this.mirrors.api(`pipelines/${this.name}/${action}`, body);

  async apply(
    source: object = {},
    sink: object = {},
    rest: object = {},
    id = this.name,
  ): Promise<void> {
    const { mirrors, name } = this;
    const tables = "publication" in source ? {} : { tables: ["t"] };
    const spec = {
      source: { postgres_changes: { url: mirrors.urlOf(`${name}_from`), ...tables, ...source } },
      sink: { postgres: { url: mirrors.urlOf(`${name}_to`), ...ROUTED, create: true, ...sink } },
      ...rest,
    };
    const manifest = {
      apiVersion: "conveyor.etl/v1",
      kind: "Pipeline",
      metadata: { name: id },
      spec,
    };
    await mirrors.api("manifests/apply", { manifest: JSON.stringify(manifest) });
  }

  /** The reasons and warnings of all stages. */
  async status(): Promise<string> {
    const { stages } = await this.mirrors.api(`pipelines/${this.name}`);
    return stages.flatMap((
      it: { blocked_by: string; warnings: string[] },
    ) => [it.blocked_by, ...it.warnings])
      .filter(Boolean).join("\n");
  }

  async says(pattern: RegExp): Promise<string> {
    let status = "";
    const match = await until(
      `${pattern}`,
      async () => pattern.exec(status = await this.status()) ?? undefined,
      {
        everyMs: 200,
        state: () => status,
      },
    );
    return match[1] ?? match[0];
  }

  /** Waits until `select` has the same result in both databases. */
  async equal(select = "select t::text from t order by 1", inSink = select): Promise<void> {
    let state = "";
    let pauseMs = 0;
    await until(select, async () => {
      // A comparison of large tables takes CPU time from the mirror that it waits for.
      await sleep(pauseMs);
      const startedAt = performance.now();
      const [from, to] = [await this.from(select), await this.to(inSink).catch((it) => [`${it}`])];
      if (from.join("\n") === to.join("\n")) return true;
      const only = (a: string[], b: string[]) =>
        [...new Set(a).difference(new Set(b))].slice(0, 3).join("\n").slice(0, 900);
      state = `${from.length} rows in the source:\n${only(from, to)}\n${to.length} in the sink:\n${
        only(to, from)
      }\n${await this.status()}`;
      pauseMs = Math.min(MAX_PAUSE_MS, 3 * (performance.now() - startedAt));
      return undefined;
    }, { everyMs: 250, state: () => state });
  }

  /** Runs `body` while the source does not run. */
  async whileStopped(body: () => Promise<unknown>): Promise<void> {
    await this.post("disable");
    const active =
      "select from pg_replication_slots where active and database = current_database()";
    await until("a free slot", async () => (await this.from(active)).length === 0 || undefined, {
      everyMs: 100,
    });
    await body();
    await this.post("enable");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.mirrors.api(`pipelines/${this.name}?force=true`, undefined, "DELETE").catch(
      () => {},
    );
  }
}
