import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { join } from "@std/path";
import { assertMode } from "../../../../../tests/support/file_modes.ts";
import { run } from "../../fixtures_test.ts";

const readFile = (path: string) => {
  try {
    return Deno.readTextFileSync(path);
  } catch {
    return undefined;
  }
};

async function withDir(body: (dir: string) => Promise<void>): Promise<void> {
  const dir = await Deno.makeTempDir({ prefix: "conveyor-certs-" });
  try {
    await body(join(dir, "certs"));
  } finally {
    await Deno.remove(dir, { recursive: true });
  }
}

function read(dir: string, name: string): X509Certificate {
  return new X509Certificate(Deno.readTextFileSync(join(dir, `${name}.crt`)));
}

Deno.test("certs create makes certificates that one CA has signed", () =>
  withDir(async (dir) => {
    const args = ["certs", "create", dir, "--nodes", "node-1,10.0.0.2,fd00::3", "--days", "30"];
    const { code, out, err } = await run(args, { readFile });
    assert.deepEqual([code, err], [0, ""]);
    assert.match(out, /^created .*\/ca\.crt\ncreated .*\/node-1\.crt\n/);
    assert.match(out, /--tls-cert .*\/node-1\.crt --tls-key .*\/node-1\.key --tls-ca .*\/ca\.crt/);
    const ca = read(dir, "ca");
    const names = ["node-1", "10.0.0.2", "fd00--3", "admin"];
    for (const name of names) {
      const certificate = read(dir, name);
      assert.ok(certificate.verify(ca.publicKey), name);
      const days = (Date.parse(certificate.validTo) - Date.now()) / (24 * 3_600_000);
      assert.ok(days > 29 && days < 31, certificate.validTo);
    }
    assert.equal(read(dir, "node-1").checkHost("localhost"), "localhost");
    assert.equal(read(dir, "10.0.0.2").checkIP("10.0.0.2"), "10.0.0.2");
    assert.equal(read(dir, "admin").subjectAltName, undefined);
    for (const name of names) await assertMode(join(dir, `${name}.key`), 0o600);
  }));

Deno.test("certs create renews certificates with the same CA", () =>
  withDir(async (dir) => {
    await run(["certs", "create", dir, "--nodes", "a"], { readFile });
    const [ca, before] = [read(dir, "ca"), read(dir, "a")];
    const { out } = await run(["certs", "create", dir, "--nodes", "a", "--client", "ci"], {
      readFile,
    });
    assert.doesNotMatch(out, /created .*ca\.crt/);
    assert.equal(read(dir, "ca").fingerprint256, ca.fingerprint256);
    assert.notEqual(read(dir, "a").fingerprint256, before.fingerprint256);
    assert.ok(read(dir, "ci").verify(ca.publicKey));

    await Deno.remove(join(dir, "ca.key"));
    const { code, err } = await run(["certs", "create", dir], { readFile });
    assert.equal(code, 1);
    assert.match(err, /has only one of ca\.crt and ca\.key; restore the other one/);
  }));

Deno.test("a key that belongs to another certificate is an error of the command line", () =>
  withDir(async (dir) => {
    await run(["certs", "create", dir, "--nodes", "node-1"], { readFile });
    const args = ["status", "--tls-cert", `${dir}/admin.crt`, "--tls-key", `${dir}/node-1.key`];
    const { code, err } = await run(args, { readFile });
    assert.deepEqual([code, err], [
      2,
      `--tls-key ${dir}/node-1.key: does not belong to the certificate in --tls-cert ${dir}/admin.crt\n`,
    ]);
  }));
