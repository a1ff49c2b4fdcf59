// A `tls` option without an effect is an error: of `validate`, or of the step if a reference hides the URL.

import assert from "node:assert/strict";
import { findStep, openSource, openStep } from "../../../lib/engine/catalog/mod.ts";
import { call, record, SourceRun, testContext } from "../../../lib/steps/fixtures_test.ts";
import { checkOptions, DecisionError, resolveOptions } from "../../../lib/steps/mod.ts";
import type { StepKind } from "../../../lib/steps/step.ts";

type Case = readonly [StepKind, (url: unknown, tls: unknown) => object];

const NEVER = new AbortController().signal;
const SECRET = { env: "SECRET" };
const CREDENTIALS = { accessKeyId: "me", secretAccessKey: SECRET };

const source = (name: string): StepKind => findStep("source", name)!;
const sink = (name: string): StepKind => findStep("sink", name)!;
const LOOKUP: StepKind = findStep("transform", "lookup")!;

function listHttpCases(host: string): Case[] {
  const withToken = (tokenUrl: unknown, tls: unknown): object => ({
    url: `https://${host}`,
    oauth2: { tokenUrl, tls, clientId: "me", clientSecret: SECRET },
  });
  const bucket = (endpoint: unknown, tls: unknown): object => ({
    bucket: "b",
    credentials: CREDENTIALS,
    endpoint,
    tls,
  });
  return [
    [sink("http"), (url, tls) => ({ url, tls })],
    [sink("http"), withToken],
    [source("poll"), (url, tls) => ({ url, tls })],
    [source("poll"), withToken],
    [LOOKUP, (url, tls) => ({ http: { url, tls }, into: "row" })],
    [sink("s3"), bucket],
    [source("s3"), bucket],
    [sink("kafka"), (url, tls) => ({
      brokers: [host],
      topic: "t",
      registry: { url: [`https://${host}`, url], tls },
    })],
  ];
}

const POSTGRES_CASES: readonly Case[] = [
  [sink("postgres"), (url, tls) => ({ url, tls, table: "t" })],
  [source("postgres"), (url, tls) => ({ url, tls, table: "t" })],
  [source("postgres_changes"), (url, tls) => ({ url, tls })],
  [
    LOOKUP,
    (url, tls) => ({ postgres: { url, tls, table: "t" }, column: "a", key: "a", into: "b" }),
  ],
];

async function run(kind: StepKind, options: object, env: Record<string, string>): Promise<void> {
  const context = testContext({ env });
  if (kind.role !== "source") {
    const step = openStep(kind, options, context);
    await call(step, [record({ a: 1 })]).finally(() => step.close());
    return;
  }
  const running = new SourceRun(openSource(kind, options, context));
  await running.waitFor(1).finally(() => running.stop());
}

async function assertRefused(cases: readonly Case[], url: string): Promise<void> {
  const env = { URL: url, SECRET: "s3cret" };
  const refusal = /tls has no effect, since .*remove it/;
  for (const [kind, optionsOf] of cases) {
    const errorsOf = (tls: unknown): string[] =>
      checkOptions(kind, optionsOf(url, tls)).filter(({ severity }) => severity === "error")
        .map(({ path, message }) => `${path} ${message}`);
    assert.deepEqual(errorsOf(false), []);
    assert.deepEqual(errorsOf({ env: "TLS" }), []);
    for (const tls of [true, { serverName: "shop" }]) {
      assert.match(errorsOf(tls).join(), refusal, kind.name);
      const options = optionsOf({ env: "URL" }, tls);
      await assert.rejects(run(kind, options, env), refusal, kind.name);
      const resolved = await resolveOptions(
        kind,
        options,
        (it) => Promise.resolve("env" in it && it.env === "URL" ? url : env.SECRET),
      );
      await assert.rejects(kind.inspect!(resolved, testContext({ env }), NEVER), DecisionError);
    }
  }
}

Deno.test("tls beside a URL with http: is refused before the first request", async () => {
  let requestCount = 0;
  await using server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, () => {
    requestCount++;
    return Response.json({});
  });
  const host = `127.0.0.1:${server.addr.port}`;
  await assertRefused(listHttpCases(host), `http://${host}`);
  const env = { AWS_ENDPOINT_URL: `http://${host}` };
  const options = { bucket: "b", tls: true };
  await assert.rejects(sink("s3").inspect!(options, testContext({ env }), NEVER), DecisionError);
  assert.equal(requestCount, 0);
});

Deno.test("tls on a Unix socket of PostgreSQL is refused", () =>
  assertRefused(POSTGRES_CASES, "postgres://me@/shop?host=/no/such/folder"));
