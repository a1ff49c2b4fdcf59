// A secret in every option of every step, and systems that repeat what they get in their errors.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { hash } from "node:crypto";
import { createServer, type Socket } from "node:net";
import { join } from "@std/path";
import { parse } from "yaml";
import { forEachAtOnce } from "../../../lib/base/concurrency.ts";
import {
  type JsonSchema,
  optionsSchema,
  type StepKind,
  withShorthand,
} from "../../../lib/steps/mod.ts";
import { STEPS } from "../../../lib/engine/catalog/mod.ts";
import { withValueAt } from "../../../lib/steps/options/with_value_at.ts";
import { HttpApiClient } from "../../support/http_api.ts";
import { runProgram, withNode, withTempDir } from "../../support/nodes.ts";
import { retry, until } from "../../support/until.ts";

const SECRET = `s${hash("sha256", "planted", "hex").slice(0, 31)}`;
const [HERE, OTHER] = [{ env: "HERE" }, { env: "ONE" }];

/** Values of an option with `HERE` at each of its places. */
function plantings(schema: JsonSchema): unknown[] {
  const { anyOf = [], properties = {}, required = [], items, additionalProperties: values } =
    schema;
  const others = Object.fromEntries(required.map((name) => [name, sampleOf(properties[name]!)]));
  return [
    HERE,
    ...anyOf.flatMap((it) => plantings(it).slice(1)),
    ...items ? plantings(items as JsonSchema).map((it) => [it]) : [],
    ...values ? plantings(values as JsonSchema).map((it) => ({ a: it })) : [],
    ...Object.entries(properties).flatMap(([name, inner]) =>
      plantings(inner).map((it) => ({ ...others, [name]: it }))
    ),
  ];
}

function sampleOf({ type, enum: values }: JsonSchema): unknown {
  if (Array.isArray(values)) return values[0];
  return type === "array" ? ["a"] : OTHER;
}

function echoOf(text: string): string {
  const bytes = Buffer.from(text);
  const parts = text.split(/[^\w]+/).filter(({ length }) => length > 20)
    .flatMap((word) => [word, word.slice(0, 14), word.slice(-14), word.toUpperCase(), btoa(word)]);
  return [...parts, text, encodeURIComponent(text), bytes.toString("base64"), bytes.toString("hex")]
    .join(" ");
}

/** Responds with the status in its path. Below `/200/` it has pages whose links repeat the request. */
async function echoHttp(request: Request): Promise<Response> {
  const { pathname, search } = new URL(request.url);
  const status = Number(pathname.split("/")[1]);
  const headers = [...request.headers].filter(([name]) => /^(a|authorization)$/.test(name)).join();
  const echo = echoOf(`${pathname}${search} ${headers} ${await request.text()}`);
  if (status !== 200) {
    return new Response(echo, { status, headers: { location: `/401/moved${pathname}` } });
  }
  if (pathname.endsWith("/page/2")) return Response.json({ data: [{ id: 2 }] });
  const link = `<${pathname}/page/2?h=${/\w{32}/.exec(headers) ?? ""}&${
    search.slice(1)
  }>; rel=next`;
  return Response.json({ data: [{ id: 1 }] }, { headers: { link } });
}

/** Asks for the password as PostgreSQL does, and refuses it. To a Kafka client it is garbage. */
function echoTcp(socket: Socket): void {
  let received = "";
  const send = (type: string, body: Buffer) => {
    const head = Buffer.from(`${type}0000`);
    head.writeInt32BE(body.length + 4, 1);
    socket.write(Buffer.concat([head, body]));
  };
  socket.on("error", () => {}).on("data", (data: Buffer) => {
    if (data.length === 8) return void socket.write("N");
    const isStart = received === "" && data.length > 8 && data.readInt32BE(4) === 0x30000;
    received += data.toString("latin1").replaceAll(/[^ -~]/g, " ");
    if (isStart) return send("R", Buffer.from([0, 0, 0, 3]));
    send("E", Buffer.from(`SFATAL\0C28P01\0M${echoOf(received)}\0\0`));
    socket.end();
  });
}

const JOB_ONLY = /only `once`|only a job can|needs the end of a job|run the pipeline with once/;

type Places = { readonly dir: string; readonly http: string; readonly tcp: string };
type Case = { readonly kind: StepKind; readonly options: unknown; readonly value: string };

