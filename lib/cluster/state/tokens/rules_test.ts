import assert from "node:assert/strict";
import { TOKEN_LIMITS } from "../../../base/mod.ts";
import type { Outcome } from "../command.ts";
import { Replica, restore } from "../fixtures_test.ts";
import { fingerprint } from "../snapshot/fingerprint.ts";
import type { CreateToken } from "./commands.ts";

const CI: CreateToken = {
  type: "create_token",
  name: "ci",
  role: "operator",
  only: ["orders*"],
  hash: "hash of ci",
  expiresAfter: 1_000,
};
const CERTIFICATE: CreateToken = { ...CI, name: "ops", hash: undefined, expiresAfter: 0 };
const CHANGED: Outcome = { ok: true, result: { changed: true } };

function codeOf(outcome: Outcome): string {
  return outcome.ok ? "ok" : outcome.code;
}

Deno.test("a token is found by its hash, and a certificate by its name, until it is revoked", () => {
  const replica = new Replica();
  replica.now = 5_000;
  assert.deepEqual(replica.apply(CI).outcome, CHANGED);
  assert.deepEqual(replica.apply(CERTIFICATE).outcome, CHANGED);
  const { tokens } = replica.state;
  const { type: _type, expiresAfter: _expiresAfter, ...grant } = CI;
  const token = { ...grant, createdAt: 5_000, expiresAt: 6_000 };
  assert.deepEqual(tokens.findByHash("hash of ci"), token);
  assert.equal(tokens.findCertificate("ci"), undefined);
  assert.equal(tokens.findCertificate("ops")?.expiresAt, undefined);

  assert.deepEqual(replica.apply({ type: "revoke_token", name: "ci" }).outcome, CHANGED);
  assert.equal(tokens.findByHash("hash of ci"), undefined);
  assert.equal(codeOf(replica.apply({ type: "revoke_token", name: "ci" }).outcome), "not_found");
});

Deno.test("a name can be used again once its token has expired", () => {
  const replica = new Replica();
  replica.now = 5_000;
  replica.apply(CI);
  replica.now = 5_999;
  assert.equal(codeOf(replica.apply({ ...CI, hash: "new" }).outcome), "already_exists");
  replica.now = 6_000;
  assert.equal(codeOf(replica.apply({ ...CI, hash: "new" }).outcome), "ok");
  assert.equal(replica.state.tokens.findByHash("hash of ci"), undefined);
  assert.equal(replica.state.tokens.findByHash("new")?.name, "ci");
});

Deno.test("the number of tokens is limited", () => {
  const replica = new Replica();
  for (let i = 0; i < TOKEN_LIMITS.tokens; i++) {
    const outcome = replica.apply({ ...CI, name: `t${i}`, hash: `h${i}`, expiresAfter: 0 }).outcome;
    assert.equal(codeOf(outcome), "ok");
  }
  assert.equal(codeOf(replica.apply(CI).outcome), "resource_exhausted");
  replica.apply({ type: "revoke_token", name: "t0" });
  assert.equal(codeOf(replica.apply(CI).outcome), "ok");
});

Deno.test("a snapshot contains the tokens", () => {
  const replica = new Replica();
  replica.apply(CI);
  replica.apply(CERTIFICATE);
  const restored = restore(replica.state);
  assert.deepEqual(restored.tokens.toArray(), replica.state.tokens.toArray());
  assert.equal(restored.tokens.size, 2);
  assert.equal(fingerprint(restored), fingerprint(replica.state));
});
