// What secures a node, while it runs: certificates that change, tokens that end, and bad input.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { connect as connectHttp2 } from "node:http2";
import { connect as connectTls } from "node:tls";
import { join } from "@std/path";
import { ServerCredentials, status as Code } from "@grpc/grpc-js";
import { GRPC_LIMITS } from "../../../lib/base/mod.ts";
import { tlsChannel } from "../../../lib/base/credentials/channel.ts";
import { filesBelow } from "../../../scripts/files.ts";
import { TestAuthority } from "../../support/certificates.ts";
import { GrpcClient } from "../../support/grpc_client.ts";
import { PROTOS, runCommand } from "../../support/nodes.ts";
import { ADMIN_TOKEN, bearer, type SecureNode, withSecureNode } from "../../support/secure_node.ts";
import { until, withTimeout } from "../../support/until.ts";
import { createPipeline } from "../../support/user_pipelines.ts";
import { collectPayloads, UserService } from "../../support/user_services.ts";

/** The common name of the certificate that the node shows on a new connection. */
function shownName(node: SecureNode): Promise<string> {
  const [host = "", port] = node.grpcAddress.split(":");
  return new Promise((resolve, reject) => {
    const options = { host, port: Number(port), rejectUnauthorized: false, ALPNProtocols: ["h2"] };
    const socket = connectTls(options, () => {
      resolve(String(socket.getPeerCertificate().subject.CN));
      socket.destroy();
    });
    socket.on("error", reject);
  });
}

Deno.test("a renewed certificate and a new CA are used without a restart or a lost connection", () =>
  withSecureNode(async (node) => {
    using client = node.connect();
    const watch = client.watch(
      PROTOS.registry.WatchServices,
      { bookmarks: true },
      bearer(ADMIN_TOKEN),
    );
    await watch.first(1);
    assert.equal(await shownName(node), "node-1");

    // Both authorities are valid while clients change over.
    const next = await TestAuthority.create(join(node.dir, "next"));
    const files = await next.node("node-1-renewed");
    const certs = join(node.dir, "certs");
    const bundle = [next.authority.pem.cert, await Deno.readTextFile(node.client.ca)].join("\n");
    await Deno.copyFile(files.key, join(certs, "node-1.key"));
    await Deno.copyFile(files.cert, join(certs, "node-1.crt"));
    await Deno.writeTextFile(join(certs, "ca.crt"), bundle);
    await until("the node shows the new certificate", async () => {
      return await shownName(node) === "node-1-renewed" || undefined;
    });
    using renewed = node.connect(await next.client("client"));
    const service = { identity: { service_id: "a", name: "a", service_type: "SERVICE_TYPE_SINK" } };
    const endpoint = { host: "127.0.0.1", port: 1 };
    await renewed.call(
      PROTOS.registry.Register,
      { ...service, endpoint } as never,
      bearer(ADMIN_TOKEN),
    );
    const [, event] = await watch.first(2);
    assert.equal(event?.service?.identity?.service_id, "a");
  }));

Deno.test("revoking a token ends its open streams", () =>
  withSecureNode(async (node) => {
    const metadata = bearer(await node.createToken({ name: "watcher", role: "ROLE_VIEWER" }));
    using client = node.connect();
    const watch = client.watch(PROTOS.registry.WatchServices, { bookmarks: true }, metadata);
    await watch.first(1);
    await node.call(PROTOS.access.RevokeToken, { name: "watcher" });
    const { code, details } = await watch.ended;
    assert.deepEqual([code, details], [
      Code.UNAUTHENTICATED,
      "the token has been revoked or has expired",
    ]);
  }));

Deno.test("a limited source can push its own records only", () =>
  withSecureNode(async (node) => {
    const request = { name: "shop", role: "ROLE_SOURCE", only: ["shop*"] } as const;
    const metadata = bearer(await node.createToken({ ...request, only: [...request.only] }));
    using client = node.connect();
    const push = async (...sources: string[]) => {
      const records = sources.map((source_id) => ({ id: { source_id, sequence_number: 1 } }));
      const stream = client.bidi(PROTOS.source.PushRecords, metadata);
      stream.stream.write({ batch: { batch_id: "b", records } });
      const result = await Promise.race([stream.first(1).then(() => "acknowledged"), stream.ended]);
      stream.stream.cancel();
      return typeof result === "string" ? result : Code[result.code];
    };
    assert.equal(await push("shop-1"), "acknowledged");
    assert.equal(await push("billing"), "PERMISSION_DENIED");
    assert.equal(await push("shop-1", "billing"), "PERMISSION_DENIED");
  }));

Deno.test("a megabyte of headers closes only its own connection", () =>
  withSecureNode(async (node) => {
    using client = node.connect();
    const metadata = bearer("x".repeat(1_048_576));
    assert.notEqual(
      (await client.callError(PROTOS.registry.ListServices, {}, metadata)).code,
      Code.OK,
    );
    const { ca } = node.client;
    const url = `https://${node.httpAddress}/livez`;
    const curl = ["curl", "--silent", "--cacert", ca, "--header"];
    const large = await runCommand([...curl, `x: ${"x".repeat(100_000)}`, url]);
    assert.notEqual(large.stdout, '{"live":true}\n');
    const small = await runCommand([...curl, "x: x", url]);
    assert.equal(small.stdout, '{"live":true}\n', small.stderr);
    await node.call(PROTOS.registry.ListServices, {});
  }));

