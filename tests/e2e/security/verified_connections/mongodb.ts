import assert from "node:assert/strict";
import { MongoClient } from "mongodb";
import { withFolder } from "../../../../lib/steps/fixtures_test.ts";
import { TestAuthority } from "../../../support/certificates.ts";
import { once, writeManifest } from "../../../support/jobs.ts";
import { TestMongo } from "../../../support/servers/mongodb.ts";
import {
  assertRefused,
  assertWorks,
  type Client,
  contextOf,
  PASSWORD,
  PAYLOAD,
  sinkOf,
} from "./clients.ts";
import { PUBLIC_IP, tap } from "./network.ts";

const NO_TLS = /a public address needs TLS, and the server offers none.* add tls=false to the URL/;

function sinkAt(address: string, query: string = "", login: object = {}): Client {
  return sinkOf("mongodb", {
    url: `mongodb://${address}/shop?${query}`,
    collection: "t",
    ...login,
  });
}

Deno.test("MongoDB gets plain text only in a private network, and never with the password", async () => {
  await using mongo = await TestMongo.start();
  using wire = await tap(mongo.servers[0]!.port);
  const context = contextOf(".");
  for (const host of ["public.test", PUBLIC_IP]) {
    await assertRefused(sinkAt(`${host}:${wire.port}`), context, NO_TLS);
  }
  const login = { username: "me", password: { env: "PASSWORD" } };
  const withPassword = sinkAt(
    `private.test:${wire.port}`,
    "authMechanism=PLAIN&authSource=$external",
    login,
  );
  await assertRefused(withPassword, context, /authMechanism=PLAIN needs TLS.* add tls=false/);
  assert.doesNotMatch(await wire.take(), new RegExp(`${PASSWORD}|${PAYLOAD}|admin`));
  for (const host of ["private.test", "both.test"]) {
    await assertWorks(sinkAt(`${host}:${wire.port}`), context);
  }
  await assertWorks(sinkAt(`public.test:${wire.port}`, "tls=false"), context);
  assert.ok((await wire.take()).includes(PAYLOAD));
});

Deno.test("a member of MongoDB that a private one names is judged by its own address", async () => {
  await using mongo = await TestMongo.start(["--replSet=set"]);
  const { address, port } = mongo.servers[0]!;
  using wire = await tap(port);
  await using direct = new MongoClient(`mongodb://${address}/?directConnection=true`);
  const members = [{ _id: 0, host: `${PUBLIC_IP}:${wire.port}` }];
  await direct.db("admin").command({ replSetInitiate: { _id: "set", members } });
  await assertWorks(sinkAt(`private.test:${wire.port}`, "tls=false"), contextOf("."));
  await assertRefused(sinkAt(`private.test:${wire.port}`), contextOf("."), NO_TLS);
  assert.equal((await direct.db("shop").collection("t").find().toArray()).length, 1);
});

Deno.test("MongoDB at a public address is verified", () =>
  withFolder(async (folder) => {
    const tls = await (await TestAuthority.create(folder)).node("public.test");
    const pems = await Promise.all([tls.cert, tls.key].map((path) => Deno.readTextFile(path)));
    await Deno.writeTextFile(`${folder}/server.pem`, pems.join("\n"));
    await using mongo = await TestMongo.start([
      "--tlsMode=allowTLS",
      `--tlsCertificateKeyFile=${folder}/server.pem`,
      `--tlsCAFile=${tls.ca}`,
      "--tlsAllowConnectionsWithoutCertificates",
    ]);
    using wire = await tap(mongo.servers[0]!.port);
    const address = `public.test:${wire.port}`;
    await assertRefused(
      sinkAt(address),
      contextOf(folder),
      /no known CA .* set tls.ca .* add tls=false/,
    );
    await Deno.writeTextFile(`${folder}/a.jsonl`, `{"note":"${PAYLOAD}"}\n`);
    const sink = `{ mongodb: { url: "mongodb://${address}/shop", collection: t } }`;
    await writeManifest(folder, `source: { file: a.jsonl }, sink: ${sink}`);
    Deno.env.set("SSL_CERT_FILE", tls.ca);
    const { code, err } = await once(folder).finally(() => Deno.env.delete("SSL_CERT_FILE"));
    assert.equal(code, 0, err);
    assert.deepEqual(await mongo.read("t"), [`{"note":"${PAYLOAD}"}`]);
    assert.ok(!(await wire.take()).includes(PAYLOAD));
  }));
