// The client of steps accepts the servers that `curl --cacert` accepts, apart from X.509 version 1, and no others.

import assert from "node:assert/strict";
import { HttpClient } from "../../../lib/steps/http_client.ts";
import { succeeds } from "../../support/commands.ts";
import { serveHttps } from "../../support/https_server.ts";
import { needs } from "../../support/needs/mod.ts";
import { withTempDir } from "../../support/nodes.ts";
import { writeCertificates } from "../../support/openssl_certificates.ts";

/** The certificate of the server, the CA file, and the host if it is not `localhost`. */
const ACCEPTED =
  `usual ca, usual ca 127.0.0.1, usual usual, self self, self-ip self-ip 127.0.0.1, marked ca, cn ca,
ip ca 127.0.0.1, chained ca, chained middle, alone middle`;
/** Deno does not verify that the server has the key of such a certificate. */
const VERSION_1 = "v1 ca, v1 v1, v1-rsa ca, v1-ed ca, v1-384 ca, v1-chained ca";
const REFUSED =
  `usual twin, usual self, self self-twin, self self 127.0.0.1, marked twin, cn ca 127.0.0.1, ip ca, named ca,
expired ca, expired expired, client ca, alone ca, deep ca, by-leaf ca, by-leaf cn, outside limited,
v1 twin, v1 ca 127.0.0.1, v1-expired ca, v1-deep ca, v1-by-leaf ca, v1-by-leaf usual`;

async function compare(dir: string, pair: string, accepting: readonly string[]): Promise<void> {
  const [name, ca, host = "localhost"] = pair.split(" ");
  const paths: unknown[] = [];
  using server = await serveHttps(`${dir}/${name}`, (request, response) => {
    paths.push(request.url);
    response.end("accepted");
  });
  const url = `https://${host}:${server.port}`;
  await succeeds("curl", "--noproxy", "*", "--cacert", `${dir}/${ca}.crt`, `${url}/curl`);
  const client = new HttpClient({ url, tls: { ca: await Deno.readTextFile(`${dir}/${ca}.crt`) } });
  const result = await client.fetch(new URL("/step", url), {}).then((it) => it.text(), String);
  assert.deepEqual(paths, accepting, `${paths}: ${result}`);
  assert.match(
    result,
    accepting.includes("/step")
      ? /^accepted$/
      : /the certificate of \S+ is not trusted: .*set tls\./,
  );
}

Deno.test("a step and curl agree on each certificate", async (t) => {
  await needs("curl");
  await withTempDir(async (dir) => {
    await writeCertificates(dir);
    for (const pair of ACCEPTED.split(/,\s/)) {
      await t.step(pair, () => compare(dir, pair, ["/curl", "/step"]));
    }
    for (const pair of VERSION_1.split(/,\s/)) {
      await t.step(pair, () => compare(dir, pair, ["/curl"]));
    }
    for (const pair of REFUSED.split(/,\s/)) await t.step(pair, () => compare(dir, pair, []));
  });
});
