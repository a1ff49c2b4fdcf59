import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import postgres from "postgres";
import { withFolder } from "../../../../lib/steps/fixtures_test.ts";
import { TestAuthority } from "../../../support/certificates.ts";
import { copy } from "../../../support/jobs.ts";
import { type ServerOptions, TestPostgres } from "../../../support/postgres/start.ts";
import {
  assertRefused,
  assertWorks,
  type Client,
  contextOf,
  PASSWORD,
  PAYLOAD,
  sqlClients,
} from "./clients.ts";
import {
  listen,
  PRIVATE_IP,
  PRIVATE_IPV6,
  PUBLIC_IP,
  PUBLIC_IPV6,
  tap,
  type Wire,
} from "./network.ts";

const HBA = `host all postgres all trust
host all clear all password
host all hashed all md5
hostnossl all plain all scram-sha-256
host all scram all scram-sha-256
`;
/** All that a client sends before it knows whether the server has TLS. */
const ONLY_TLS_REQUESTS = new RegExp(
  `^(${Buffer.from("0000000804d2162f", "hex").toString("latin1")})+$`,
);

async function start(tls?: ServerOptions["tls"]): Promise<TestPostgres> {
  const server = await TestPostgres.start("server", {
    ...tls && { tls },
    hba: HBA,
    settings: ["wal_level = logical"],
  });
  const sql = postgres(server.url, { onnotice: () => {} });
  const users = ["clear", "plain", "scram"].map((it) =>
    `create user ${it} superuser password '${PASSWORD}';`
  );
  await sql.unsafe(`${users.join("")} set password_encryption = md5;
    create user hashed superuser password '${PASSWORD}';
    create table t (id serial primary key, note text)`).finally(() => sql.end());
  return server;
}

function clientsAt({ port }: Wire, login: string, query: string = ""): [Client, ...Client[]] {
  return sqlClients("postgres", `postgres://${login}:${port}/postgres?${query}`);
}

Deno.test("PostgreSQL without TLS", (test) =>
  withFolder(async (folder) => {
    await using server = await start();
    using wire = await tap(server.port);
    const context = contextOf(folder);
    const sink = (login: string, query?: string): Client => clientsAt(wire, login, query)[0];

    await test.step("works in a private network, which gets no password", async () => {
      for (const client of clientsAt(wire, "scram@private.test")) {
        await assertWorks(client, context);
      }
      for (const host of [PRIVATE_IP, `[${PRIVATE_IPV6}]`, `[::ffff:${PRIVATE_IP}]`, "both.test"]) {
        await assertWorks(sink(`hashed@${host}`), context);
      }
      const sent = await wire.take();
      assert.ok(sent.includes(PAYLOAD) && !sent.includes(PASSWORD));
    });

    await test.step("gets a password in clear text only on loopback or with a mode", async () => {
      for (const client of clientsAt(wire, "clear@private.test")) {
        await assertRefused(client, context, /in clear text.* add sslmode=disable to the URL/);
      }
      assert.ok(!(await wire.take()).includes(PASSWORD));
      await assertWorks(sink("clear@localhost"), context);
      await assertWorks(sink("clear@private.test", "sslmode=disable"), context);
      assert.ok((await wire.take()).includes(PASSWORD));
    });

    await test.step("gets no login at a public address, until a mode is stated", async () => {
      const refusal = /offers no TLS.* add sslmode=disable to the URL/;
      for (const client of clientsAt(wire, "scram@public.test")) {
        await assertRefused(client, context, refusal);
      }
      for (
        const host of [
          PUBLIC_IP,
          `[${PUBLIC_IPV6}]`,
          `[::ffff:${PUBLIC_IP}]`,
          "localhost:1,public.test",
        ]
      ) {
        await assertRefused(sink(`scram@${host}`), context, refusal);
      }
      await assertRefused(sink("scram@localhost", `hostaddr=${PUBLIC_IP}`), context, refusal);
      assert.match(await wire.take(), ONLY_TLS_REQUESTS);
      await assertWorks(sink("scram@public.test", "sslmode=disable"), context);
      await assertWorks(sink("scram@public.test"), contextOf(folder, { PGSSLMODE: "prefer" }));
    });

    await test.step("is judged by the address that answers, not by another of its name", async () => {
      using onlyPublic = await tap(server.port, PUBLIC_IPV6);
      await assertRefused(clientsAt(onlyPublic, "scram@both.test")[0], context, /offers no TLS/);
      assert.match(await onlyPublic.take(), ONLY_TLS_REQUESTS);
    });
  }));

