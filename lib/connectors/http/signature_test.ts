// The signatures come from stripe 23.4.0 and standardwebhooks 1.4.2 (npm), and slack_sdk 3.53.0 (PyPI).

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { createHmac } from "node:crypto";
import { until } from "../../../tests/support/until.ts";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { PostRoutes, startHttpServer } from "../../api/http/mod.ts";
import { silentLogger } from "../../base/telemetry/mod.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import { SourceRun, testContext } from "../../steps/fixtures_test.ts";
import { checkOptions, validateOptions } from "../../steps/options/parse_options.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import { HTTP_SOURCE } from "./source.ts";

const BODY = '{"id": "evt_1", "name": "Zoë"}';
const SECONDS = 1_800_000_000;

const SENDERS = {
  stripe: {
    secrets: { NEW: "whsec_new", OLD: "whsec_old" },
    byNew: "v1=86b0cce21b4b0c7ee155689bb16944bfc203ecbf8b949bbb3c845595bd916cd3",
    byOld: "v1=767069530e6a803f405e5c536016f12369d9b2fcd6cd737168bd6dac7c6b4a6d",
    headers: (signature: string, seconds = SECONDS) => ({
      "Stripe-Signature": `t=${seconds},${signature}`,
    }),
  },
  slack: {
    secrets: { NEW: "new-secret", OLD: "old-secret" },
    byNew: "v0=6e1ce29fa16870d5b0348999232240b936f74454bc060e9c2de9c2132d88c694",
    byOld: "v0=c673c0d079aa0e654053991e31d7764cc43afa7f618d2dbb5e1ef52374db649f",
    headers: (signature: string, seconds = SECONDS) => ({
      "X-Slack-Signature": signature,
      "X-Slack-Request-Timestamp": `${seconds}`,
    }),
  },
  standard: {
    secrets: {
      NEW: `whsec_${btoa("the new key of this test")}`,
      OLD: `whsec_${btoa("the old key of this test")}`,
    },
    byNew: "v1,4mWhrVj/e5jSUSajss1Iu5Pk3SsFGPOdeRFKys+2Hcg=",
    byOld: "v1,FGTNZEVIopjoIopGbTM9OmN87vezAd3tNgUQBT4HzEM=",
    headers: (signature: string, seconds = SECONDS, prefix = "webhook") => ({
      [`${prefix}-id`]: "msg_1",
      [`${prefix}-timestamp`]: `${seconds}`,
      [`${prefix}-signature`]: signature,
    }),
  },
};

async function receive(signature: object, env: Record<string, string>) {
  const posts = new PostRoutes(() => Promise.resolve());
  const server = await startHttpServer({
    host: "127.0.0.1",
    port: 0,
    getReadiness: () => Promise.resolve({ ready: true, checks: [] }),
    metrics: { contentType: "", text: () => Promise.resolve("") },
    posts,
    logger: silentLogger(),
  });
  const time = { seconds: SECONDS };
  const clock = { wall: () => time.seconds * 1_000, monotonic: () => 0 };
  const timers = new VirtualTime();
  const status = new StageNotices(clock);
  const options = { signature: { secret: { env: "NEW" }, ...signature } };
  const context = testContext({ http: posts, env, clock, timers, status });
  const run = new SourceRun(openSource(HTTP_SOURCE, options, context));
  await until("the path is added", () => posts.get("/push/orders"));
  const post = async (headers: Record<string, string>, body = BODY) => {
    const url = `http://${server.address}/push/orders`;
    const response = await fetch(url, { method: "POST", headers, body });
    return `${response.status} ${(await response.text()).trim()}`;
  };
  const stop = () => run.stop().then(() => server.stop());
  return { run, post, time, timers, status, [Symbol.asyncDispose]: stop };
}

const ACCEPTED = '200 {"accepted":1}';

for (const [scheme, { secrets, byNew, byOld, headers }] of Object.entries(SENDERS)) {
  Deno.test(`a signature of ${scheme} covers the time and the body`, async () => {
    await using source = await receive({ scheme }, secrets);
    assert.match(await source.post(headers(byNew), `${BODY} `), /^401 .*does not match/);
    assert.match(await source.post(headers(byNew, SECONDS + 1)), /^401 .*does not match/);
    assert.match(await source.post(headers(byOld)), /^401 .*does not match/);
    assert.match(await source.post(headers(byNew.slice(0, -4))), /^401 .*SIGNATURE/);
    assert.match(await source.post({}), /^401 .*SIGNATURE/);
    assert.equal(await source.post(headers(byNew)), ACCEPTED);
    assert.deepEqual(source.run.payloads, [BODY]);
  });

  Deno.test(`an old signature of ${scheme} is refused`, async () => {
    await using source = await receive({ scheme }, secrets);
    source.time.seconds = SECONDS + 301;
    assert.match(await source.post(headers(byNew)), /^401 .*is 301 s old; the limit is 300 s/);
    source.time.seconds = SECONDS - 301;
    assert.match(await source.post(headers(byNew)), /^401 .*is 301 s in the future/);
    source.time.seconds = SECONDS + 300;
    assert.equal(await source.post(headers(byNew)), ACCEPTED);
    await using patient = await receive({ scheme, maxAge: "1h" }, secrets);
    patient.time.seconds = SECONDS + 3_600;
    assert.equal(await patient.post(headers(byNew)), ACCEPTED);
  });

  Deno.test(`both secrets of ${scheme} count during a rotation`, async () => {
    await using source = await receive({ scheme, previousSecret: { env: "OLD" } }, secrets);
    assert.equal(await source.post(headers(byNew)), ACCEPTED);
    assert.equal(await source.post(headers(byOld)), ACCEPTED);
  });
}

