import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import postgres from "postgres";
import { freeAddress } from "../../../../scripts/ports.ts";
import { TestAuthority } from "../../../../tests/support/certificates.ts";
import { needs } from "../../../../tests/support/needs/mod.ts";
import { startPgBouncer } from "../../../../tests/support/postgres/pgbouncer.ts";
import { TestPostgres } from "../../../../tests/support/postgres/start.ts";
import { until } from "../../../../tests/support/until.ts";
import { systemTimers } from "../../../base/system.ts";
import {
  call,
  readAll,
  record,
  SourceRun,
  testContext,
  withFolder,
  withSink,
} from "../../../steps/fixtures_test.ts";
import { openSource } from "../../../engine/catalog/open_step.ts";
import { readInJob } from "../../../databases/tables/fixtures_test.ts";
import { POSTGRES_CHANGES } from "../changes_source.ts";
import { POSTGRES_SINK } from "../sink.ts";
import { POSTGRES_SOURCE } from "../source.ts";
import type { FullContext } from "../../../steps/step.ts";
import { Database } from "./database.ts";
import { run } from "../../../../tests/support/commands.ts";

const NEVER = new AbortController().signal;
const HBA = `
local all all trust
host replication all all trust
host all postgres all trust
hostssl all secure all scram-sha-256
hostnossl all plain all trust
hostssl all certified all cert
`;

