// Jobs reach a server with a self-signed certificate, which requires one of the client.

import assert from "node:assert/strict";
import { once as nextEvent } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { text } from "node:stream/consumers";
import { createServer } from "node:tls";
import { serveHttps } from "../../support/https_server.ts";
import { copy, jobFolder, once, read, writeManifest } from "../../support/jobs.ts";
import { needs } from "../../support/needs/mod.ts";
import { writeCertificates } from "../../support/openssl_certificates.ts";
import { AWS_TEST_ENV } from "../../support/s3/mock.ts";
import { startMinio, testWithLakeTools } from "../../support/s3/tools.ts";

const PAIR = "cert: { file: client.crt }, key: { file: client.key }";
const TLS = `tls: { ca: { file: self.crt }, ${PAIR} }`;
const ROW = '{"id":1}\n';
const BODIES: Readonly<Record<string, string>> = {
  "/token": '{"access_token":"granted"}',
  "/items": '[{"id":1}]',
  "/names/1": '{"name":"Ada"}',
  "/rows.jsonl": ROW,
};

Deno.test("every step that sends requests has the option tls", async (t) => {
  await needs("curl");
  await using folder = await jobFolder({ secret: "the secret of the client" });
  const dir = folder.path;
  await writeCertificates(dir);
  const posts: string[] = [];
  async function respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = await text(request);
    if (request.url === "/posts") posts.push(`${request.headers.authorization} ${body}`);
    response.end(BODIES[request.url ?? ""]);
  }
  const requiring = { ca: await read(dir, "ca.crt"), requestCert: true };
  using server = await serveHttps(`${dir}/self`, respond, requiring);
  using issuer = await serveHttps(`${dir}/self`, respond, requiring);

  await t.step("poll, lookup, the sink and their tokens", async () => {
    const client = "clientId: a, clientSecret: { file: secret }";
    const own = `${TLS}, oauth2: { tokenUrl: "${server.url}/token", ${client} }`;
    const apart = `${TLS}, oauth2: { tokenUrl: "${issuer.url}/token", ${client}, ${TLS} }`;
    await writeManifest(
      dir,
      [
        `source: { poll: { url: "${server.url}/items", ${own} } }`,
        `steps: [{ lookup: { http: { url: "${server.url}/names/\${record.json.id}", ${apart} }, into: user } }]`,
        `sink: { http: { url: "${server.url}/posts", ${apart} } }`,
      ].join(", "),
    );
    const { code, err } = await once(dir);
    assert.equal(code, 0, err);
    assert.deepEqual(posts, ['Bearer granted {"id":1,"user":{"name":"Ada"}}']);
  });

  await t.step("a job ends at once if its sink is not trusted", async () => {
    await writeManifest(
      dir,
      `source: { generate: { count: 1 } }, sink: { http: { url: "${server.url}", tls: { ${PAIR} } } }`,
    );
    const { code, err } = await once(dir);
    assert.equal(code, 1);
    assert.match(err, /the certificate of localhost:\d+ is not trusted: .*set tls.ca/);
  });

  await t.step("copy", async () => {
    const pair = ["--read=tls.cert=client.crt", "--read=tls.key=client.key"];
    const args = [`${server.url}/rows.jsonl`, "out.jsonl", "--replace", ...pair];
    assert.match((await copy(dir, args)).err, /is not trusted: .*--read tls.ca=/s);
    const { err } = await copy(dir, [...args, "--read=tls.insecure=true"]);
    assert.match(err, /accepts any certificate/);
    assert.equal(await read(dir, "out.jsonl"), ROW);
  });
});

testWithLakeTools(
  "copy writes to and reads from a store with a self-signed certificate",
  async () => {
    await using folder = await jobFolder({ "in.jsonl": ROW.repeat(200_000) });
    const dir = folder.path;
    await writeCertificates(dir);
    await using minio = await startMinio(dir);
    const pair = { cert: await read(dir, "self.crt"), key: await read(dir, "self.key") };
    await using front = createServer(pair, (socket) => {
      const store = connect(Number(new URL(minio.endpoint).port), "127.0.0.1");
      socket.on("error", () => store.destroy()).on("close", () => store.destroy());
      socket.pipe(store.on("error", () => socket.destroy())).pipe(socket);
    }).listen(0, "127.0.0.1");
    await nextEvent(front, "listening");
    const endpoint = `https://localhost:${(front.address() as AddressInfo).port}`;
    const env = { ...AWS_TEST_ENV, AWS_ENDPOINT_URL: endpoint, AWS_ENDPOINT_URL_S3: endpoint };
    const object = "s3://lake/rows.jsonl";
    assert.match(
      (await copy(dir, ["in.jsonl", object], { env })).err,
      /is not trusted: .*--write tls.ca=/s,
    );
    for (
      const { code, err } of [
        await copy(dir, ["in.jsonl", object, "--write=tls.ca=self.crt"], { env }),
        await copy(dir, [object, "a.jsonl", "--read=tls.insecure=true"], { env }),
        await copy(dir, [object, "b.jsonl"], { env: { ...env, SSL_CERT_FILE: "self.crt" } }),
      ]
    ) assert.equal(code, 0, err);
    for (const name of ["a.jsonl", "b.jsonl"]) {
      assert.ok(
        await read(dir, name) === await read(dir, "in.jsonl"),
      );
    }
  },
);
