/** Generates types, tables of the documentation and the web page; then applies lint fixes and formats. */
import { ROOT } from "./program.ts";

/** Each generator is a process of its own, since a later one imports what an earlier one writes. */
const GENERATORS: readonly (readonly string[])[] = [
  ["scripts/gen_types.ts"],
  ["scripts/lint_layers.ts", "--write"],
  ["scripts/docs/settings.ts"],
  ["scripts/docs/steps.ts"],
  ["scripts/docs/expressions.ts"],
  ["scripts/docs/stage_options.ts"],
  ["scripts/docs/types.ts"],
  ["scripts/docs/permissions.ts"],
  ["scripts/docs/problems.ts"],
  ["scripts/docs/http_api.ts"],
  ["scripts/docs/commands.ts"],
  ["scripts/web.ts"],
];

const PERMISSIONS = ["--allow-read", "--allow-write", "--allow-env", "--allow-run"] as const;

async function runDeno(...args: string[]): Promise<void> {
  const { code } = await new Deno.Command(Deno.execPath(), { args, cwd: ROOT }).spawn().status;
  if (code !== 0) Deno.exit(code);
}

for (const generator of GENERATORS) await runDeno("run", "--quiet", ...PERMISSIONS, ...generator);
await runDeno("lint", "--quiet", "--fix");
await runDeno("fmt", "--quiet");
