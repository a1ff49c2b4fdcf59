import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { join } from "@std/path";
import { type CertificatePaths, TestAuthority } from "../../../tests/support/certificates.ts";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { needs } from "../../../tests/support/needs/mod.ts";
import { TLS_LIMITS, TOKEN_LIMITS } from "../mod.ts";
import { loggerFor } from "../telemetry/logger.ts";
import { hashToken } from "../auth/mod.ts";
import { openAdminToken } from "./admin_token.ts";
import { expiryWarning, openCertificates } from "./certificates.ts";

const DAY_MS = 24 * 3_600_000;

type Lab = {
  readonly dir: string;
  readonly authority: TestAuthority;
  readonly time: VirtualTime;
  /** Messages of the log. */
  readonly messages: string[];
  open(files: CertificatePaths): ReturnType<typeof openCertificates>;
};

async function withLab(body: (lab: Lab) => Promise<void>): Promise<void> {
  const dir = await Deno.makeTempDir({ prefix: "conveyor-credentials-" });
  const time = new VirtualTime(Date.now());
  const messages: string[] = [];
  const logger = loggerFor(({ message }) => messages.push(message), () => true, {});
  const open = (files: CertificatePaths) =>
    openCertificates(files, { clock: time, timers: time, logger });
  try {
    await body({ dir, authority: await TestAuthority.create(dir), time, messages, open });
  } finally {
    await Deno.remove(dir, { recursive: true });
  }
}

Deno.test("invalid files are rejected with a reason", () =>
  withLab(async ({ dir, authority, open }) => {
    const [a, b] = [await authority.node("a"), await authority.node("b")];
    const garbage = join(dir, "garbage");
    await Deno.writeTextFile(garbage, "no PEM");
    const large = join(dir, "large");
    await Deno.writeFile(large, new Uint8Array(TLS_LIMITS.fileBytes + 1));
    const expired = await authority.node("expired", -1);
    for (
      const [files, message] of [
        [{ ...a, cert: join(dir, "none") }, /none: not found$/],
        [{ ...a, cert: garbage }, /garbage: must contain a certificate in PEM format$/],
        [{ ...a, key: garbage }, /garbage: must contain a private key in PEM format/],
        [{ ...a, ca: garbage }, /garbage: must contain a certificate/],
        [{ ...a, ca: large }, /large: is 1048577 bytes; the limit is 1048576$/],
        [{ ...a, key: b.key }, /b\.key: does not belong to the certificate in .*a\.crt$/],
        [expired, /expired\.crt: expired on .*, and this machine's clock is at .*; renew it/],
      ] as const
    ) {
      assert.throws(() => open(files), { code: "invalid_argument", message });
    }
  }));

Deno.test("a certificate is reported before it expires", () =>
  withLab(async ({ authority, time, open }) => {
    const { current } = open(await authority.node("a", 30));
    const start = time.wall();
    assert.equal(expiryWarning(current, start), undefined);
    assert.match(
      expiryWarning(current, start + 24 * DAY_MS) ?? "",
      /a\.crt expires on .*; renew it$/,
    );
    assert.match(expiryWarning(current, start + 31 * DAY_MS) ?? "", /a\.crt expired on /);
  }));

Deno.test("changed files are used, but only when they belong together", () =>
  withLab(async ({ dir, authority, time, messages, open }) => {
    const files = await authority.node("a");
    const certificates = open(files);
    const original = certificates.current.cert;
    let changes = 0;
    certificates.onChange(() => changes++);
    assert.ok(time.runNext());
    assert.deepEqual([changes, messages], [0, []]);

    // Written one after the other.
    const renewed = await authority.node("b");
    await Deno.copyFile(renewed.cert, files.cert);
    assert.ok(time.runNext() && time.runNext());
    assert.deepEqual([changes, certificates.current.cert], [0, original]);
    assert.match(messages.join(), /does not belong to .*; the previous version stays in use$/);
    await Deno.copyFile(renewed.key, files.key);
    assert.ok(time.runNext());
    assert.equal(changes, 1);
    assert.deepEqual(
      certificates.current.cert,
      await Deno.readFile(renewed.cert).then(Buffer.from),
    );

    await needs("symlinks");
    // Kubernetes replaces the target of a link.
    await Deno.remove(files.ca);
    assert.ok(time.runNext());
    await Deno.writeTextFile(join(dir, "new-ca"), authority.authority.pem.cert + "\n");
    await Deno.symlink(join(dir, "new-ca"), files.ca);
    assert.ok(time.runNext());
    assert.equal(changes, 2);
    certificates.stop();
    assert.equal(time.next, undefined);
  }));

Deno.test("the admin token has a minimum length and follows its file", () =>
  withLab(async ({ dir, time }) => {
    const path = join(dir, "token");
    const logger = loggerFor(() => {}, () => true, {});
    const open = () => openAdminToken(path, { timers: time, logger });
    for (
      const content of [
        "",
        "\n",
        "x".repeat(TOKEN_LIMITS.adminTokenMin - 1),
        "two words ".repeat(9),
      ]
    ) {
      await Deno.writeTextFile(path, content);
      assert.throws(open, /must contain one token of at least 16 characters/);
    }
    const token = "x".repeat(TOKEN_LIMITS.adminTokenMin);
    await Deno.writeTextFile(path, `${token}\n`);
    const hash = open();
    assert.equal(hash.current, hashToken(token));
    await Deno.writeTextFile(path, `${token}2`);
    assert.ok(time.runNext());
    assert.equal(hash.current, hashToken(`${token}2`));
    hash.stop();
  }));
