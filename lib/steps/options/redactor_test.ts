import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { STEP_LIMITS } from "../../base/mod.ts";
import { findStep } from "../../engine/catalog/steps.ts";
import { checkOptions, validateOptions } from "./parse_options.ts";
import { Redactor } from "./redactor.ts";

const KEY = "q7Zk/29x+Lm4=Tb81&wRc5Hn";

function redact(value: string, message: string): string {
  const redactor = new Redactor();
  redactor.add(value);
  return redactor.redact(message);
}

Deno.test("a part of a value is removed, also when it is encoded", () => {
  const escaped = encodeURIComponent(KEY);
  const values = [
    KEY,
    `Bearer ${KEY}`,
    `Basic ${btoa(`me:${KEY}`)}`,
    `https://example.com/services/T1/${escaped}`,
    `https://example.com/?a=1&id=${escaped}`,
    `postgres://me:${escaped}@db/shop`,
  ];
  const echoes = [
    ...[KEY, KEY.slice(0, 10), KEY.slice(-9), KEY.toUpperCase(), escaped],
    ...[encodeURIComponent(escaped), KEY.replace("/", "\\/").replace("&", "\\u0026")],
    KEY.replace("&", "&amp;").replace("/", "&#x2F;"),
    ...["", "a", "ab"].map((start) => btoa(start + KEY)),
    ...(["base64url", "hex"] as const).map((it) => Buffer.from(KEY).toString(it)),
  ];
  for (const value of values) {
    for (const echo of echoes) {
      assert.match(redact(value, `got <${echo}>!`), /^got <.{0,4}\*\*\*.{0,4}>!$/, value + echo);
    }
  }
});

Deno.test("the host and words of a value stay readable", () => {
  const url = "postgres://postgres:pw12@db.example.com:5432/customers";
  const message = "PostgreSQL at db.example.com:5432 has no table customers";
  assert.equal(redact(url, `${message} for pw12`), `${message} for ***`);
  const host = "eo8x2k41mzq7p0v.example.com";
  assert.equal(redact(`https://${host}/`, `${host} responded`), "***.example.com responded");
  assert.equal(redact("correct horse battery staple", "no horse%20battery"), "no ***");
});

Deno.test("replaced values are removed too, up to the limit", () => {
  const redactor = new Redactor();
  for (let i = 0; i <= STEP_LIMITS.redactedValues; i++) redactor.add(`<v${i}>`);
  assert.equal(redactor.redact("<v0> <v1>"), "<v0> ***");
});

Deno.test("a literal key is refused, a doubtful one gets a warning, and neither is shown", () => {
  const url = "https://example.com/a";
  const withKey = (key: string): object[] => [
    ...["key", "access_key", "api-key", "sig", "X-Amz-Signature"].map((name) => ({
      url: `${url}?a=1&${name}=${key}`,
    })),
    ...["X-Auth-Key", "api_key", "Ocp-Apim-Subscription-Key"].map((name) => ({
      url,
      headers: { [name]: key },
    })),
  ];
  const keyed = {
    error: [
      ...withKey("abc123abc123abc1"),
      { url, headers: { "X-Login": "Bearer abc123abc123" } },
      { url: "https://example.com/services/T01/B02/abc123abc123" },
    ],
    warning: [...withKey("abc123abc123abc"), ...withKey("customer_reference")],
  };
  const plain = [
    { url: `${url}?code=DE&sort_key=created_at&author=somebody1` },
    { url, headers: { "X-Partition-Key": "customers", "X-Auth-Key": { env: "KEY" } } },
  ];
  for (const kind of [findStep("source", "poll")!, findStep("sink", "http")!]) {
    for (const [severity, list] of Object.entries(keyed)) {
      for (const options of list) {
        assert.deepEqual(validateOptions(kind, options), []);
        const [finding, ...others] = checkOptions(kind, options);
        assert.deepEqual([finding?.severity, others], [severity, []], JSON.stringify(options));
        assert.match(finding!.message, /^(seems to contain|contains) a secret(?!.*abc123)/);
      }
    }
    for (const options of plain) assert.deepEqual(checkOptions(kind, options), []);
  }
});

Deno.test("a short secret is removed in the forms in which it is sent", () => {
  const secret = "p+q/r s=Zz9";
  const escaped = encodeURIComponent(secret);
  const logins = ["a", "ab", "abc"].flatMap((
    id,
  ) => [btoa(`${id}:${escaped}`), btoa(`${id}:${secret}`)]);
  for (
    const echo of [escaped, escaped.replace("%20", "+"), secret.replace("/", "\\/"), ...logins]
  ) {
    assert.equal(redact(secret, `got <${echo}>`), "got <***>");
  }
});
