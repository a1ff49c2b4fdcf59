import assert from "node:assert/strict";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { withoutPasswords } from "./stored_passwords.ts";

Deno.test("a stored pipeline shows no password of a built-in step or of a service", () => {
  const configOf = (password: string) =>
    new Map([
      ["url", `postgres://me@corp:${password}@db/shop`],
      ["oauth2", `{"tokenUrl":"https://me@corp:${password}@example.com/"}`],
    ]);
  const specOf = (password: string) => ({
    stages: [{ builtin: "postgres", config: configOf(password) }, {
      builtin: "",
      config: new Map([...configOf(password)].slice(0, 1)),
    }],
    deadLetter: { builtIn: { builtin: "postgres", config: configOf(password) } },
  });
  assert.deepEqual(withoutPasswords(specOf("word") as unknown as PipelineSpec), specOf("***"));
});

Deno.test("a name in a URL of NATS is hidden as a token, unless it has a password", () => {
  const showUrl = (options: Record<string, string>): string | undefined => {
    const stages = [{ builtin: "nats", config: new Map(Object.entries(options)) }];
    return withoutPasswords({ stages } as unknown as PipelineSpec).stages[0]?.config.get("url");
  };
  assert.equal(showUrl({ url: "nats://name@a" }), "nats://***@a");
  assert.equal(showUrl({ url: "nats://name@a", password: '{"env":"WORD"}' }), "nats://name@a");
});
