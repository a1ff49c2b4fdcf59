import assert from "node:assert/strict";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { Authenticator, hashToken, type Identity } from "../../base/auth/mod.ts";
import { SESSION_LIMITS } from "../../base/mod.ts";
import { BrowserSessions } from "./browser_sessions.ts";

const ADMIN = "the token of the admin";

function setUp(isSecure = true) {
  const time = new VirtualTime();
  let adminTokenHash = hashToken(ADMIN);
  let count = 0;
  const authenticator = new Authenticator({
    now: () => time.wall(),
    tokens: () => undefined,
    adminTokenHash: () => adminTokenHash,
  });
  const createSecret = () => `secret-${++count}`;
  const sessions = new BrowserSessions({
    authenticator,
    clock: time,
    createSecret,
    isSecure,
    nodeKey: "a",
  });
  const identity = authenticator.identify({ token: ADMIN, certificate: undefined }) as Identity;
  return { time, sessions, identity, changeAdminToken: () => adminTokenHash = hashToken("other") };
}

/** What a browser sends back. */
function cookieOf(setCookie: string): string {
  return `other=1; ${setCookie.split(";")[0]}; more=2`;
}

Deno.test("the cookie is for this host only, and scripts cannot read it", () => {
  const { sessions, identity } = setUp();
  const cookie = sessions.start(identity);
  assert.match(cookie, /^__Host-conveyor-session-a=secret-1; Path=\/; Max-Age=43200; /);
  for (const attribute of ["HttpOnly", "SameSite=Strict", "Secure"]) {
    assert.ok(cookie.split("; ").includes(attribute), attribute);
  }
  assert.doesNotMatch(cookie, /token of the admin/);
  assert.doesNotMatch(setUp(false).sessions.start(identity), /Secure|__Host/);
});

Deno.test("a session lasts until sign-out, its end, or the end of its token", () => {
  const { time, sessions, identity, changeAdminToken } = setUp();
  const [first, second, third] = [1, 2, 3].map(() => cookieOf(sessions.start(identity)));
  assert.equal(sessions.find(first), identity);
  for (
    const cookies of [undefined, "", "__Host-conveyor-session-a=", "__Host-conveyor-session-a=x"]
  ) {
    assert.equal(sessions.find(cookies), undefined);
  }
  assert.match(sessions.end(first), /^__Host-conveyor-session-a=; .*Max-Age=0/);
  assert.equal(sessions.find(first), undefined);
  time.stall(SESSION_LIMITS.durationMs - 1);
  assert.equal(sessions.find(second), identity);
  time.stall(1);
  assert.equal(sessions.find(second), undefined);
  assert.equal(sessions.find(third), undefined);
  const fourth = cookieOf(sessions.start(identity));
  changeAdminToken();
  assert.equal(sessions.find(fourth), undefined);
});

Deno.test("the oldest session ends when there are too many", () => {
  const { sessions, identity } = setUp();
  const cookies = Array.from(
    { length: SESSION_LIMITS.sessions + 1 },
    () => cookieOf(sessions.start(identity)),
  );
  assert.equal(sessions.find(cookies[0]), undefined);
  assert.equal(sessions.find(cookies[1]), identity);
  assert.equal(sessions.find(cookies.at(-1)), identity);
});

Deno.test("a client that signs in again and again ends only its own sessions", () => {
  const { sessions, identity } = setUp();
  const cookie = cookieOf(sessions.start(identity));
  for (let i = 0; i < SESSION_LIMITS.sessions; i++) sessions.start({ ...identity, name: "other" });
  assert.equal(sessions.find(cookie), identity);
});