/** A server on a free port. `accept` returns the other sockets that it opens. */
async function listen(accept: (socket: Socket) => readonly Socket[]) {
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    for (const it of [socket, ...accept(socket)]) sockets.push(it.on("error", () => {}));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    url: `postgres://postgres@127.0.0.1:${(server.address() as AddressInfo).port}/postgres`,
    /** The open connections stay, but pass nothing on. */
    freeze: () => sockets.forEach((socket) => socket.unpipe().resume()),
    refuse: () => void server.close(),
    [Symbol.dispose]() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

function startProxy({ port }: TestPostgres) {
  return listen((socket) => {
    const upstream = connect(port, "127.0.0.1");
    socket.pipe(upstream).pipe(socket);
    return [upstream];
  });
}

/** Returns the user, the database and whether the connection has TLS. */
async function describeSession(url: string, context: FullContext): Promise<string | undefined> {
  const database = new Database({ url, connections: 1, applicationName: "test" }, context);
  const [row] = await database.transaction(NEVER, (query) =>
    query<{ readonly text: string }>(
      `select concat_ws(' ', user, current_database(), case when ssl then 'tls' end,
         case when pg_is_in_recovery() then 'standby' end) as text
       from pg_stat_ssl where pid = pg_backend_pid()`,
    )).finally(() => database.close());
  return row?.text;
}

Deno.test("connections to PostgreSQL", (test) =>
  withFolder(async (folder) => {
    const authority = await TestAuthority.create(folder);
    const client = await authority.client("certified");
    // Only for the name `localhost`.
    const tls = { cert: `${folder}/db.crt`, key: `${folder}/db.key`, ca: client.ca };
    const request = "req -x509 -nodes -newkey rsa:2048 -subj /CN=localhost".split(" ");
    await run("openssl", ...request, "-keyout", tls.key, "-out", tls.cert);
    await using server = await TestPostgres.start("server", { tls, hba: HBA });
    const sql = postgres(server.url, { onnotice: () => {} });
    await using _end = { [Symbol.asyncDispose]: () => sql.end() };
    await sql.unsafe(`create user secure password '50%'; create user plain; create user certified;
      create table t (id serial primary key, f float8)`);
    await sql`create database "my db"`;
    const context = testContext({ folder });
    const address = `127.0.0.1:${server.port}`;
    const check = async (cases: Readonly<Record<string, string | RegExp>>) => {
      for (const [url, expected] of Object.entries(cases)) {
        const session = describeSession(`postgres://${url}`, context);
        if (typeof expected === "string") assert.equal(await session, expected, url);
        else await assert.rejects(session, expected, url);
      }
    };

    await test.step("every sslmode means what it means to libpq", () => {
      const secure = `secure:50%25@${address}/postgres`;
      const root = `sslrootcert=${tls.cert}`;
      return check({
        [secure]: "secure postgres tls",
        [`${secure}?sslmode=allow`]: "secure postgres tls",
        [`${secure}?sslmode=disable`]: /no encryption/,
        [`plain@${address}/postgres`]: "plain postgres",
        [`plain@${address}/postgres?sslmode=require`]: /no pg_hba.conf entry/,
        [`${secure}?sslmode=require&sslrootcert=${client.ca}`]: /certificate/,
        [`${secure}?sslmode=verify-ca&${root}`]: "secure postgres tls",
        [`${secure}?sslmode=verify-full`]: /set sslrootcert to the certificate of its CA/,
        [`${secure}?sslmode=verify-full&${root}`]: /CN=localhost/,
        [`${secure}?sslmode=verify-full&${root}&host=localhost&hostaddr=127.0.0.1`]:
          "secure postgres tls",
        [`${secure}?sslmode=verify-full&sslrootcert=${folder}/none`]: /cannot read sslrootcert/,
        [`${secure}?channel_binding=require&keepalives=1&gssencmode=disable`]:
          "secure postgres tls",
        [`postgres@${address}?channel_binding=require`]: /needs TLS and SCRAM/,
        [`secure@${address}/postgres`]: /the server needs a password/,
        [`certified@${address}/postgres?sslcert=${client.cert}&sslkey=${client.key}`]:
          "certified postgres tls",
      });
    });

    await test.step("a read over TLS waits for its sink, and notices a cut", async () => {
      const query = "select generate_series(1, 1000000), repeat('x', 1000)";
      const cut = async (): Promise<void> => {
        let before: unknown;
        const progress = await until("the server to stop sending", async () => {
          const [now] = await sql`select pid, tuples_processed as count, pg_sleep(0.1)
            from pg_stat_progress_copy`;
          const isStopped = now?.count === before;
          before = now?.count;
          return isStopped ? now : undefined;
        });
        await sql`select pg_terminate_backend(${progress.pid})`;
        assert.ok(Number(progress.count) < 50_000, `${progress.count} rows were sent`);
      };
      const url = `${server.url}?sslmode=require`;
      const read = readInJob(POSTGRES_SOURCE, { url, query }, { meanwhile: cut });
      await assert.rejects(read, /failed after [1-9]\d* rows/);
    });

    await test.step("the hosts are tried in turn", async () => {
      await using standby = await server.startStandby();
      for (const kind of [POSTGRES_SOURCE, POSTGRES_CHANGES]) {
        // A job can read a standby.
        await readInJob(kind, { url: standby.url, tables: ["t"] });
      }
      const [down, replica] = [freeAddress(), `127.0.0.1:${standby.port}`];
      await check({
        [`plain@/my%20db?host=${server.dir}&port=${server.port}`]: "plain my db",
        [`postgres@${down},${address}`]: "postgres postgres tls",
        [`postgres@${down},${freeAddress()}`]:
          /cannot connect to .*ECONNREFUSED.*; cannot connect to/,
        [`postgres@${replica},${address}?target_session_attrs=read-write`]: "postgres postgres tls",
        [`postgres@${address},${replica}?target_session_attrs=prefer-standby`]:
          "postgres postgres tls standby",
        [`postgres@${replica}?target_session_attrs=primary`]: /it is standby and read-only/,
        [`postgres@${address}?nonsense=1`]: /unrecognized configuration parameter "nonsense"/,
      });
    });

    await test.step("a connection that hangs is given up at the time limit", async () => {
      using proxy = await startProxy(server);
      const limits = new Set<() => void>();
      const timers = {
        ...systemTimers,
        afterRunning(_ms: number, action: () => void) {
          limits.add(action);
          return () => void limits.delete(action);
        },
      };
      const options = { url: proxy.url, table: "t", key: ["id"] };
      await withSink(POSTGRES_SINK, options, { ...context, timers }, async (sink) => {
        await call(sink, [record({ id: 1 })]);
        proxy.freeze();
        const hanging = call(sink, [record({ id: 2 })]);
        await until("the notice and the limit", () => limits.size === 2 || undefined);
        for (const action of limits) action();
        await assert.rejects(
          hanging,
          /no answer from PostgreSQL at 127.0.0.1:\d+ within 30 s; .* pool/,
        );
        assert.deepEqual(await call(sink, [record({ id: 2 })]), ["done"]);
      });
    });

    await test.step("a source stops in a statement while new connections are refused", async () => {
      using proxy = await startProxy(server);
      const other = await sql.reserve();
      await other.unsafe("begin; lock table t");
      const run = new SourceRun(
        openSource(POSTGRES_SOURCE, { url: proxy.url, table: "t" }, context),
      );
      await until("the wait", async () => (await sql`select from pg_locks where not granted`)[0]);
      proxy.refuse();
      assert.deepEqual(await run.stop(), []);
      await other`rollback`;
      other.release();
    });

    await test.step("an unknown way to authenticate is an error of the step", async () => {
      const gssapi = Buffer.from("520000000800000007", "hex");
      using mock = await listen((socket) => (socket.once("data", () => socket.write(gssapi)), []));
      await assert.rejects(describeSession(`${mock.url}?sslmode=disable`, context), /Unknown auth/);
    });

    await test.step("both steps work behind PgBouncer", async () => {
      await needs("pgbouncer");
      await sql`alter database postgres set extra_float_digits = 0`;
      await using pooler = await startPgBouncer(server);
      const options = { url: pooler.url, table: "t" };
      await withSink(POSTGRES_SINK, { ...options, key: ["id"] }, context, async (sink) => {
        const results = await call(
          sink,
          [{ id: 1, f: 0.1 + 0.2 }, { id: "x" }, { id: 2 }].map((it) => record(it)),
        );
        assert.match(results.join(), /^done,invalid input .*,done$/);
      });
      assert.deepEqual(await readAll(POSTGRES_SOURCE, { ...options, follow: false }, context), [
        '{"id":1,"f":0.30000000000000004}',
        '{"id":2,"f":null}',
      ]);
      await sql`create table loaded (id int, via text default left(current_query(), 4))`;
      await withSink(POSTGRES_SINK, { url: pooler.url, table: "loaded" }, context, async (sink) => {
        const records = Array.from({ length: 100 }, (_, id) => record({ id }));
        await call(sink, records);
        await call(sink, records.with(99, record({ id: "x" })));
      });
      const ways = await sql`select via, count(*) from loaded group by 1 order by 1`.values();
      assert.deepEqual(ways.map(String), ["copy,100", "inse,99"]);
    });
  }));
