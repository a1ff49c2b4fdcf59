import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { hash } from "node:crypto";
import { systemClock } from "../../base/system.ts";
import { openStep } from "../../engine/catalog/open_step.ts";
import { call, readAll, record, testContext } from "../../steps/fixtures_test.ts";
import { checkOptions, validateOptions } from "../../steps/options/parse_options.ts";
import { PermanentError } from "../../steps/step.ts";
import { Job, serve } from "./poll/fixtures_test.ts";
import { POLL } from "./poll/source.ts";
import { HTTP_SINK } from "./sink.ts";

const env = { SECRET: "a+b/c:d é%41" };
const tokenOf = (number: number) => hash("sha256", `${number}`, "base64url").repeat(120);

/** A token server, and an API that accepts its latest token. */
function provider(credentialsIn: "header" | "body" = "header") {
  const state = {
    forms: new Array<Record<string, string>>(),
    issued: 0,
    /** Tokens up to this number are refused. */
    revoked: 0,
    refusal: 401,
    /** The number of the token in each request to the API. */
    used: new Array<number>(),
    override: undefined as (() => Response) | undefined,
  };
  const login = serve(async (_, request) => {
    const form = Object.fromEntries(new URLSearchParams(await request.text()));
    state.forms.push(form);
    if (state.override) return state.override();
    const basic = atob(request.headers.get("authorization")?.slice(6) ?? "");
    const given = credentialsIn === "header"
      ? basic.split(":").map(decodeURIComponent)
      : [form.client_id, form.client_secret];
    if (given.join() !== `me,${env.SECRET}`) {
      return Response.json({ error: "invalid_client", given }, { status: 401 });
    }
    return { access_token: tokenOf(++state.issued), token_type: "bearer", expires_in: "3600" };
  });
  const api = serve(async (query, request) => {
    await request.text();
    const given = request.headers.get("authorization");
    const number = [1, 2, 3, 4].find((it) => given === `Bearer ${tokenOf(it)}`) ?? 0;
    state.used.push(number);
    if (number <= state.revoked) return new Response(`bad ${given}`, { status: state.refusal });
    const to = query.get("to");
    return to === null ? [{ id: 1 }] : Response.redirect(to, 307);
  });
  const oauth2 = { tokenUrl: login.url, clientId: "me", clientSecret: { env: "SECRET" } };
  const stop = async () => {
    await login[Symbol.asyncDispose]();
    await api[Symbol.asyncDispose]();
  };
  return Object.assign(state, { url: api.url, oauth2, [Symbol.asyncDispose]: stop });
}

function sinkOf({ url, oauth2 }: ReturnType<typeof provider>, more: object = {}) {
  const time = { ms: 0 };
  const clock = { wall: systemClock.wall, monotonic: () => time.ms };
  const context = testContext({ env, clock, stage: { ordering: "none", parallelism: 0 } });
  const sink = openStep(HTTP_SINK, { url, oauth2: { ...oauth2, ...more } }, context);
  const send = (count = 1) => call(sink, Array.from({ length: count }, (_, id) => record({ id })));
  return { time, send };
}

Deno.test("requests share a token, which is renewed before it expires", async () => {
  await using server = provider();
  const { time, send } = sinkOf(server, { scopes: ["a", "b"], parameters: { audience: "x" } });
  assert.deepEqual(await send(3), ["done", "done", "done"]);
  time.ms = 3_539_000;
  await send();
  time.ms = 3_540_000;
  await send(2);
  assert.deepEqual(server.used, [1, 1, 1, 1, 2, 2]);
  const form = { grant_type: "client_credentials", audience: "x", scope: "a b" };
  assert.deepEqual(server.forms, [form, form]);
});

Deno.test("a server that wants the credentials in the form gets them there from then on", async () => {
  await using server = provider("body");
  const { time, send } = sinkOf(server);
  await send();
  time.ms = 3_600_000;
  await send();
  assert.deepEqual(server.forms.map((it) => it.client_id), [undefined, "me", "me"]);
  assert.deepEqual(server.used, [1, 2]);
});

Deno.test("after a 401, concurrent requests are repeated with one new token", async () => {
  await using server = provider();
  const { send } = sinkOf(server);
  await send();
  server.revoked = 1;
  assert.deepEqual(await send(3), ["done", "done", "done"]);
  server.revoked = 2;
  assert.deepEqual(await send(), ["done"]);
  assert.equal(server.issued, 3);
});

Deno.test("an API that refuses every token blocks the sink, which shows none and renews rarely", async () => {
  await using server = provider();
  const { time, send } = sinkOf(server);
  server.revoked = 2;
  for (let i = 0; i < 3; i++) await assert.rejects(send(), /with 401: bad Bearer \*\*\*$/);
  assert.deepEqual(server.used, [1, 2, 2, 2]);
  time.ms = 60_000;
  assert.deepEqual(await send(), ["done"]);
});

Deno.test("a token that ends with 403 is renewed once a minute, also for poll", async () => {
  await using server = provider();
  const { time, send } = sinkOf(server);
  Object.assign(server, { revoked: 2, refusal: 403 });
  for (let i = 0; i < 3; i++) await assert.rejects(send(), /with 403/);
  time.ms = 60_000;
  assert.deepEqual(await send(), ["done"]);
  assert.deepEqual(server.used, [1, 2, 2, 2, 2, 3]);
  Object.assign(server, { issued: 0, revoked: 1 });
  const options = { url: server.url, oauth2: server.oauth2 };
  assert.deepEqual(await readAll(POLL, options, testContext({ env })), ['{"id":1}']);
});

