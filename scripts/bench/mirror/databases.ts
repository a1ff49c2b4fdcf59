import { setTimeout as sleep } from "node:timers/promises";
import { join } from "@std/path";
import pg from "pg";
import { isMet } from "../../../tests/support/needs/mod.ts";
import { runTool } from "../../../tests/support/postgres/programs.ts";
import { TestPostgres } from "../../../tests/support/postgres/start.ts";
import { NodeProcess } from "../../node_process.ts";
import { expectCount } from "../pipelines/job.ts";
import { MissingTool } from "../support/tools.ts";

/** Keeps a database equal to the source. It is disabled at first. */
export type Follower = {
  readonly name: string;
  setEnabled(isEnabled: boolean): Promise<unknown>;
  waitFor(mark: number, pollMs: number): Promise<void>;
};

type Api = (action: string, body?: object) => Promise<string>;

const TABLES = ["accounts", "branches", "tellers", "history"].map((name) => `pgbench_${name}`)
  .concat("large", "marks");
const MORE_TABLES = `alter table pgbench_history add id bigserial primary key;
  create table large (id int primary key, n int, note text); create table marks (id serial primary key)`;

/** A source server, a target server with a database for each follower, and a node. */
export class Databases implements AsyncDisposable {
  readonly followers: Follower[] = [];
  readonly #stack = new AsyncDisposableStack();
  #source!: TestPostgres;
  #from!: pg.Client;
  #to!: pg.Client;
  #node!: NodeProcess;
  #api!: Api;
  #startNode!: () => Promise<void>;

  static async start(): Promise<Databases> {
    if (!await isMet("postgres")) throw new MissingTool("on Debian: apt-get install postgresql");
    const databases = new Databases();
    await databases.#start().catch(async (error: unknown) => {
      await databases[Symbol.asyncDispose]();
      throw error;
    });
    return databases;
  }

  pgbench(...args: string[]): Promise<void> {
    return runTool("pgbench", ["-n", ...args, this.#source.url], this.#source.dir);
  }

  /** Commits a row that follows all changes so far. */
  async mark(): Promise<number> {
    return (await this.#from.query("insert into marks default values returning id")).rows[0].id;
  }

  /** Has a new node mirror one transaction. Returns its process id. */
  async writeLarge(rows: number): Promise<number> {
    const [ours] = this.followers as [Follower];
    await this.restartNode();
    await ours.setEnabled(true);
    await this.#from.query(
      `insert into large select i, i, md5(i::text) from generate_series(1, ${rows}) i`,
    );
    await ours.waitFor(await this.mark(), 200);
    expectCount(
      "conveyor",
      Number((await this.#to.query("select count(*) from large")).rows[0].count),
      rows,
    );
    return this.#node.pid;
  }

  /** Returns its process id. */
  async restartNode(): Promise<number> {
    await this.#node.stop();
    await this.#startNode();
    return this.#node.pid;
  }

  async checksumLarge(): Promise<void> {
    for (const client of [this.#from, this.#to]) {
      await client.query("select count(*), sum(hashtextextended(large::text, 0)) from large");
    }
  }

  async verifyLarge(rows: number): Promise<void> {
    const { equal, tables } = JSON.parse(await this.#api("verify", { table: "large" }));
    expectCount("verify", equal ? tables[0].rows : 0, rows);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync();
  }

  async #start(): Promise<void> {
    const settings = ["wal_level = logical", "wal_retrieve_retry_interval = 10ms"];
    const source = this.#source = this.#stack.use(await TestPostgres.start("server", { settings }));
    const target = this.#stack.use(
      await TestPostgres.start("server", { settings: [...settings, "fsync = on"] }),
    );
    this.#from = await this.#createTables(source.url, "dtgp");
    this.#to = await this.#createTables(target.url, "dtp");
    await this.#to.query("create database peer");
    const peer = await this.#createTables(target.url.replace(/postgres$/, "peer"), "dtp");
    await this.#from.query(`create publication peer for table ${TABLES.join()}`);
    await peer.query(`create subscription peer connection '${source.url}' publication peer`);
    while ((await peer.query("select from pg_subscription_rel where srsubstate <> 'r'")).rowCount) {
      await sleep(100);
    }
    const api = this.#api = await this.#prepareNode(source.url, target.url);
    const verb = (isEnabled: boolean) => isEnabled ? "enable" : "disable";
    this.followers.push(
      { name: "conveyor", setEnabled: (is) => api(verb(is)), waitFor: waiterOf(this.#to) },
      {
        name: "subscription",
        setEnabled: (is) => peer.query(`alter subscription peer ${verb(is)}`),
        waitFor: waiterOf(peer),
      },
    );
    const mark = await this.mark();
    for (const follower of this.followers) {
      await follower.waitFor(mark, 100);
      await follower.setEnabled(false);
    }
  }

  async #createTables(url: string, steps: string): Promise<pg.Client> {
    await runTool("pgbench", ["-i", "-I", steps, url], this.#source.dir);
    const client = this.#stack.adopt(new pg.Client(url), (it) => it.end());
    await client.connect();
    await client.query(MORE_TABLES);
    return client;
  }

  /** Returns a function that calls an action of the pipeline. */
  async #prepareNode(from: string, to: string): Promise<Api> {
    const dir = await Deno.makeTempDir({ prefix: "conveyor-bench-" });
    this.#stack.defer(() => Deno.remove(dir, { recursive: true }));
    let address = "";
    this.#startNode = async () => {
      this.#node = NodeProcess.start({ dataDir: join(dir, "data") });
      address = String((await this.#node.event("serving")).http);
    };
    await this.#startNode();
    this.#stack.defer(async () => void await this.#node.stop());
    const post = async (path: string, body: object) => {
      const request = {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify(body),
      };
      const response = await fetch(`http://${address}/api/${path}`, request);
      const text = await response.text();
      if (!response.ok) throw new Error(text);
      return text;
    };
    const spec = {
      source: { postgres_changes: { url: from, tables: TABLES } },
      sink: { postgres: { url: to, table: "${record.metadata.table}", deletes: true } },
    };
    const manifest = {
      apiVersion: "conveyor.etl/v1",
      kind: "Pipeline",
      metadata: { name: "mirror" },
      spec,
    };
    await post("manifests/apply", { manifest: JSON.stringify(manifest) });
    return (action, body = {}) => post(`pipelines/mirror/${action}`, body);
  }
}

function waiterOf(client: pg.Client): Follower["waitFor"] {
  return async (mark, pollMs) => {
    while (!(await client.query("select from marks where id = $1", [mark])).rowCount) {
      await sleep(pollMs);
    }
  };
}