Deno.test("PostgreSQL with TLS", (test) =>
  withFolder(async (folder) => {
    const tls = await (await TestAuthority.create(folder)).node("public.test");
    await TestAuthority.create(`${folder}/other`);
    await using server = await start(tls);
    using wire = await tap(server.port);
    const context = contextOf(folder);
    const sink = (login: string, query?: string): Client => clientsAt(wire, login, query)[0];
    const root = `sslrootcert=${tls.ca}`;

    await test.step("is verified at a public address, and each remedy works", async () => {
      await assertRefused(
        sink("clear@public.test"),
        context,
        /no known CA .* add sslmode=verify-full&sslrootcert=FILE to the URL.* add sslmode=require/,
      );
      await assertWorks(sink("clear@public.test", `sslmode=verify-full&${root}`), context);
      await assertWorks(sink("clear@public.test", "sslmode=require"), context);
      await assertWorks(sink("clear@public.test", root), context);
      await assertRefused(
        sink("clear@other.test", root),
        context,
        /another name .* add sslmode=verify-ca/,
      );
      await assertWorks(sink("clear@other.test", `sslmode=verify-ca&${root}`), context);
      await assertRefused(
        sink("plain@public.test", root),
        context,
        /pg_hba.conf .* add sslmode=disable/,
      );
      await assertWorks(sink("clear@private.test"), context);
      assert.doesNotMatch(await wire.take(), new RegExp(`${PASSWORD}|${PAYLOAD}|postgres`));
    });

    await test.step("gets no plain text in a private network if it fails sslrootcert", async () => {
      await assertWorks(sink("clear@private.test", root), context);
      const wrong = sink("clear@private.test", `sslrootcert=${folder}/other/ca.crt`);
      await assertRefused(wrong, context, /replace sslrootcert with sslmode=require/);
      assert.doesNotMatch(await wire.take(), new RegExp(`${PASSWORD}|postgres`));
    });

    await test.step("copy accepts the CAs of the system, and else names its flag", async () => {
      await Deno.writeTextFile(`${folder}/a.csv`, "id\n1\n");
      const load = (host: string, env: Record<string, string>, ...flags: string[]) => {
        const url = `postgres://scram:${PASSWORD}@${host}:${wire.port}/postgres`;
        return copy(folder, ["a.csv", url, "--replace", ...flags], { env });
      };
      const refused = await load("public.test", {});
      assert.equal(refused.code, 1);
      assert.match(refused.err, /add sslmode=require to the URL[^]*with copy: --write tls.ca=FILE/);
      assert.equal((await load("public.test", {}, "--write", "tls.ca=ca.crt")).code, 0);
      assert.equal((await load("public.test", { SSL_CERT_FILE: tls.ca })).code, 0);
      assert.match((await load(PUBLIC_IP, { SSL_CERT_FILE: tls.ca })).err, /for another name/);
    });
  }));

Deno.test("PostgreSQL gets no password in clear text by asking for its hash first", async () => {
  const answers = ["4e", "520000000c0000000501020304", "520000000800000003"];
  using wire = await listen((client) => {
    client.on("data", () => {
      const answer = answers.shift();
      if (answer === undefined) client.end();
      else client.write(Buffer.from(answer, "hex"));
    });
    return [];
  });
  const [[kind, options]] = clientsAt(wire, "me@private.test");
  const inspection = kind.inspect!(
    { ...options, password: PASSWORD },
    contextOf("."),
    new AbortController().signal,
  );
  await assert.rejects(inspection, /in clear text/);
  assert.ok(!(await wire.take()).includes(PASSWORD));
});
