// Calls every method and HTTP path as every role, and compares the results with docs/permissions.md.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { join } from "@std/path";
import { type Metadata, status as Code } from "@grpc/grpc-js";
import { ROLES } from "../../../lib/base/auth/mod.ts";
import type { RouteName } from "../../../lib/api/http/api/contract.ts";
import { toRequest } from "../../../lib/api/http/api/request.ts";
import { ROUTES } from "../../../lib/api/http/api/routes.ts";
import { PERMISSIONS_PAGE } from "../../../scripts/docs/permissions.ts";
import { ROOT } from "../../../scripts/program.ts";
import { TestAuthority } from "../../support/certificates.ts";
import type { GrpcClient } from "../../support/grpc_client.ts";
import { PROTOS } from "../../support/nodes.ts";
import { ADMIN_TOKEN, bearer, type SecureNode, withSecureNode } from "../../support/secure_node.ts";
import { HTTP_PERMISSIONS, METHOD_PERMISSIONS } from "../../../lib/api/table/mod.ts";

/** A watch that is allowed does not end by itself. */
const STREAM_DEADLINE_MS = 500;
/** A refused or unary call ends by itself, however slow the machine is. */
const DEADLINE_MS = 30_000;

type Method = { readonly path: string; readonly responseStream: boolean };

const UNARY_PATHS = new Set(
  Object.values(PROTOS)
    .flatMap((service) => Object.values(service) as Method[])
    .filter((method) => method.responseStream === false)
    .map((method) => method.path),
);

type Caller = { readonly name: string; readonly metadata: Metadata | undefined };

/** For each call on the page, the callers that its heading names. */
function documented(): ReadonlyMap<string, ReadonlySet<string>> {
  const page = Deno.readTextFileSync(join(ROOT, PERMISSIONS_PAGE));
  return new Map(
    page.split(/^## /m).slice(1).flatMap((section) => {
      const [heading = ""] = section.split("\n");
      const callers = new Set(heading === "anyone" ? ["anonymous", ...ROLES] : heading.split(", "));
      return [...section.matchAll(/^- `(.+)`$/gm)].map(([, call = ""]) => [call, callers] as const);
    }),
  );
}

/** Sends an empty request. On the wire, a unary call is a stream with one message. */
function statusOf(
  client: GrpcClient,
  path: string,
  metadata: Metadata | undefined,
  isAllowed: boolean,
): Promise<Code> {
  const bytes = (value: Buffer) => value;
  const deadlineMs = isAllowed && !UNARY_PATHS.has(path) ? STREAM_DEADLINE_MS : DEADLINE_MS;
  const options = { deadline: Date.now() + deadlineMs };
  const call = metadata === undefined
    ? client.channel.makeBidiStreamRequest(path, bytes, bytes, options)
    : client.channel.makeBidiStreamRequest(path, bytes, bytes, metadata, options);
  call.on("error", () => {}).on("data", () => {});
  call.end(Buffer.alloc(0));
  return new Promise((resolve) => call.on("status", ({ code }) => resolve(code)));
}

async function callersOf(node: SecureNode): Promise<Caller[]> {
  const roles = await Promise.all(ROLES.map(async (role) => {
    const request = { name: role, role: `ROLE_${role.toUpperCase()}` as "ROLE_ADMIN" };
    return { name: role, metadata: bearer(await node.createToken(request)) };
  }));
  const expired = await node.createToken({
    name: "expired",
    role: "ROLE_ADMIN",
    expires_after: { nanos: 1_000_000 },
  });
  const revoked = await node.createToken({ name: "revoked", role: "ROLE_ADMIN" });
  await node.call(PROTOS.access.RevokeToken, { name: "revoked" });
  return [
    ...roles,
    { name: "admin", metadata: bearer(ADMIN_TOKEN) },
    { name: "anonymous", metadata: undefined },
    ...[expired, revoked, "forged", ""].map((token) => ({
      name: "anonymous",
      metadata: bearer(token),
    })),
  ];
}

Deno.test("every call is allowed exactly to the roles in docs/permissions.md", () =>
  withSecureNode(async (node) => {
    const table = documented();
    const callers = await callersOf(node);
    using client = node.connect();
    const differences: string[] = [];
    let count = 0;
    for (const [service, methods] of Object.entries(METHOD_PERMISSIONS)) {
      for (const method of Object.keys(methods)) {
        const call = `${service.replace(/^.*\.(v\w+\.)?/, "")}.${method}`;
        const allowed = table.get(call) ?? assert.fail(`${call} is not documented`);
        const results = await Promise.all(callers.map(async ({ name, metadata }) => {
          const isAllowed = name === "admin" || allowed.has(name);
          const path = `/${service}/${method}`;
          return [name, await statusOf(client, path, metadata, isAllowed)] as const;
        }));
        for (const [name, code] of results) {
          count++;
          const expected = name === "admin" || allowed.has(name)
            ? "allowed"
            : name === "anonymous"
            ? Code[Code.UNAUTHENTICATED]
            : Code[Code.PERMISSION_DENIED];
          const isRefused = code === Code.UNAUTHENTICATED || code === Code.PERMISSION_DENIED;
          const actual = isRefused ? Code[code] : "allowed";
          if (actual !== expected) {
            differences.push(`${call} as ${name}: ${actual}, not ${expected}`);
          }
        }
      }
    }
    assert.deepEqual(differences, []);
    assert.ok(count > 500, `only ${count} calls`);
  }));