/** Each system of `lookup` has its options in a map, and excludes the others. */
function lookupCasesOf(kind: StepKind, { dir, http, tcp }: Places): Case[] {
  const match = { column: "code", key: "record.json.customer", into: "row" };
  const servers = (login: string, path: string) => ({
    postgres: `postgres://${login}@${tcp}/${path}`,
    mysql: `mysql://${login}@${tcp}/${path}?connect-timeout=1`,
  });
  const plain = servers("me", "db");
  const systems: Record<string, object> = {
    postgres: { url: plain.postgres, table: "t" },
    mysql: { url: plain.mysql, table: "t" },
    sqlite: { path: join(dir, "none/a.db"), table: "t" },
    http: { url: `${http}/401/\${record.json.id}` },
  };
  const urls: Record<string, string> = {
    ...servers(`me:${SECRET}`, SECRET),
    http: `${http}/401/bot${SECRET}/\${record.json.id}?id=${SECRET}`,
  };
  return plantings({ ...optionsSchema(kind), required: [] }).slice(1).flatMap((planted) => {
    const [name, option] = Object.entries(planted as object)[0]!;
    if (name === "key" && option !== HERE) return [];
    const path = join(dir, "none", SECRET);
    if (name === "cache") {
      return { kind, options: { ...match, sqlite: systems.sqlite, cache: option }, value: SECRET };
    }
    if (systems[name] === undefined) {
      const options = { file: join(dir, "a.csv"), ...match, [name]: option };
      return { kind, options, value: name === "file" ? path : SECRET };
    }
    const [inner = "", value] = Object.entries(option).find(([, it]) => it !== OTHER) ?? [];
    const table = inner === "query" ? { table: undefined } : {};
    const system = option === HERE ? HERE : { ...systems[name], ...table, [inner]: value };
    const options = { ...name === "http" ? { into: "row" } : match, [name]: system };
    const special: Record<string, string | undefined> = { url: urls[name], path };
    const secured = inner === "tls" ? withHttps(options, http) : options;
    return { kind, options: secured, value: special[inner] ?? SECRET };
  });
}

function casesOf(kind: StepKind, places: Places): Case[] {
  if (kind.name === "lookup") return lookupCasesOf(kind, places);
  const { dir, http, tcp } = places;
  const schema = optionsSchema(kind);
  const example = Object(withShorthand(kind, parse(kind.example)[kind.name]));
  const scheme = /^(postgres|mysql|mongodb|nats|redis|amqp)/.exec(
    kind.name.replace("rabbitmq", "amqp"),
  )?.[0];
  const pathOf = (database: string) =>
    scheme === "nats" || scheme === "redis" ? "" : `/${database}`;
  // A MySQL client waits for the server to speak first.
  const wait = scheme === "mysql" ? "?connect-timeout=1" : "";
  const isFile = (name: string) => kind.name !== "http" && (name === "path" || name === "file");
  const withLocal = (status: number) => {
    const url = scheme ? `${scheme}://me@${tcp}${pathOf("db")}${wait}` : `${http}/${status}`;
    const local = {
      url,
      brokers: [tcp],
      path: join(dir, "none/a.jsonl"),
      file: join(dir, "a.csv"),
    };
    return {
      ...example,
      ...Object.fromEntries(Object.entries(local).filter(([it]) => it in example)),
    };
  };
  return plantings({ ...schema, required: [] }).slice(1).flatMap((planted) => {
    const [name, option] = Object.entries(planted as object)[0]!;
    // The expressions in a list are text, and take no reference.
    if (name === "key" && kind.role === "transform" && option !== HERE) return [];
    // The zone of a syslog format takes no reference.
    if (/"syslog","zone"/.test(JSON.stringify(option))) return [];
    // The columns of a mask are checked against the source, and take no reference.
    if (kind.name === "mask" && ["columns", "clearColumns"].includes(name)) return [];
    // An item would be the name of a host.
    if (name === "brokers" && option !== HERE) return [];
    // The name of a column is data that this sink is asked to print.
    if (name === "columns" && kind.name === "stdout" && option !== HERE) return [];
    const isSent = !scheme && "url" in example && ["url", "headers", "body"].includes(name);
    return (isSent ? [200, 308, 401, 422] : [401]).map((status) => {
      const url = scheme
        ? `${scheme}://me:${SECRET}@${tcp}${pathOf(SECRET)}${wait}`
        : `${http}/${status}/bot${SECRET}/items?id=${SECRET}`;
      const special: Record<string, string> = { url, headers: `Bearer ${SECRET}` };
      const value = isFile(name) ? join(dir, "none", SECRET) : special[name] ?? SECRET;
      const { cursor: _, ...linked } = withLocal(status);
      const base = kind.name === "poll" ? linked : withLocal(status);
      const options = withValueAt(base, [name], option);
      const hasTls = name === "tls" || Object(option).tls !== undefined;
      return { kind, options: hasTls ? withHttps(options, http) : options, value };
    });
  });
}

