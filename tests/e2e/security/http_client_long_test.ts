import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { text } from "node:stream/consumers";
import type { TLSSocket } from "node:tls";
import { gzipSync } from "node:zlib";
import { serveHttps } from "../../support/https_server.ts";
import { needs } from "../../support/needs/mod.ts";
import { writeCertificates } from "../../support/openssl_certificates.ts";
import { HttpClient } from "../../../lib/steps/http_client.ts";
import type { TlsOption } from "../../../lib/steps/tls_option.ts";

const showClient: RequestListener = ({ socket }, response) =>
  response.end((socket as TLSSocket).getPeerCertificate()?.subject?.CN ?? "anonymous");

function get(url: string, tls?: TlsOption, ownUrl = url): Promise<string> {
  return new HttpClient({ url: ownUrl, tls }).fetch(new URL(url), {}).then((it) => it.text()).catch(
    String,
  );
}

function setVariable(name: string, value: string): Disposable {
  const previous = Deno.env.get(name);
  Deno.env.set(name, value);
  return {
    [Symbol.dispose]: () =>
      previous === undefined ? Deno.env.delete(name) : Deno.env.set(name, previous),
  };
}

Deno.test("the client of steps", async (t) => {
  await needs("curl");
  using stack = new DisposableStack();
  const dir = stack.adopt(
    await Deno.makeTempDir(),
    (it) => Deno.removeSync(it, { recursive: true }),
  );
  await writeCertificates(dir);
  const read = (name: string): string => Deno.readTextFileSync(`${dir}/${name}`);
  const ca = read("ca.crt");
  const pair = { cert: read("client.crt"), key: read("client.key") };

  await t.step("refuses a server without the key of its certificate of version 1", async () => {
    using server = await serveHttps(`${dir}/v1`, showClient, { key: read("twin.key") });
    assert.match(await get(server.url, { ca }), /it must have X.509 version 3/);
  });

  await t.step("says without tls what is wrong with a certificate", async () => {
    using server = await serveHttps(`${dir}/v1`, showClient);
    assert.match(await get(server.url), /is not trusted: it must have X.509 version 3/);
  });

  await t.step("refuses a name that it cannot compare with the constraints of a CA", async () => {
    const cases = [["cn-outside", /has constraints/], ["v1-outside", /version 3/]] as const;
    for (const [name, reason] of cases) {
      using server = await serveHttps(`${dir}/${name}`, showClient);
      assert.match(await get(server.url, { ca: read("limited.crt") }), reason);
    }
  });

  await t.step("reads large headers, and the status of a success with malformed ones", async () => {
    using large = await serveHttps(
      `${dir}/named`,
      (_, it) => it.setHeader("x", "x".repeat(20_000)).end("ok"),
    );
    assert.equal(await get(large.url, { insecure: true }), "ok");
    using twice = await serveHttps(`${dir}/named`, ({ socket }) => {
      socket.write("HTTP/1.1 201 Created\r\ncontent-length: 2\r\ncontent-length: 2\r\n\r\nok");
    });
    const client = new HttpClient({ url: twice.url, tls: { insecure: true } });
    const response = await client.fetch(new URL(twice.url), {});
    assert.equal(response.status, 201);
    await assert.rejects(response.text(), /Parse Error/);
  });

  await t.step("relaxes the check only for the own origin", async () => {
    using server = await serveHttps(`${dir}/named`, showClient);
    for (const tls of [{ ca, serverName: "a.example.test" }, { insecure: true }]) {
      assert.equal(await get(server.url, tls), "anonymous");
      assert.match(await get(server.url, tls, "https://localhost"), /not trusted.*another origin/);
    }
    assert.match(await get(server.url, { ca }), /\*\.example\.test.*set tls.serverName/);
  });

  await t.step("shows its certificate only to the own origin", async () => {
    const asking = { ca, requestCert: true, rejectUnauthorized: false };
    using server = await serveHttps(`${dir}/usual`, showClient, asking);
    assert.equal(await get(server.url, { ca, ...pair }), "client");
    assert.equal(await get(server.url, { ca, ...pair }, "https://localhost"), "anonymous");
    assert.match(
      await get(server.url, { ...pair, key: read("ca.key") }),
      /tls.key: does not belong/,
    );
  });

  await t.step("reads the files of the variables for each connection", async () => {
    using server = await serveHttps(`${dir}/self`, showClient);
    for (const name of ["SSL_CERT_FILE", "DENO_CERT"]) {
      using _ = setVariable(name, `${dir}/${name}`);
      assert.match(await get(server.url, true), /no known CA has signed it.*set tls.ca/);
      await Deno.writeTextFile(`${dir}/${name}`, read("self.crt"));
      assert.equal(await get(server.url, true), "anonymous");
      assert.match(await get(server.url, { ca }), /not trusted/);
    }
  });

  await t.step("accepts the CA of SSL_CERT_FILE without tls, once the file has it", async () => {
    using server = await serveHttps(`${dir}/usual`, showClient);
    using _ = setVariable("SSL_CERT_FILE", `${dir}/bundle`);
    const client = new HttpClient({ url: server.url });
    const send = () => client.fetch(new URL(server.url), {}).then((it) => it.text());
    await assert.rejects(send(), /no known CA has signed it.*set tls.ca/);
    await Deno.writeTextFile(`${dir}/bundle`, ca);
    assert.equal(await send(), "anonymous");
  });

  await t.step("reaches a server through a proxy without tls", async () => {
    using server = await serveHttps(`${dir}/usual`, showClient);
    await using proxy = createServer().listen(0, "127.0.0.1");
    const asked: unknown[] = [];
    proxy.on("connect", ({ url }, socket) => {
      asked.push(url);
      socket.destroy();
    });
    await once(proxy, "listening");
    using stack = new DisposableStack();
    for (const name of ["NO_PROXY", "no_proxy"]) stack.use(setVariable(name, ""));
    stack.use(
      setVariable("HTTPS_PROXY", `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`),
    );
    // Other authorities make a new client, which reads the variables.
    stack.use(setVariable("SSL_CERT_FILE", `${dir}/limited.crt`));
    await get(server.url);
    assert.deepEqual(asked, [new URL(server.url).host]);
  });

  await t.step("sends large bodies over one connection", async () => {
    const sockets = new Set<unknown>();
    using server = await serveHttps(`${dir}/usual`, async (request, response) => {
      sockets.add(request.socket);
      const echo = `${request.headers.authorization} ${await text(request)}`;
      response.setHeader("content-encoding", "gzip").end(gzipSync(echo, { level: 0 }));
    });
    const url = server.url.replace("//", "//a%40b:c@");
    const client = new HttpClient({ url, tls: { ca } });
    for (const body of ["é".repeat(2_000_000), "", "x"]) {
      const response = await client.fetch(new URL(url), { method: "POST", body });
      assert.ok(await response.text() === `Basic ${btoa("a@b:c")} ${body}`);
    }
    assert.equal(sockets.size, 1);
  });

  await t.step("fails if a body breaks off", async () => {
    using server = await serveHttps(`${dir}/usual`, (_, response) => {
      response.write(Buffer.alloc(10), () => response.destroy());
    });
    assert.match(await get(server.url, { ca }), /^Error: (aborted|socket hang up)/);
  });

  await t.step("reaches a server through a proxy", async () => {
    using server = await serveHttps(`${dir}/usual`, showClient);
    await using proxy = createServer().listen(0, "127.0.0.1");
    using tunnels = new DisposableStack();
    proxy.on("connect", ({ headers }, socket) => {
      tunnels.defer(() => socket.destroy());
      socket.on("error", () => socket.destroy());
      if (headers["proxy-authorization"] === undefined) {
        return void socket.end("HTTP/1.1 407 No\r\n\r\n");
      }
      socket.write("HTTP/1.1 200 OK\r\n\r\n");
      socket.pipe(connect(server.port, "127.0.0.1").on("error", () => socket.destroy())).pipe(
        socket,
      );
    });
    await once(proxy, "listening");
    const address = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    for (const name of ["NO_PROXY", "no_proxy"]) tunnels.use(setVariable(name, ""));
    tunnels.use(setVariable("HTTPS_PROXY", `http://a:b@${address}`));
    assert.equal(await get(server.url, { ca }), "anonymous");
    tunnels.use(setVariable("HTTPS_PROXY", address));
    assert.match(await get(server.url, { ca }), /the proxy \S+ responded with 407/);
    tunnels.use(setVariable("NO_PROXY", "localhost"));
    assert.equal(await get(server.url, { ca }), "anonymous");
  });
});