Deno.test("every HTTP path is allowed exactly to the roles in docs/permissions.md", () =>
  withSecureNode(async (node) => {
    const table = documented();
    const callers = await callersOf(node);
    const ca = await Deno.readTextFile(node.client.ca);
    using http = Deno.createHttpClient({ caCerts: [ca] });
    for (const path of Object.keys(HTTP_PERMISSIONS)) {
      for (const { name, metadata } of callers) {
        const headers = { authorization: String(metadata?.get("authorization")[0] ?? "") };
        const response = await fetch(`https://${node.httpAddress}${path}`, {
          client: http,
          ...(metadata && { headers }),
        });
        await response.body?.cancel();
        const isAllowed = name === "admin" || table.get(path)?.has(name);
        const expected = isAllowed ? 200 : name === "anonymous" ? 401 : 403;
        assert.equal(response.status, expected, `${path} as ${name}`);
      }
    }
  }));

/** Parameters that requests need to be valid. */
const API_PARAMETERS = {
  service_id: "x",
  ...{ id: "x", name: "x", source_id: "x", pipeline_id: "x", token: ADMIN_TOKEN },
  ...{ manifest: "", to: "0", table: "x", watch: ["/api/cluster"] },
  from: "0",
  number: 1,
};

Deno.test("every route of the HTTP API is allowed exactly to the roles in docs/permissions.md", () =>
  withSecureNode(async (node) => {
    const table = documented();
    const callers = await callersOf(node);
    const ca = await Deno.readTextFile(node.client.ca);
    using client = Deno.createHttpClient({ caCerts: [ca] });
    const differences: string[] = [];
    for (const route of Object.keys(ROUTES) as RouteName[]) {
      const allowed = table.get(route) ?? assert.fail(`${route} is not documented`);
      const { shape } = ROUTES[route].input;
      const parameters = Object.entries(API_PARAMETERS).filter(([name]) => name in shape);
      const { method, url, body } = toRequest(route, Object.fromEntries(parameters) as never);
      for (const { name, metadata } of callers) {
        const response = await fetch(`https://${node.httpAddress}${url}`, {
          ...{ client, method },
          headers: {
            ...(metadata && { authorization: String(metadata.get("authorization")[0]) }),
            ...(body !== undefined && { "content-type": "application/json" }),
          },
          ...(body !== undefined && { body }),
        });
        await response.body?.cancel();
        const { status } = response;
        const isAllowed = name === "admin" || allowed.has(name);
        const expected = isAllowed ? "allowed" : name === "anonymous" ? 401 : 403;
        const actual = status === 401 || status === 403 ? status : "allowed";
        if (actual !== expected) {
          differences.push(`${route} as ${name}: ${actual}, not ${expected}`);
        }
      }
    }
    assert.deepEqual(differences, []);
  }));

Deno.test("a browser signs in with a token, and its session ends with the token", () =>
  withSecureNode(async (node) => {
    const ca = await Deno.readTextFile(node.client.ca);
    using client = Deno.createHttpClient({ caCerts: [ca] });
    const request = async (route: RouteName, headers: Record<string, string>, input = {}) => {
      const { method, url, body = null } = toRequest(route, input as never);
      const response = await fetch(`https://${node.httpAddress}${url}`, {
        ...{ client, method, body },
        headers: { ...headers, ...(body !== null && { "content-type": "application/json" }) },
      });
      return { status: response.status, headers: response.headers, body: await response.json() };
    };
    const signIn = (token: string) => request("POST /api/session", {}, { token });
    assert.equal((await signIn("forged")).status, 401);
    const token = await node.createToken({ name: "ann", role: "ROLE_OPERATOR" });
    const { headers, body } = await signIn(token);
    assert.deepEqual(body, {
      name: "ann",
      role: "operator",
      only: [],
      needs_token: true,
      is_other_user: false,
    });
    const [cookie = "", ...attributes] = headers.get("set-cookie")?.split("; ") ?? [];
    assert.ok(!cookie.includes(token));
    for (const attribute of ["HttpOnly", "Secure", "SameSite=Strict"]) {
      assert.ok(attributes.includes(attribute), attribute);
    }

    assert.equal((await request("GET /api/pipelines", { cookie })).status, 200);
    const site = { "sec-fetch-site": "cross-site" };
    const pause = (headers: Record<string, string>) =>
      request("POST /api/pipelines/{id}/pause", headers, { id: "x" });
    assert.equal((await pause({ cookie, ...site })).status, 403);
    assert.equal((await pause({ cookie })).status, 404);

    await node.call(PROTOS.access.RevokeToken, { name: "ann" });
    assert.equal((await request("GET /api/pipelines", { cookie })).status, 401);
  }));

Deno.test("without a certificate of the CA there is no connection to the gRPC port", () =>
  withSecureNode(async (node) => {
    const other = await TestAuthority.create(join(node.dir, "other"));
    const files = { ...await other.client("client"), ca: node.client.ca };
    using client = node.connect(files);
    const error = await client.callError(PROTOS.registry.ListServices, {}, bearer(ADMIN_TOKEN));
    assert.equal(error.code, Code.UNAVAILABLE);
  }));