Deno.test("one of several signatures is enough, but not one of another version", async () => {
  const { stripe, standard } = SENDERS;
  await using first = await receive({ scheme: "stripe" }, stripe.secrets);
  assert.equal(await first.post(stripe.headers(`${stripe.byOld},${stripe.byNew},v0=00`)), ACCEPTED);
  assert.match(await first.post(stripe.headers(stripe.byNew.replace("v1", "v0"))), /^401/);
  await using second = await receive({ scheme: "standard" }, standard.secrets);
  const both = `v1a,AAAA ${standard.byOld} ${standard.byNew}`;
  assert.equal(await second.post(standard.headers(both)), ACCEPTED);
});

Deno.test("the signed id of a standard webhook is its key, also under the names of Svix", async () => {
  const { secrets, headers, byNew } = SENDERS.standard;
  await using source = await receive({ scheme: "standard" }, secrets);
  await source.post({ ...headers(byNew), "idempotency-key": "other" });
  await source.post(headers(byNew, SECONDS, "svix"));
  assert.match(await source.post({ ...headers(byNew), "webhook-id": "msg_2" }), /^401/);
  const keys = source.run.records.map((it) => Buffer.from(it.idempotencyKey ?? []).toString());
  assert.deepEqual(keys, ["msg_1/0", "msg_1/0"]);
});

Deno.test("a secret without a key matches no signature", async () => {
  const { secrets, headers } = SENDERS.standard;
  const options = { scheme: "standard", previousSecret: { env: "OLD" } };
  await using source = await receive(options, { ...secrets, OLD: "whsec_" });
  const digest = createHmac("sha256", "").update(`msg_1.${SECONDS}.${BODY}`).digest("base64");
  assert.match(await source.post(headers(`v1,${digest}`)), /^401/);
});

Deno.test("Slack's challenge is answered, and is no record", async () => {
  const { secrets, headers, byNew } = SENDERS.slack;
  await using source = await receive({ scheme: "slack" }, secrets);
  const body = '{"type":"url_verification","challenge":"3eZbrw1a"}';
  const signature = "v0=8d92a3763dc37ac8c64be2df13b1d76fd03f16a44407408329a70d0735c6bea8";
  assert.equal(await source.post(headers(signature), body), '200 {"challenge":"3eZbrw1a"}');
  assert.match(await source.post(headers(byNew), body), /^401/);
  assert.deepEqual(source.run.payloads, []);
});

Deno.test("refused requests are a warning with their count and the last reason, for an hour", async () => {
  const { secrets, headers, byNew, byOld } = SENDERS.stripe;
  await using source = await receive({ scheme: "stripe" }, secrets);
  await source.post({ origin: "https://example.com" });
  assert.match(source.status.warnings.join(), /^1 request was refused, .* 403: .*other websites/);
  await source.timers.advance(3_000_000);
  await source.post(headers(byOld));
  await source.post(headers(byNew));
  await source.timers.advance(3_000_000);
  assert.deepEqual(source.status.warnings, [
    "2 requests were refused, the last at 2027-01-15T08:00:00Z with status 401: the signature in " +
    "Stripe-Signature does not match the body; check that both sides have the same secret",
  ]);
  await source.timers.advance(600_000);
  assert.deepEqual(source.status.warnings, []);
});

Deno.test("signature needs either scheme or header, and its secrets as references", () => {
  const errorsOf = (signature: object) => {
    const options = { signature: { secret: { env: "NEW" }, ...signature } };
    return [...validateOptions(HTTP_SOURCE, options), ...checkOptions(HTTP_SOURCE, options)]
      .map(({ path, message }) => `${path}: ${message}`).join();
  };
  assert.equal(errorsOf({ scheme: "slack" }), "");
  assert.match(errorsOf({}), /^signature: needs header, or scheme/);
  assert.match(errorsOf({ scheme: "slack", header: "A" }), /^signature.header: follows from/);
  assert.match(errorsOf({ header: "A", maxAge: "1m" }), /^signature.maxAge: needs scheme/);
  assert.match(errorsOf({ header: "A", previousSecret: "abc" }), /contains a secret/);
});

Deno.test("standard takes a key with its version, and a key that is text", async () => {
  const { secrets, byNew, headers } = SENDERS.standard;
  for (const key of [`v1,${secrets.NEW}`, "the new key of this test"]) {
    await using source = await receive({ scheme: "standard" }, { NEW: key });
    assert.equal(await source.post(headers(byNew)), ACCEPTED);
  }
});

Deno.test("a public key is refused", async () => {
  const options = { signature: { scheme: "standard", secret: { env: "KEY" } } };
  const run = new SourceRun(
    openSource(HTTP_SOURCE, options, testContext({ env: { KEY: "whpk_YWJjZA==" } })),
  );
  await run.finished;
  assert.match(String(run.error), /signature.secret is a public key/);
});

Deno.test("Slack's check of the certificate is answered, and is no record", async () => {
  await using source = await receive({ scheme: "slack" }, SENDERS.slack.secrets);
  assert.equal(await source.post({}, "token=abc&ssl_check=1"), '200 {"accepted":0}');
  assert.match(await source.post({}, "text=ssl_check%3D1"), /^401 /);
  assert.deepEqual(source.run.payloads, []);
});