/** `tls` beside `http:` is refused before its fields are read. */
function withHttps(options: unknown, http: string): unknown {
  const https = http.replace("http:", "https:");
  const changed = JSON.parse(JSON.stringify(options).replaceAll(http, https));
  return "bucket" in changed ? { ...changed, endpoint: https } : changed;
}

/** Without the options of the example that exclude the planted one, or with those that it needs. */
function* variantsOf({ options }: Case): Generator<unknown> {
  yield options;
  const { registry, signature, cursor, body, exclude, path, brokers } = Object(options);
  const { multiline, stream, queue, url, a } = Object(options);
  if (multiline) yield { ...options as object, format: "text" };
  if (stream) yield { group: "g", ...options as object };
  if (queue) yield { url, queue };
  if (a?.format?.[0] === "a") yield { a: { ...a, format: ["json"] } };
  if (exclude && path) yield { ...options as object, path: join(path, "../../*.csv") };
  if (body?.action) yield { ...options as object, batch: "lines" };
  if (body?.envelope) yield { ...options as object, batch: "json" };
  if (cursor?.parameter) yield { ...options as object, cursor: { field: "next", ...cursor } };
  if (signature) yield { ...options as object, signature: { header: "a", ...signature } };
  if (signature) yield { ...options as object, signature: { scheme: "slack", ...signature } };
  if (registry) {
    const pair = { cert: OTHER, key: OTHER, ...registry.tls };
    yield { ...options as object, registry: { username: OTHER, ...registry, tls: pair } };
    yield { ...options as object, registry: { schema: OTHER, keySchema: OTHER, ...registry } };
  }
  if (brokers) yield { username: OTHER, password: OTHER, ...options as object };
  for (const parent of [[], ["oauth2"], ["http"], ["http", "oauth2"], ["postgres"], ["mysql"]]) {
    const path = [...parent, "tls"];
    const tls = path.reduce((value, name) => value?.[name], Object(options));
    // The header of the example excludes `oauth2`.
    const { headers: _headers, ...others } = Object(options);
    if (tls) yield withValueAt(others, path, { cert: OTHER, key: OTHER, ...tls });
  }
  const entries = Object.entries(options as object);
  const kept = entries.filter(([, it]) => !JSON.stringify(it).includes('"HERE"'));
  for (const [name] of kept) yield Object.fromEntries(entries.filter(([it]) => it !== name));
  // Several tables exclude `table` and `cursor`.
  const { table: _table, cursor: _cursor, ...rest } = Object(options);
  yield { tables: ["*"], ...rest };
  const { prefix: _prefix, follow: _follow, ...whole } = Object(options);
  yield { ...whole, detectTypes: true };
  for (const format of ["csv", "parquet", "xlsx"]) {
    for (const name of ["format", "batch"]) yield { ...options as object, [name]: format };
  }
  for (const more of [{ body: { a: "${since}" } }, { with: "last" }, { encryption: "aws:kms" }]) {
    yield { ...options as object, ...more };
  }
  yield { ...whole, replace: true };
  const { every: _every, keep: _keep, ...single } = whole;
  yield { ...single, format: "xlsx", replace: true, ...single.bucket ? { object: "a.xlsx" } : {} };
}

function manifestOf(id: string, { role, name }: StepKind, options: unknown, dir: string): string {
  const step = {
    [name]: role === "source" && name === "http" ? { path: id, ...options as object } : options,
  };
  const spec = {
    source: role === "source"
      ? step
      : { generate: { count: 3, rate: 100, template: { id: 1, customer: 2 } } },
    steps: role === "transform" ? [step] : [],
    sink: role === "sink" ? step : { file: join(dir, "out", `${id}.jsonl`) },
  };
  const manifest = {
    apiVersion: "conveyor.etl/v1",
    kind: "Pipeline",
    metadata: { name: id },
    spec,
  };
  return JSON.stringify(manifest).replace('"HERE"', JSON.stringify(variableOf(id)));
}

const variableOf = (id: string) => id.toUpperCase().replaceAll("-", "_");

function assertClean(place: string, content: string): void {
  const bytes = Buffer.from(SECRET);
  const forms = [
    SECRET,
    bytes.toString("hex"),
    ...[0, 1, 2].map((i) => bytes.subarray(i).toString("base64")),
  ];
  const lower = content.toLowerCase();
  for (const form of forms) {
    for (let at = 0; at + 12 <= form.length; at++) {
      const found = lower.indexOf(form.slice(at, at + 12).toLowerCase());
      assert.ok(found < 0, `${place}: ${content.slice(Math.max(0, found - 300), found + 100)}`);
    }
  }
}

