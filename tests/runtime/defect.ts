// Runs the programs in `programs/`. A patch cannot be undone, so each run has its own process.

import assert from "node:assert/strict";
import { fromFileUrl } from "@std/path";
import { CertificateAuthority } from "../../lib/app/cli/certificate_authority.ts";
import type { Identity } from "./programs/program.ts";

const TIMEOUT_MS = 60_000;
/** Few descriptors, so that a program can use them up. */
const LIMITED = ["-c", 'ulimit -n 256 && exec "$@"', "sh"];
const FLAGS = ["--allow-all", "--v8-flags=--expose-gc"];
const IDENTITIES = JSON.stringify({ own: await createIdentity(), other: await createIdentity() });

/** What a program prints without the workaround, and with it. */
export type Outputs = { readonly plain: RegExp; readonly patched?: RegExp };

export async function assertDefect(program: string, { plain, patched }: Outputs): Promise<void> {
  const output = await runProgram(program, "plain");
  const advice = "the defect no longer shows, the patch can go (see lib/base/runtime/README.md)";
  assert.match(output, plain, `${advice}; ${program} prints: ${output}`);
  if (patched !== undefined) assert.match(await runProgram(program, "patched"), patched);
}

async function runProgram(program: string, mode: keyof Outputs): Promise<string> {
  const path = fromFileUrl(import.meta.resolve(`./programs/${program}`));
  const { success, stdout, stderr } = await new Deno.Command("sh", {
    args: [...LIMITED, Deno.execPath(), "run", ...FLAGS, path, mode],
    env: { IDENTITIES, NO_COLOR: "1" },
    signal: AbortSignal.timeout(TIMEOUT_MS),
  }).output();
  const decoder = new TextDecoder();
  assert.ok(success, `${program} ${mode} has failed or timed out: ${decoder.decode(stderr)}`);
  return decoder.decode(stdout).trim();
}

async function createIdentity(): Promise<Identity> {
  const authority = await CertificateAuthority.create(Date.now(), 1);
  return { ...await authority.issueNode("127.0.0.1", Date.now(), 1), ca: authority.pem.cert };
}
