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
    ["password", '{"env":"PASSWORD"}'],
  ]);
  for (const [name, text] of config) assert.equal(errorsOf(name, text), "", name);
  assert.deepEqual(hideServiceSecrets(config), config);
});
