import assert from "node:assert/strict";
import { checkOptions } from "./checks.ts";
import { parseUrl } from "./url.ts";

const parse = (url: string) => parseUrl(`postgres://${url}`, () => undefined);

Deno.test("hosts and ports are read as libpq reads them", () => {
  const cases = {
    "": "localhost:5432",
    "u@a:1,b,[::1]:3/db": "a:1 b:5432 ::1:3",
    "%2Frun%2Fpostgresql/db": "/run/postgresql:5432",
    "/db?host=/tmp,b&port=7": "/tmp:7 b:7",
    "a:1?host=b&user=me@example.com": "b:1",
  };
  for (const [url, expected] of Object.entries(cases)) {
    assert.equal(parse(url).servers.map(({ host, port }) => `${host}:${port}`).join(" "), expected);
  }
});

Deno.test("the parts are percent-decoded", () => {
  const { options } = parse("m%40e:a:b@c+%25@db/my%20db");
  assert.deepEqual(
    ["user", "password", "dbname"].map((name) => options.get(name)),
    ["m@e", "a:b@c+%", "my db"],
  );
  assert.equal(parse("me:a?b@db?port=1").options.get("password"), "a?b");
});

Deno.test("options of clients are ignored, and other parameters are settings", () => {
  const { settings, sslMode } = parse("db?keepalives=1&gssencmode=disable&search_path=a,b");
  assert.deepEqual([[...settings], sslMode], [[["search_path", "a,b"]], undefined]);
});

Deno.test("the environment supplies defaults", () => {
  const env: Record<string, string> = { PGPASSWORD: "p", PGUSER: "other", PGPORT: "7" };
  const { options, servers } = parseUrl("postgres://me@db", (name) => env[name]);
  assert.deepEqual([options.get("user"), options.get("password"), servers[0]?.port], [
    "me",
    "p",
    7,
  ]);
});

Deno.test("an error names its cause, and not the password", () => {
  const cases = {
    "u:s3cret%@db": /the password has an invalid percent-encoding; write % as %25/,
    "u:s3cret/x@db": /write \/ in a password as %2F/,
    "db?sslmode=requir": /sslmode=requir is not supported; use one of disable, allow/,
    "db?gssencmode=require": /gssencmode=require is not supported/,
    "db?service=x": /the parameter service is not supported/,
    "db?password=a&s3cret": /a parameter has no value/,
    "a,b,c?port=1,2": /2 ports for 3 hosts/,
  };
  for (const [url, message] of Object.entries(cases)) {
    const [finding] = checkOptions({ url: `postgres://${url}` });
    assert.match(finding?.message ?? "", message);
    assert.doesNotMatch(finding?.message ?? "", /s3cret/);
  }
});

Deno.test("a table name that PostgreSQL would cut off is refused", () => {
  assert.deepEqual(checkOptions({ table: `${"a".repeat(63)}.${"b".repeat(63)}` }), []);
  assert.match(checkOptions({ table: "ä".repeat(32) })[0]?.message ?? "", /has a name of 64 bytes/);
});

Deno.test("ssl=true verifies the certificate", () => {
  assert.equal(parse("db?ssl=true").sslMode, "verify-full");
});

Deno.test("a time zone means the same in each notation", () => {
  const queries = [
    "options=-c%20TimeZone%3DAsia/Tokyo",
    "options=-c+jit=off+--timezone=Asia/Tokyo+-clog_timezone=UTC",
    "TimeZone=Asia/Tokyo&options=-ctimezone=UTC",
  ];
  for (const query of queries) {
    assert.deepEqual([...parse(`db/shop?${query}`).settings], [["TimeZone", "Asia/Tokyo"]]);
  }
});