Deno.test("no secret is in logs, state, errors or the data directory", () =>
  withSecureNode(async (node) => {
    const token = await node.createToken({ name: "planted", role: "ROLE_VIEWER" });
    using client = node.connect();
    const errors: string[] = [];
    const forged = "forged-token-that-must-not-be-logged";
    for (const [method, secret] of [["DeletePipeline", token], ["GetMetrics", forged]] as const) {
      errors.push((await client.callError(PROTOS.admin[method], {}, bearer(secret))).message);
    }
    const ca = await Deno.readTextFile(node.client.ca);
    using http = Deno.createHttpClient({ caCerts: [ca] });
    const response = await fetch(`https://${node.httpAddress}/metrics?access_token=${token}`, {
      client: http,
    });
    assert.equal(response.status, 400);
    errors.push(await response.text());
    await node.process.stop();
    const dataDir = join(node.dir, "data");
    const files = filesBelow(dataDir).map((path) => Deno.readFileSync(join(dataDir, path)));
    const texts = [
      ...files.map((bytes) => new TextDecoder("latin1").decode(bytes)),
      node.process.describe(),
      ...errors,
    ];
    const key = (await Deno.readTextFile(join(node.dir, "certs", "node-1.key"))).split("\n")[1] ??
      "";
    for (
      const secret of [token, token.replace("conveyor_", ""), forged, ADMIN_TOKEN, key, SECRET]
    ) {
      assert.ok(secret.length > 20);
      assert.equal(texts.findIndex((text) => text.includes(secret)), -1, secret);
    }
    // The search does find what is there.
    assert.ok(texts.some((text) => text.includes("planted")));
  }, [`--config=${CONFIG}`]));

const SECRET = "the-secret-that-the-nodes-of-this-cluster-share";
const CONFIG = await Deno.makeTempFile({ suffix: ".yaml" });
await Deno.writeTextFile(CONFIG, `cluster: { secret: "${SECRET}" }\n`);

Deno.test(
  "a node and its services verify each other's certificates",
  () =>
    withSecureNode(async (node) => {
      const { ca, cert, key } = await node.authority.node("warehouse");
      const [caPem, certPem, keyPem] = [ca, cert, key].map((path) =>
        Buffer.from(Deno.readFileSync(path))
      );
      const pair = { cert_chain: certPem!, private_key: keyPem! };
      const payloads: string[] = [];
      const write = collectPayloads((batch) => payloads.push(...batch));
      const credentials = ServerCredentials.createSsl(caPem!, [pair], true);
      using sink = await UserService.sink(write, 0, { credentials });
      const endpoint = { host: "127.0.0.1", port: sink.port, use_tls: true, useTls: true };
      await createPipeline(node, {
        id: "orders",
        edges: [["shop", "warehouse"]],
        services: { warehouse: { endpoint } },
      });
      using client = node.connect();
      const stream = client.bidi(PROTOS.source.PushRecords, bearer(ADMIN_TOKEN));
      const payload = new TextEncoder().encode("an order") as never;
      const records = [{ id: { source_id: "shop", sequence_number: 1 }, payload }];
      stream.stream.write({ batch: { batch_id: "b", records } });
      await until("the record is delivered", () => payloads.length > 0 || undefined);
      assert.deepEqual(payloads, ["an order"]);
      stream.stream.cancel();
    }),
);

Deno.test("a certificate has the role that was given to its name, until that is revoked", () =>
  withSecureNode(async (node) => {
    using client = node.connect();
    const list = () => client.call(PROTOS.registry.ListServices, {});
    await assert.rejects(list(), /UNAUTHENTICATED: certificate "client" has no role/);
    await node.createToken({ name: "client", role: "ROLE_VIEWER", certificate: true });
    await list();
    await assert.rejects(client.call(PROTOS.access.ListTokens, {}), /PERMISSION_DENIED/);
    const { events } = await node.call(PROTOS.access.ListAuditEvents, {});
    assert.equal(events[0]?.client, "client");
    await node.call(PROTOS.access.RevokeToken, { name: "client" });
    await assert.rejects(list(), /UNAUTHENTICATED/);
  }));

Deno.test("a client without a token that never finishes its requests loses its connection", () =>
  withSecureNode(async (node) => {
    const [ca, cert, key] = [node.client.ca, node.client.cert, node.client.key]
      .map((path) => Deno.readTextFileSync(path));
    const options = { ca, cert, key, servername: "localhost", maxSessionMemory: 1_000 };
    const session = connectHttp2(`https://${node.grpcAddress}`, options).on("error", () => {});
    const closed = new Promise((resolve) => session.on("close", resolve));
    const unfinished = Buffer.alloc(4_096);
    unfinished.writeUInt32BE(unfinished.length, 1);
    for (let sent = 0; sent <= GRPC_LIMITS.anonymousBytes / 1_000; sent += unfinished.length) {
      session.request({
        ":method": "POST",
        ":path": "/grpc.health.v1.Health/Check",
        "content-type": "application/grpc",
        "grpc-encoding": "gzip",
      }).on("error", () => {}).write(unfinished);
    }
    await withTimeout("the node closes the connection", closed);
    await node.call(PROTOS.registry.ListServices, {});
  }));

Deno.test("with TLS but without a CA, a token is all that clients need", () =>
  withSecureNode(async (node) => {
    const ca = await Deno.readTextFile(node.client.ca);
    using client = new GrpcClient(
      node.grpcAddress,
      tlsChannel("127.0.0.1", { ca: Buffer.from(ca) }),
    );
    await client.call(PROTOS.registry.ListServices, {}, bearer(ADMIN_TOKEN));
    await assert.rejects(client.call(PROTOS.registry.ListServices, {}), /UNAUTHENTICATED/);
    using http = Deno.createHttpClient({ caCerts: [ca] });
    const headers = { authorization: `Bearer ${ADMIN_TOKEN}` };
    const response = await fetch(`https://${node.httpAddress}/api/session`, {
      client: http,
      headers,
    });
    assert.equal(response.status, 200, await response.text());
  }, ["--tls-ca="]));
