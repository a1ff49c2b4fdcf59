// The systems of a small company, whose data grows while its jobs run.

import assert from "node:assert/strict";
import postgres from "postgres";
import { createDatabase } from "../../support/shared_servers.ts";
import { manifestOf } from "./runs.ts";

const TOKEN = "the-first-password";

export class Company implements AsyncDisposable {
  /** While it is set, the API refuses the password of the job. */
  hasNewPassword = false;
  /** The problems that `alerts.url` has got, as `STATE CODE PIPELINE`. */
  readonly alerts = new Set<string>();
  #count = 0;
  readonly #server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    (it) => this.#answer(it),
  );
  readonly app: postgres.Sql;
  readonly bi: postgres.Sql;

  private constructor(
    private readonly urls: { readonly APP: string; readonly BI: string },
    private readonly folder: string,
    private readonly stack: AsyncDisposableStack,
  ) {
    this.app = postgres(urls.APP, { max: 1 });
    this.bi = postgres(urls.BI, { max: 2 });
  }

  static async start(): Promise<Company> {
    const stack = new AsyncDisposableStack();
    const folder = await Deno.realPath(await Deno.makeTempDir());
    stack.defer(() => Deno.remove(folder, { recursive: true }));
    const urls = {
      APP: stack.use(await createDatabase()).url,
      BI: stack.use(await createDatabase()).url,
    };
    const company = new Company(urls, folder, stack);
    await company.app`create table orders (id int primary key, net int)`;
    await company.grow();
    return company;
  }

  /** The variables and settings of the nodes. */
  get env(): Record<string, string> {
    const url = `http://127.0.0.1:${this.#server.addr.port}`;
    return {
      ...this.urls,
      API: url,
      TOKEN,
      CONVEYOR_ALERTS__URL: `${url}/alerts`,
      CONVEYOR_STEPS__PATHS: this.folder,
    };
  }

  /** Node 1 has the folder. Its load has no key, so the target shows every repeat. */
  manifests(cron: string): string {
    const timing = `\n  schedule: { cron: "${cron}" }\n  backoff: 200ms`;
    // The faults seek out running attempts, and so can strike one run several times.
    const common = `${timing}\n  retries: 8`;
    const into = (table: string, more = "") =>
      `\n  sink: { postgres: { url: { env: BI }, table: ${table}, create: true${more} } }`;
    return [
      manifestOf(
        "sync",
        `${common}\n  source: { postgres: { url: { env: APP }, tables: [orders], sync: true } }${
          into('"${record.metadata.table}"', ", createKey: true")
        }`,
      ),
      manifestOf(
        "export",
        `${common}\n  after: [sync]\n  source: { postgres: { url: { env: BI }, query: "select count(*) as n, sum(net) as net from orders" } }${
          into("totals", ", replace: true")
        }`,
      ),
      manifestOf(
        "api",
        `${timing}\n  source: { poll: { url: "\${env.API}/items?after=\${since}", headers: { Authorization: { env: TOKEN } }, since: { field: id, start: 0 } } }${
          into("items", ", key: [id]")
        }`,
      ),
      manifestOf(
        "folder",
        `${common}\n  node: 1\n  source: { file: "${this.folder}/*.csv" }${into("lines")}`,
      ),
      manifestOf(
        "hungry",
        `\n  memory: 192MiB\n  retries: 0\n  source: { postgres: { url: { env: APP }, query: "select repeat('x', 400000000) as text" } }${
          into("large", ", replace: true")
        }`,
      ),
    ].join("");
  }

  /** Adds an order, an item and a file, and changes an earlier order. */
  async grow(): Promise<void> {
    const id = ++this.#count;
    await this.app`insert into orders values (${id}, ${id})`;
    await this.app`update orders set net = net + 1 where id = ${Math.ceil(id / 2)}`;
    await Deno.writeTextFile(`${this.folder}/next`, `id,file\n${id},f${id}\n`);
    await Deno.rename(`${this.folder}/next`, `${this.folder}/${String(id).padStart(5, "0")}.csv`);
  }

  async checkTargets(): Promise<void> {
    const { app, bi } = this;
    const ids = Array.from({ length: this.#count }, (_, i) => i + 1);
    const rowsOf = async (
      sql: postgres.Sql,
      query: string,
    ) => [...await sql.unsafe(query).values()];
    const orders = "select id, net from orders order by id";
    assert.deepEqual(await rowsOf(bi, orders), await rowsOf(app, orders));
    assert.deepEqual(
      await rowsOf(bi, "select n::int, net::int from totals"),
      await rowsOf(app, "select count(*)::int, sum(net)::int from orders"),
    );
    for (const table of ["items", "lines"]) {
      assert.deepEqual(
        (await rowsOf(bi, `select id::int from ${table} order by 1`)).flat(),
        ids,
        table,
      );
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.app.end(), this.bi.end(), this.#server.shutdown()]);
    await this.stack.disposeAsync();
  }

  async #answer(request: Request): Promise<Response> {
    const url = new URL(request.url);
    if (url.pathname === "/alerts") {
      for (const { state, code, pipeline } of (await request.json()).problems) {
        this.alerts.add(`${state} ${code} ${pipeline}`);
      }
      return new Response();
    }
    if (this.hasNewPassword || request.headers.get("authorization") !== TOKEN) {
      return new Response(null, { status: 401 });
    }
    const after = Number(url.searchParams.get("after"));
    return Response.json(
      Array.from({ length: this.#count - after }, (_, i) => ({ id: after + i + 1 })),
    );
  }
}