Deno.test("a token is used until it expires while its server is down, and Retry-After counts", async () => {
  await using server = provider();
  const { time, send } = sinkOf(server);
  await send();
  server.override = () => new Response("busy", { status: 503, headers: { "retry-after": "30" } });
  time.ms = 3_590_000;
  assert.deepEqual(await send(), ["done"]);
  time.ms = 3_600_000;
  await assert.rejects(send(), (error: Error) => {
    assert.match(error.message, /^cannot get a token: .* responded with 503: busy/);
    return !(error instanceof PermanentError);
  });
  assert.equal(server.forms.length, 2);
  server.override = undefined;
  time.ms = 3_620_000;
  assert.deepEqual(await send(), ["done"]);
  assert.deepEqual(server.used, [1, 1, 2]);
});

Deno.test("a refused client ends a job at once, without its secret in the message", async () => {
  await using server = provider();
  const wrong = { clientId: "other" };
  await assert.rejects(sinkOf(server, wrong).send(), PermanentError);
  const job = new Job({ url: server.url, oauth2: { ...server.oauth2, ...wrong } }, { env });
  const { failure } = await job.run();
  assert.match(failure, /^cannot get a token: .* 401: .*invalid_client.*"other","\*\*\*"/);
  assert.deepEqual(server.used, []);
});

Deno.test("a broken or postponed answer of the token server is retried", async () => {
  await using server = provider();
  const broken = () =>
    new Response(
      new ReadableStream({
        start: (stream) => stream.enqueue(new TextEncoder().encode('{"access_')),
        pull: (stream) =>
          new Promise((resolve) => setTimeout(resolve)).then(() => stream.error(new Error("cut"))),
      }),
    );
  for (
    const answer of [
      broken,
      () => Response.json({ error: "temporarily_unavailable" }, { status: 400 }),
    ]
  ) {
    server.override = answer;
    await assert.rejects(sinkOf(server).send(), (error) => !(error instanceof PermanentError));
  }
});

Deno.test("the refusal that names a cause is shown", async () => {
  await using server = provider();
  server.override = () =>
    Response.json({ error: server.forms.length === 1 ? "invalid_scope" : "unauthorized_client" }, {
      status: 400,
    });
  await assert.rejects(sinkOf(server).send(), /invalid_scope/);
});

Deno.test("a server that does not decode the header gets the secret as it is", async () => {
  await using server = provider();
  const expected = `Basic ${Buffer.from(`me:${env.SECRET}`).toString("base64")}`;
  await using login = serve((_, { headers }) =>
    headers.get("authorization") === expected
      ? { access_token: tokenOf(1) }
      : new Response("no", { status: 401 })
  );
  assert.deepEqual(await sinkOf(server, { tokenUrl: login.url }).send(), ["done"]);
});

Deno.test("a response without a token is named, but not shown", async () => {
  await using server = provider();
  server.override = () => Response.json({ id_token: "eyJsecret" });
  await assert.rejects(sinkOf(server).send(), /responded without access_token; check the options/);
  server.override = () => new Response(`access_token=${tokenOf(1)}&token_type=Bearer`);
  assert.deepEqual(await sinkOf(server).send(), ["done"]);
});

Deno.test("poll renews its token after a 401", async () => {
  await using server = provider();
  server.revoked = 1;
  assert.deepEqual(await new Job({ url: server.url, oauth2: server.oauth2 }, { env }).ids(), [1]);
  assert.deepEqual(server.used, [1, 2]);
  server.revoked = 4;
  const { failure } = await new Job({ url: server.url, oauth2: server.oauth2 }, { env }).run();
  assert.match(failure, /with 401: bad Bearer \*\*\*$/);
});

Deno.test("neither the token nor the secret follows a redirection to another host", async () => {
  await using server = provider();
  const received: (string | null)[] = [];
  await using other = serve((_, { headers }) => {
    received.push(headers.get("authorization"));
    return [{ id: 2 }];
  });
  const job = new Job({ url: `${server.url}?to=${other.url}`, oauth2: server.oauth2 }, { env });
  assert.deepEqual(await job.ids(), [2]);
  server.override = () => Response.redirect(other.url, 307);
  assert.match((await job.run()).failure, /redirects to .*set oauth2.tokenUrl to it/);
  assert.deepEqual(received, [null]);
});

Deno.test("oauth2 needs its secret as a reference, and no other credentials", () => {
  const oauth2 = { tokenUrl: "https://a.example/t", clientId: "me", clientSecret: { env: "S" } };
  for (const kind of [POLL, HTTP_SINK]) {
    const findingsOf = (more: object) => {
      const options = { url: "https://b.example/", oauth2, ...more };
      return [...validateOptions(kind, options), ...checkOptions(kind, options)]
        .map(({ path, message }) => `${path}: ${message}`).join();
    };
    assert.equal(findingsOf({}), "");
    assert.match(findingsOf({ oauth2: { ...oauth2, clientSecret: "abc" } }), /contains a secret/);
    assert.match(findingsOf({ headers: { Authorization: { env: "A" } } }), /cannot be used with/);
    assert.match(findingsOf({ url: "https://me@b.example/" }), /^url: has a user/);
    const plain = { ...oauth2, tokenUrl: "http://a.example/t" };
    assert.match(findingsOf({ oauth2: plain }), /without encryption/);
  }
});
