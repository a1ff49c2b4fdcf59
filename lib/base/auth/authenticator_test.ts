import assert from "node:assert/strict";
import { Authenticator } from "./authenticator.ts";
import type { Identity } from "./identity.ts";
import { hashToken, type Token } from "./token.ts";

const ADMIN = "the admin's own token";
const ANONYMOUS = { token: undefined, certificate: undefined };

function token(name: string, rest: Partial<Token> = {}): Token {
  const hash = hashToken(`secret of ${name}`);
  return { name, role: "viewer", only: [], createdAt: 0, expiresAt: undefined, hash, ...rest };
}

/** An authenticator whose time, tokens and admin token the test can change. */
function setUp(...tokens: Token[]) {
  const world = { now: 1_000, tokens, admin: hashToken(ADMIN) as string | undefined };
  const authenticator = new Authenticator({
    now: () => world.now,
    adminTokenHash: () => world.admin,
    tokens: () => ({
      findByHash: (hash) => world.tokens.find((one) => one.hash === hash),
      findCertificate: (name) => {
        return world.tokens.find((one) => one.hash === undefined && one.name === name);
      },
    }),
  });
  const identify = (client: { token?: string; certificate?: string }) =>
    authenticator.identify({ ...ANONYMOUS, ...client });
  return { world, authenticator, identify };
}

function reasonOf(result: ReturnType<Authenticator["identify"]>): string {
  return "reason" in result ? result.reason : assert.fail(`identified as ${result.name}`);
}

Deno.test("without an admin token every client has full access", () => {
  const { world, authenticator, identify } = setUp(token("ci"));
  world.admin = undefined;
  assert.equal(authenticator.isEnabled, false);
  assert.deepEqual(identify({}), { name: "", role: "admin", only: [] });
  assert.deepEqual(identify({ certificate: "ops" }), { name: "ops", role: "admin", only: [] });
  assert.equal((identify({ token: "forged" }) as Identity).role, "admin");
});

Deno.test("a client is identified by the admin token, a token or a certificate", () => {
  const ops = token("ops", { hash: undefined, role: "operator" });
  const { identify } = setUp(token("ci", { only: ["orders*"] }), ops);
  assert.equal((identify({ token: ADMIN }) as Identity).role, "admin");
  const { name, role, only } = identify({ token: "secret of ci" }) as Identity;
  assert.deepEqual([name, role, only], ["ci", "viewer", ["orders*"]]);
  assert.equal((identify({ certificate: "ops" }) as Identity).role, "operator");
  // The token decides if there are both.
  const both = { token: "secret of ci", certificate: "ops" };
  assert.equal((identify(both) as Identity).role, "viewer");
});

Deno.test("other clients are not identified, and errors contain no token", () => {
  const { identify } = setUp(token("ci"));
  assert.match(reasonOf(identify({})), /no token/);
  assert.equal(reasonOf(identify({ token: "forged" })), "unknown or revoked token");
  assert.equal(reasonOf(identify({ token: "" })), "unknown or revoked token");
  // The name of a token is no certificate, and a forged token is not replaced by a certificate.
  assert.match(reasonOf(identify({ certificate: "ci" })), /certificate "ci" has no role/);
  assert.equal(reasonOf(identify({ token: "x", certificate: "ci" })), "unknown or revoked token");
});

Deno.test("a token is invalid from its expiry on", () => {
  const { world, authenticator, identify } = setUp(token("ci", { expiresAt: 2_000 }));
  world.now = 1_999;
  const identity = identify({ token: "secret of ci" }) as Identity;
  assert.ok(authenticator.isValid(identity));
  world.now = 2_000;
  assert.match(
    reasonOf(identify({ token: "secret of ci" })),
    /"ci" expired at 1970-01-01T00:00:02/,
  );
  assert.ok(!authenticator.isValid(identity));
});

Deno.test("an identity becomes invalid if its token is revoked or replaced", () => {
  const ops = token("ops", { hash: undefined });
  const { world, authenticator, identify } = setUp(token("ci"), ops);
  const identities = [{ token: "secret of ci" }, { certificate: "ops" }, { token: ADMIN }]
    .map((client) => identify(client) as Identity);
  assert.ok(identities.every((identity) => authenticator.isValid(identity)));
  world.tokens = [token("ci", { role: "operator" })];
  world.admin = hashToken("another one");
  assert.ok(identities.every((identity) => !authenticator.isValid(identity)));
  assert.equal((identify({ token: "secret of ci" }) as Identity).role, "operator");
});
