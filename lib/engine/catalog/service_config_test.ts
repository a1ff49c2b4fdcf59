import assert from "node:assert/strict";
import { hideServiceSecrets, validateServiceConfig } from "./service_config.ts";

const HIDDEN = "<hidden secret>";

function errorsOf(
  name: string,
  text: string,
  stageType: "transform" | "sink" = "transform",
): string {
  const errors = validateServiceConfig({ stageType, builtin: "", config: new Map([[name, text]]) });
  return errors.map(({ message }) => message).join();
}

Deno.test("a secret in the config of a service is refused, and a stored one is hidden", () => {
  const cases: readonly (readonly [name: string, text: string, shown: string])[] = [
    ["password", "x", HIDDEN],
    ["db.Password", "1234", HIDDEN],
    ["apiKey", "0123456789", HIDDEN],
    ["client_secret", "0123456789", HIDDEN],
    ["db_pass", "hunter", HIDDEN],
    ["smtpPass", "hunter", HIDDEN],
    ["pass", "hunter2", HIDDEN],
    ["client_secret", "hunter2", HIDDEN],
    ["secret", "hunter2", HIDDEN],
    ["api_token", "abc", HIDDEN],
    ["token", "hunter2", HIDDEN],
    ["url", "jdbc:postgresql://h/d?user=u&password=hunter", HIDDEN],
    ["url", "jdbc:mysql://u:hunter@h/d", HIDDEN],
    ["url", "jdbc:sqlserver://h:1433;password=hunter", HIDDEN],
    ["url", "jdbc:oracle:thin:u/hunter@h:1521/d", HIDDEN],
    ["url", "postgres://u:x@h/d?user=u&pwd=hunter", HIDDEN],
    ["conn", "host=h user=u password=hunter", HIDDEN],
    ["conn", "host = h password = 'this or that'", HIDDEN],
    ["conn", "Server=h;User Id=u;Password=hunter;", HIDDEN],
    ["conn", "Driver={ODBC Driver 18};UID=u;PWD={a;b}", HIDDEN],
    ["conn", "AccountName=a;AccountKey=aGk=;", HIDDEN],
    ["dsn", "u:hunter@tcp(h:3306)/d", HIDDEN],
    ["sasl.jaas.config", 'a.PlainLoginModule required username="u" password="hunter";', HIDDEN],
    ["args", '["--password=hunter2"]', HIDDEN],
    ["fields", '{"api_key":"Xk29fjq8Lm3Zp0Qw7Rt5"}', HIDDEN],
    ["db", '{"hosts":[{"password":"x"}]}', HIDDEN],
    ["url", "postgres://ann:x@db/shop", "postgres://ann:***@db/shop"],
  ];
  for (const [name, text, shown] of cases) {
    assert.match(errorsOf(name, text), /contains a secret.*env:/, name);
    assert.equal(hideServiceSecrets(new Map([[name, text]])).get(name), shown);
    assert.match(errorsOf(name, shown), /contains a secret/, `${name}, as it is shown`);
  }
  assert.match(errorsOf("password", "x", "sink"), /a sink does not receive its config/);
  assert.match(errorsOf("key", '{"env":"CONVEYOR_TOKEN"}'), /reserved/);
});

Deno.test("settings that only sound like a secret are accepted and shown", () => {
  const config = new Map([
    ["field", "password"],
    ["key", "customer_id"],
    ["maskPassword", "true"],
    ["token", ","],
    ["pageToken", "next_cursor"],
    ["replacement", "***"],
    ["fields", '["password","secret"]'],
    ["password_field", "pw"],
    ["rename", '{"password":"password_sha256_hex","api_token":"t"}'],
    ["mapping", "user=login,password=pw"],
    ["hash_password", "sha256"],
    ["first_pass", "stage2"],
    ["pass", "2"],
    ["pad_token", "[PAD]"],
    ["is_secret", "yes"],
    ["query", "select id from users where password = $1"],
    ["update", "update users set user=login, password=md5_hash"],
    ["where", "user = u.name and password = u.pw"],
    ["assign", "password = sha256(password)"],
    ["condition", 'user == "ann" && password == "hunter2"'],
    ["db_password", "${DB_PASSWORD}"],
    ["client_secret", "{{ vault.secret }}"],
    ["conn", "host=h user=u password=%s"],
    ["empty", "host=h password= user=u"],
    ["ado", "Server=h;User Id=u;Password={{ password }};"],
    ["url", "postgres://u:${PASSWORD}@h/d"],
    ["jdbc", "jdbc:sqlserver://h:1433;user=ann@shop"],
    ["dsn", "u@tcp(h:3306)/d"],
    ["help", "see https://example.com:8443/reset, or write to mailto:ann@example.com"],
    ["password", '{"env":"PASSWORD"}'],
  ]);
  for (const [name, text] of config) assert.equal(errorsOf(name, text), "", name);
  assert.deepEqual(hideServiceSecrets(config), config);
});

Deno.test("a secret within a map or list is refused with a reference in its place", () => {
  assert.match(errorsOf("db", '{"password":"x"}'), /`db: { password: { env: DB_PASSWORD } }`/);
  assert.match(errorsOf("db", '[{"pwd":"x"}]'), /`db: \[{ pwd: { env: DB_0_PWD } }\]`/);
  assert.equal(errorsOf("db", '{"password":{"env":"PW"}}'), "");
  assert.match(errorsOf("db", '{"password":{"env":"CONVEYOR_TOKEN"}}'), /reserved/);
});
