import assert from "node:assert/strict";
import { until } from "../../../tests/support/until.ts";
import { ConveyorError, HTTP_LIMITS } from "../../base/mod.ts";
import { systemTimers } from "../../base/system.ts";
import { silentLogger } from "../../base/telemetry/mod.ts";
import { PostRoutes } from "./post_routes.ts";
import type { Readiness } from "./readiness.ts";
import { type HttpServer, type HttpServerOptions, startHttpServer } from "./server.ts";

const READY: Readiness = { ready: true, checks: [{ name: "running", ok: true }] };

async function withServer(
  body: (server: HttpServer, url: string) => Promise<void>,
  options: { getReadiness?: () => Promise<Readiness>; text?: () => Promise<string> } = {},
  more: Partial<HttpServerOptions> = {},
): Promise<void> {
  const server = await startHttpServer({
    host: "127.0.0.1",
    port: 0,
    getReadiness: options.getReadiness ?? (() => Promise.resolve(READY)),
    metrics: {
      contentType: "text/plain; version=0.0.4",
      text: options.text ?? (() => Promise.resolve("up 1\n")),
    },
    logger: silentLogger(),
    ...more,
  });
  try {
    await body(server, `http://${server.address}`);
  } finally {
    await server.stop();
  }
}

async function get(url: string, init: RequestInit = {}): Promise<[number, string]> {
  const response = await fetch(url, init);
  return [response.status, await response.text()];
}

/** Sends a raw request and returns everything received until the server closes the connection. */
async function sendRaw(server: HttpServer, request: string): Promise<string> {
  const [hostname = "", port] = server.address.split(":");
  const connection = await Deno.connect({ hostname, port: Number(port) });
  try {
    await connection.write(new TextEncoder().encode(request));
    return await new Response(connection.readable).text();
  } catch {
    return "";
  }
}

Deno.test("only /livez, /readyz and /metrics are served", () =>
  withServer(async (_server, url) => {
    assert.deepEqual(await get(`${url}/livez`), [200, '{"live":true}\n']);
    assert.deepEqual(await get(`${url}/readyz?verbose`), [200, `${JSON.stringify(READY)}\n`]);
    assert.deepEqual(await get(`${url}/metrics`), [200, "up 1\n"]);
    for (const path of ["/", "/metrics/", "/toString", "/__proto__", "/livezz"]) {
      assert.equal((await get(url + path))[0], 404, path);
    }
  }));

Deno.test("only GET and HEAD are allowed, and a request body is not parsed as another request", () =>
  withServer(async (server, url) => {
    const head = await fetch(`${url}/metrics`, { method: "HEAD" });
    assert.deepEqual([head.status, await head.text()], [200, ""]);
    assert.equal(head.headers.get("content-length"), "5");
    for (const method of ["POST", "PUT", "DELETE", "OPTIONS"]) {
      const response = await fetch(`${url}/metrics`, { method });
      await response.body?.cancel();
      assert.deepEqual([response.status, response.headers.get("allow")], [405, "GET, HEAD"]);
    }
    const smuggled =
      "GET /livez HTTP/1.1\r\nhost: x\r\ncontent-length: 24\r\n\r\nGET /metrics HTTP/1.1\r\n\r\n";
    assert.equal((await sendRaw(server, smuggled)).match(/HTTP\/1\.1 /g)?.length, 1);
  }));

Deno.test("/readyz responds with 503 and the reason if the node is not ready", async () => {
  const checks = [{ name: "leader", ok: false, reason: "the cluster has no leader" }];
  const getReadiness = () => Promise.resolve({ ready: false, checks });
  await withServer(async (_server, url) => {
    const [status, body] = await get(`${url}/readyz`);
    assert.deepEqual([status, JSON.parse(body)], [503, { ready: false, checks }]);
  }, { getReadiness });
});

Deno.test("an internal error is reported without details", () =>
  withServer(async (_server, url) => {
    assert.deepEqual(await get(`${url}/metrics`), [500, "internal error\n"]);
    assert.equal((await get(`${url}/livez`))[0], 200);
  }, { text: () => Promise.reject(new Error("secret")) }));

Deno.test("malformed requests and oversized headers close only their own connection", () =>
  withServer(async (server, url) => {
    assert.equal(await sendRaw(server, "\x00\x01\x02garbage\r\n\r\n"), "");
    const request = (length: number) => {
      const line = "GET /livez HTTP/1.1\r\nconnection: close\r\nhost: x\r\nx: ";
      return `${line}${"a".repeat(length)}\r\n\r\n`;
    };
    assert.match(await sendRaw(server, request(HTTP_LIMITS.headerBytes - 200)), /^HTTP\/1\.1 200/);
    assert.equal(await sendRaw(server, request(HTTP_LIMITS.headerBytes)), "");
    assert.equal((await get(`${url}/livez`))[0], 200);
  }));

