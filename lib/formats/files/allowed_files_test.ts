import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { dirname, normalize, resolve } from "@std/path";
import { needs } from "../../../tests/support/needs/mod.ts";
import type { FileUse } from "../../steps/step.ts";
import { AllowedFiles } from "./allowed_files.ts";

Deno.test("steps cannot use the credentials of the node, or the key of the CA beside them", async () => {
  const credentials = ["certs/node.key", "admin.token"];
  const files = new AllowedFiles({ folders: ["."], dataDir: "data", credentials });
  for (const path of [...credentials, "certs/ca.key"]) {
    await assert.rejects(files.resolve(path), /has credentials of the node/, path);
  }
  for (const path of ["certs/orders.jsonl", "api.key"]) await files.resolve(path);
});

const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
const PEM = String(privateKey.export({ type: "pkcs8", format: "pem" }));
const CERTIFICATE = `-----BEGIN CERTIFICATE-----\n${"A".repeat(64)}\n-----END CERTIFICATE-----\n`;

const FILES: Readonly<Record<string, string | Uint8Array>> = {
  "orders.jsonl": `${JSON.stringify({ key: PEM })}\n`,
  "state/node/audit/audit.log": "",
  "flows/a.yaml": "",
  "common/linked.txt": "",
  "certs/n-key.pem": PEM,
  "certs/ca-key.pem": PEM,
  "certs/other.crt": CERTIFICATE,
  "kafka/client.pem": PEM,
  "kafka/bundle": CERTIFICATE.repeat(1_000) + PEM.replaceAll("\n", "\r\n"),
  "kafka/client.bin": new Uint8Array(privateKey.export({ type: "pkcs8", format: "der" })),
};

/** Without a pattern, the use is allowed. */
type Case = readonly [path: string, use: FileUse, refusal?: RegExp];

const CASES: readonly Case[] = [
  ["orders.jsonl", "read"],
  ["orders.jsonl", "write"],
  ["new/folder/out.yaml", "write"],
  ["../outside.txt", "read", /is outside of the folders/],
  ["..", "list", /is outside of the folders/],
  ["state", "list"],
  ["state", "write", /is a folder; name a file/],
  [".", "database", /is a folder; name a file/],
  ["state/node", "list", /is in the data directory/],
  ["state/node/audit/audit.log", "write", /is in the data directory/],
  ["flows", "list"],
  ["flows/orders.db", "database"],
  ["flows/out/extra.yaml", "write"],
  ["flows/a.yaml", "read", /is a manifest/],
  ["flows/extra.yml", "write", /is a manifest/],
  ["certs/n-key.pem", "tls", /has credentials of the node/],
  ["hard-link", "tls", /has credentials of the node/],
  ["certs/ca-key.pem", "read", /has a private key/],
  ["certs/ca-key.pem", "write", /has a private key/],
  ["certs/ca-key.pem", "tls", /beside the key or CA of the node/],
  ["certs/other.crt", "tls"],
  ["kafka/client.pem", "tls"],
  ["kafka/client.pem", "reference", /has a private key/],
  ["kafka/bundle", "read", /has a private key/],
  ["kafka/client.bin", "read", /has a private key/],
];

/** `links` has the target of each symbolic link. */
async function checkUses(
  cases: readonly Case[],
  links: Readonly<Record<string, string>> = {},
): Promise<void> {
  const dir = await Deno.makeTempDir();
  const at = (path: string): string => resolve(dir, path);
  try {
    for (const [path, content] of Object.entries(FILES)) {
      await Deno.mkdir(dirname(at(path)), { recursive: true });
      await writeFile(at(path), content);
    }
    for (const [path, target] of Object.entries(links)) {
      await Deno.symlink(normalize(target), at(path), {
        type: target.endsWith("flows") ? "dir" : "file",
      });
    }
    await Deno.link(at("certs/n-key.pem"), at("hard-link"));
    const files = new AllowedFiles({
      folders: [dir, "/dev", "/proc"],
      dataDir: at("state/node"),
      pipelinesDir: at("flows"),
      credentials: [at("certs/n-key.pem")],
      trustFiles: [at("certs/n-key.pem")],
    });
    for (const [path, use, refusal] of cases) {
      if (refusal === undefined) await files.resolve(at(path), use);
      else await assert.rejects(files.resolve(at(path), use), refusal, `${use} ${path}`);
    }
  } finally {
    await Deno.remove(dir, { recursive: true });
  }
}

Deno.test("steps use regular files below the allowed folders, and none of the node", () =>
  checkUses(CASES));

Deno.test("steps reach no manifest through a symbolic link", async () => {
  await needs("symlinks");
  const links = {
    "flows/linked.yaml": "../common/linked.txt",
    "flows/old.yaml": "../gone/old.txt",
    "alias": "flows",
  };
  await checkUses([...CASES, ["alias/extra.yaml", "write", /is a manifest/], [
    "common/linked.txt",
    "write",
    /is a manifest/,
  ], ["gone/old.txt", "write", /is a manifest/]], links);
});

Deno.test("steps use no device", async () => {
  await needs("posix-files");
  await checkUses([["/dev/null", "reference", /is not a regular file/]]);
});

Deno.test("steps use no file in /proc, also through a symbolic link", async () => {
  await needs("linux");
  await checkUses([
    ["/proc/self/environ", "read", /is in \/proc/],
    ["environment", "reference", /is in \/proc/],
  ], { environment: "/proc/self/environ" });
});