Deno.test("no part of a secret in any option of any step is shown or stored", () =>
  withTempDir(async (dir) => {
    await using web = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, echoHttp);
    const server = createServer(echoTcp);
    using _ = { [Symbol.dispose]: () => void server.close() };
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const tcp = `127.0.0.1:${Object(server.address()).port}`;
    // Nothing can be read or written below a file.
    await Deno.writeTextFile(join(dir, "none"), "");
    await Deno.writeTextFile(join(dir, "a.csv"), "code,name\nde,Germany\n");
    const places = { dir, http: `http://127.0.0.1:${web.addr.port}`, tcp };
    const cases = new Map(
      STEPS.flatMap((kind) => casesOf(kind, places))
        .map((it, i) => [`${it.kind.role}-${it.kind.name.replace("_", "-")}-${i}`, it]),
    );
    const env = {
      CONVEYOR_STEPS__PATHS: dir,
      // The examples of `s3` have no endpoint.
      AWS_ENDPOINT_URL: `${places.http}/401`,
      AWS_EC2_METADATA_DISABLED: "true",
      ...{ ONE: "1", ORDERS_TOKEN: "token", ORDERS_AUTHORIZATION: "token", MASK_SECRET: "token" },
      ...Object.fromEntries([...cases].map(([id, { value }]) => [variableOf(id), value])),
    };
    await withNode(async (node, dataDir) => {
      const { http } = await node.process.event("serving");
      const api = await HttpApiClient.connect(`http://${http}`);
      const refused: string[] = [];
      // Several at once: the pipelines that run already keep the node busy with their retries.
      await forEachAtOnce([...cases], 16, async ([id, one]) => {
        const errors: unknown[] = [];
        for (const options of variantsOf(one)) {
          const manifest = manifestOf(id, one.kind, options, dir);
          const { status, body } = await api.request("POST /api/manifests/apply", { manifest });
          if (status === 200 && body.pipelines.length > 0) {
            // A node stores no step that only a job can run.
            const error = body.pipelines[0]?.error;
            if (JOB_ONLY.test(error ?? "")) cases.delete(id);
            else if (error) refused.push(`${JSON.stringify(options)}: ${error}`);
            errors.length = 0;
            break;
          }
          errors.push(body);
        }
        if (errors.length > 0) {
          refused.push(`${JSON.stringify(one.options)}: ${JSON.stringify(errors[0])}`);
        }
      });
      assert.deepEqual(refused, []);

      const get = async (path: string) => await (await fetch(`http://${http}${path}`)).text();
      const shown = new Map<string, string>();
      for (const [id, { kind }] of cases) {
        await until(`${id} fails or delivers`, async () => {
          const status = await get(`/api/pipelines/${id}`);
          shown.set(id, status + await get(`/api/dead-letters?pipeline_id=${id}`));
          // It waits for requests.
          if (kind.role === "source" && kind.name === "http") return true;
          return /"(blocked|dead)"[,}]|"(delivered|filtered|dead)":"?[1-9]|"warnings":\["/.test(
            status,
          ) || undefined;
        }, { state: () => shown.get(id) ?? "" });
      }
      for (const [id, text] of shown) {
        assertClean(id, text + await get(`/api/pipelines/${id}/manifest`));
      }
      for (
        const step of ["source-poll", "sink-http", "source-postgres", "sink-postgres", "sink-file"]
      ) {
        const hasEcho = [...shown].some(([id, text]) =>
          id.startsWith(step) && text.includes("***")
        );
        assert.ok(hasEcho, `no error of ${step} has an echo`);
      }
      let letters = "";
      // The ledger counts a dead letter before it is stored.
      await retry("a dead letter has an echo", async () => {
        letters = await get("/api/dead-letters/reasons");
        assert.match(letters, /sink-http.*responded with [^"]*\*\*\*/);
      });
      assertClean("reasons", letters);
      for (const path of ["/api/pipelines", "/api/offsets", "/api/cluster", "/metrics"]) {
        assertClean(path, await get(path));
      }

      const file = join(dir, "cluster.backup");
      // The retries of hundreds of pipelines can keep the node from accepting a connection in time.
      await retry("the backup is saved", async () => {
        const saved = await runProgram(["backup", "save", file, "--server", node.address]);
        assert.equal(saved.code, 0, saved.stderr);
      });
      const backup = Buffer.from(await Deno.readFile(file)).toString("latin1");
      assert.match(backup, /"place":\["link".*page\/2/, "the backup has the positions of poll");
      assertClean("backup", backup);
      assertClean("log", node.process.describe());
      for await (const { name } of Deno.readDir(dataDir)) {
        // Records can have a secret that `set` has written.
        if (!/^(raft|snapshots)/.test(name)) continue;
        assertClean(name, Buffer.from(await Deno.readFile(join(dataDir, name))).toString("latin1"));
      }
    }, { env });
  }));