Deno.test("a connection beyond the limit replaces the oldest idle one", () =>
  withServer(async (server) => {
    const [hostname = "", port] = server.address.split(":");
    const open = () => Deno.connect({ hostname, port: Number(port) });
    const requestOn = async (connection: Deno.Conn): Promise<string> => {
      const request = "GET /livez HTTP/1.1\r\nhost: x\r\n\r\n";
      await connection.write(new TextEncoder().encode(request));
      const buffer = new Uint8Array(1_024);
      const length = await connection.read(buffer);
      return new TextDecoder().decode(buffer.subarray(0, length ?? 0));
    };
    const connections: Deno.Conn[] = [];
    try {
      for (let i = 0; i < HTTP_LIMITS.connections; i++) {
        const connection = await open();
        connections.push(connection);
        assert.match(await requestOn(connection), /^HTTP\/1\.1 200/);
      }
      const newest = await open();
      connections.push(newest);
      assert.match(await requestOn(newest), /^HTTP\/1\.1 200/);
      assert.doesNotMatch(await requestOn(connections[0]!).catch(() => ""), /^HTTP/);
    } finally {
      for (const connection of connections) connection.close();
    }
  }));

Deno.test("a port in use and an unavailable address have different error codes", () =>
  withServer(async (server) => {
    const start = (host: string, port: number) =>
      startHttpServer({
        host,
        port,
        getReadiness: () => Promise.resolve(READY),
        metrics: { contentType: "", text: () => Promise.resolve("") },
        logger: silentLogger(),
      });
    const code = (expected: string) => (error: unknown) =>
      error instanceof ConveyorError && error.code === expected;
    const port = Number(server.address.split(":")[1]);
    await assert.rejects(start("127.0.0.1", port), code("already_exists"));
    await assert.rejects(start("192.0.2.1", 0), code("unavailable"));
  }));

Deno.test("stopping the server closes open connections", () =>
  withServer(async (server) => {
    const [hostname = "", port] = server.address.split(":");
    const connection = await Deno.connect({ hostname, port: Number(port) });
    await connection.write(new TextEncoder().encode("GET /li"));
    await server.stop();
    assert.equal(await connection.read(new Uint8Array(1)).catch(() => null), null);
    connection.close();
  }));

Deno.test("a client that leaves within its body is no error of the node", async () => {
  const errors: string[] = [];
  const logger = Object.assign(Object.create(silentLogger()), {
    error: (text: string) => errors.push(text),
  });
  const started = Promise.withResolvers<void>();
  const ended = Promise.withResolvers<void>();
  const posts = new PostRoutes(() => Promise.resolve());
  posts.add("/push/a", async ({ body }) => {
    started.resolve();
    await Array.fromAsync(body).finally(ended.resolve);
    return { status: 200, body: "" };
  }, "a");
  await withServer(
    async (_, url) => {
      const connection = await Deno.connect({
        hostname: "127.0.0.1",
        port: Number(new URL(url).port),
      });
      await connection.write(
        new TextEncoder().encode("POST /push/a HTTP/1.1\r\nhost: x\r\ncontent-length: 9\r\n\r\n{"),
      );
      await started.promise;
      connection.close();
      await ended.promise;
      assert.equal((await get(`${url}/livez`))[0], 200);
    },
    {},
    { posts, logger },
  );
  assert.deepEqual(errors, []);
});

Deno.test("a stopping server answers an upload that ends after it has stopped listening", async () => {
  const posts = new PostRoutes(() => Promise.resolve());
  await posts.stop(0, systemTimers);
  await withServer(
    async (server, url) => {
      const address = { hostname: "127.0.0.1", port: Number(new URL(url).port) };
      const connection = await Deno.connect(address);
      const write = (text: string) => connection.write(new TextEncoder().encode(text));
      await write(
        "POST /push/a HTTP/1.1\r\nhost: x\r\nexpect: 100-continue\r\ncontent-length: 2\r\n\r\n",
      );
      await connection.read(new Uint8Array(100));
      const stopped = server.drain().then(() => server.stop());
      await until(
        "the port is closed",
        () => Deno.connect(address).then((it) => void it.close(), () => true),
      );
      await write("{}");
      assert.match(
        await new Response(connection.readable).text(),
        /^HTTP.1.1 503.*connection: close/s,
      );
      await stopped;
    },
    {},
    { posts, stopping: AbortSignal.abort() },
  );
});

Deno.test("a connection serves one post after another, and its close aborts the open one", async () => {
  const posts = new PostRoutes(() => Promise.resolve());
  const bodies: string[] = [];
  let open: AbortSignal | undefined;
  posts.add("/push/a", async ({ body, signal }) => {
    bodies.push(await new Response(ReadableStream.from(body)).text());
    if (bodies.length === 2) {
      open = signal;
      await until("the post is aborted", () => signal?.aborted || undefined);
    }
    return { status: 400, body: "refused\n" };
  });
  await withServer(
    async (_server, url) => {
      const address = { hostname: "127.0.0.1", port: Number(new URL(url).port) };
      const connection = await Deno.connect(address);
      const head = "POST /push/a HTTP/1.1\r\nhost: x\r\ncontent-length: 3\r\n\r\n";
      await connection.write(new TextEncoder().encode(`${head}one`));
      const response = new Uint8Array(4_096);
      await connection.read(response);
      assert.match(new TextDecoder().decode(response), /^HTTP.1.1 400.*connection: keep-alive/is);
      await connection.write(new TextEncoder().encode(`${head}two`));
      const signal = await until("the second post is read", () => open);
      assert.deepEqual([bodies, signal.aborted], [["one", "two"], false]);
      connection.close();
      await until("the post is aborted", () => signal.aborted || undefined);
    },
    {},
    { posts },
  );
});
