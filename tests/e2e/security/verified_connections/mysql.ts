import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { withFolder } from "../../../../lib/steps/fixtures_test.ts";
import { TestAuthority } from "../../../support/certificates.ts";
import { copy } from "../../../support/jobs.ts";
import { type Flavor, TestMysql } from "../../../support/mysql/start.ts";
import {
  assertRefused,
  assertWorks,
  type Client,
  contextOf,
  PASSWORD,
  PAYLOAD,
  sqlClients,
} from "./clients.ts";
import { listen, PUBLIC_IP, PUBLIC_IPV6, tap, type Wire } from "./network.ts";

async function start(flavor: Flavor, flags: readonly string[] = []): Promise<TestMysql> {
  const server = await TestMysql.start(flavor, flags);
  await server.run(`create user loader@localhost identified by '${PASSWORD}';
    grant all on *.* to loader@localhost; create table t (id int auto_increment primary key, note text)`);
  return server;
}

function clientsAt({ port }: Wire, host: string, query: string = ""): [Client, ...Client[]] {
  return sqlClients("mysql", `mysql://loader@${host}:${port}/test?${query}`);
}

Deno.test("a stock MySQL works in a private network, and needs a decision at a public address", async () => {
  await using server = await start("MySQL");
  using wire = await tap(server.port);
  const context = contextOf(server.dir);
  for (const client of clientsAt(wire, "private.test")) await assertWorks(client, context);
  for (const client of clientsAt(wire, "public.test")) {
    await assertRefused(
      client,
      context,
      /not trusted.* add ssl-ca=FILE to the URL.* add ssl-mode=required/,
    );
  }
  await Deno.writeTextFile(`${server.dir}/a.csv`, "id\n1\n");
  const url = `mysql://loader:${PASSWORD}@public.test:${wire.port}/test`;
  const { err } = await copy(server.dir, ["a.csv", url]);
  assert.match(err, /add ssl-ca=FILE to the URL/);
  assert.doesNotMatch(err, /tls\.ca/, "the stock certificate has no name that tls.ca accepts");
  await Deno.copyFile(`${server.dir}/data/ca.pem`, `${server.dir}/ca.pem`);
  await assertWorks(clientsAt(wire, "public.test", `ssl-ca=${server.dir}/ca.pem`)[0], context);
  await assertWorks(clientsAt(wire, "public.test", "ssl-mode=required")[0], context);
  assert.doesNotMatch(await wire.take(), new RegExp(`${PASSWORD}|${PAYLOAD}|loader`));
});

Deno.test("a MariaDB without TLS works in a private network, and gets nothing at a public address", async () => {
  await using server = await start("MariaDB");
  using wire = await tap(server.port);
  const context = contextOf(server.dir);
  for (const host of ["private.test", "both.test"]) {
    await assertWorks(clientsAt(wire, host)[0], context);
  }
  const sent = await wire.take();
  assert.ok(sent.includes(PAYLOAD) && !sent.includes(PASSWORD));
  for (const host of ["public.test", `[${PUBLIC_IPV6}]`, "localhost:1,public.test"]) {
    await assertRefused(
      clientsAt(wire, host)[0],
      context,
      /offers no TLS.* add ssl-mode=disabled&get-server-public-key=true to the URL/,
    );
  }
  assert.equal(await wire.take(), "");
  await assertWorks(clientsAt(wire, "public.test", "ssl-mode=disabled")[0], context);
});

Deno.test("the remedy for a MySQL without TLS works at the first login", async () => {
  await using server = await start("MySQL", ["--tls-version="]);
  using wire = await tap(server.port);
  await Deno.writeTextFile(`${server.dir}/a.csv`, "id\n1\n");
  const url = `mysql://loader:${PASSWORD}@public.test:${wire.port}/test`;
  const { err } = await copy(server.dir, ["a.csv", url]);
  const remedy = /offers no TLS.* add (\S+) to the URL/.exec(err)?.[1];
  const loaded = await copy(server.dir, ["a.csv", `${url}?${remedy}`]);
  assert.equal(loaded.code, 0, loaded.err);
  assert.ok(!(await wire.take()).includes(PASSWORD));
});

Deno.test("MariaDB with a CA of the system needs its name, and has TLS on a Unix socket", () =>
  withFolder(async (folder) => {
    const tls = await (await TestAuthority.create(folder)).node("public.test");
    await using server = await start("MariaDB", [`--ssl-cert=${tls.cert}`, `--ssl-key=${tls.key}`]);
    using wire = await tap(server.port);
    await Deno.writeTextFile(`${folder}/a.csv`, "id\n1\n");
    const load = (host: string, query: string = "", ...flags: string[]) => {
      const url = `mysql://loader:${PASSWORD}@${host}:${wire.port}/test?${query}`;
      return copy(folder, ["a.csv", url, "--replace", ...flags], {
        env: { SSL_CERT_FILE: tls.ca },
      });
    };
    assert.equal((await load("public.test")).code, 0);
    for (const host of ["other.test", PUBLIC_IP]) {
      assert.match((await load(host)).err, /for another name.* add ssl-mode=required/);
    }
    await server.run("alter user loader@localhost require ssl");
    const overSocket = await load(
      "public.test",
      `socket=${server.dir}/socket`,
      "--write",
      "tls=true",
    );
    assert.equal(overSocket.code, 0, overSocket.err);
  }));

async function assertRefusesPlugin(plugin: string, message: RegExp): Promise<void> {
  const packet = (number: number, text: string): Buffer =>
    Buffer.concat([Buffer.from([text.length, 0, 0, number]), Buffer.from(text, "latin1")]);
  // The flags offer the plugins of protocol 4.1, and no TLS.
  const greeting = `\n8.4.0\0\x01\0\0\0abcdefgh\0\x01\x82\x2d\x02\0\x08\0\x15${"\0".repeat(10)}` +
    "ijklmnopqrst\0mysql_clear_password\0";
  using wire = await listen((client) => {
    client.write(packet(0, greeting));
    client.once("data", () => client.write(packet(2, `\xfe${plugin}\0`)));
    return [];
  });
  const [[kind, options]] = clientsAt(wire, "private.test");
  const inspection = kind.inspect!(
    { ...options, password: PASSWORD },
    contextOf("."),
    new AbortController().signal,
  );
  await assert.rejects(inspection, message);
  const sent = await wire.take();
  assert.ok(sent.includes("loader") && !sent.includes(PASSWORD));
}

Deno.test("MySQL gets no password by mysql_clear_password", () =>
  assertRefusesPlugin(
    "mysql_clear_password",
    /in clear text .* use an account with caching_sha2_password/,
  ));

Deno.test("MySQL gets no password by an unknown plugin", () =>
  assertRefusesPlugin("dialog", /plugin dialog, which is not supported; use an account with/));
