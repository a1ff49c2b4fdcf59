import assert from "node:assert/strict";
import { fromFileUrl, join } from "@std/path";
import { fetchStandIn, STAND_IN_TARGET } from "../packaging/stand_in.ts";
import { run } from "../support/commands.ts";
import { denoCommand, OLDEST_DENO } from "../support/deno_versions.ts";
import { needs, UnmetNeed } from "../support/needs/mod.ts";
import { withTempDir } from "../support/nodes.ts";

const PROGRAM = fromFileUrl(import.meta.resolve("./programs/embedded_files.ts"));

Deno.test("patch_embedded_files: the stand-in runtime denies access to an embedded file", () =>
  withTempDir(async (dir) => {
    if (Deno.build.target !== STAND_IN_TARGET) throw new UnmetNeed("Deno's release host");
    await needs("oldest-deno");
    const binary = join(dir, "program");
    const runtime = `DENORT_BIN=${await fetchStandIn(join(dir, "denort"))}`;
    const flags = ["--allow-all", "--no-config", "--no-check", `--output=${binary}`];
    await run("env", runtime, ...await denoCommand(OLDEST_DENO, dir), "compile", ...flags, PROGRAM);
    const advice = "the stand-in no longer has the defect, the patch can go";
    assert.match(await run(binary, "plain"), /EACCES/, advice);
    assert.equal(await run(binary, "patched"), "readable\n");
  }));
