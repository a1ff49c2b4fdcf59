/** Installs what tests need, and lists what is still missing. */
import { join } from "@std/path";
import allowedSkips from "../tests/allowed_skips.json" with { type: "json" };
import { run, succeeds } from "../tests/support/commands.ts";
import { toolPath } from "../tests/support/needs/mod.ts";
import { SYSTEM_NEEDS } from "../tests/support/needs/system.ts";
import { INSTALLED_FILE, type Need, NEEDS } from "../tests/support/needs/table.ts";
import { runProgram, UsageError } from "./usage_error.ts";

type NamedNeed = Need & { readonly name: string };

const ALL: readonly NamedNeed[] = Object.entries(NEEDS)
  .filter(([name]) => !Object.hasOwn(SYSTEM_NEEDS, name))
  .map(([name, need]) => ({ name, ...need }));

const HELP = `Usage: deno task test:install [--release] [NAME ...]

Installs what the tests need: packages of Debian, and downloads into ${toolPath()}
(or TEST_TOOLS). Programs from conda-forge need micromamba in PATH.
--release adds the servers that only test:release uses.

${ALL.map(({ name, description }) => `  ${name.padEnd(15)} ${description}`).join("\n")}`;

async function findMissing(needs: readonly NamedNeed[]): Promise<NamedNeed[]> {
  const areMet = await Promise.all(needs.map((need) => need.isMet()));
  return needs.filter((_, index) => !areMet[index]);
}

async function installPackages(needs: readonly Need[]): Promise<void> {
  const packages = [...new Set(needs.flatMap(({ debian = [] }) => debian))];
  if (packages.length === 0) return;
  const install = [
    "apt-get",
    "install",
    "-y",
    "--no-install-recommends",
    "--no-upgrade",
    ...packages,
  ];
  if (Deno.uid() !== 0 || !await succeeds("apt-get", "--version")) {
    console.log(`run this as root, or install the equivalents:\n  ${install.join(" ")}`);
    return;
  }
  console.log(`installing ${packages.join(", ")}`);
  await run("apt-get", "update");
  await run("env", "DEBIAN_FRONTEND=noninteractive", ...install);
}

async function installDownload({ description, download }: Need): Promise<void> {
  if (download === undefined) return;
  const { folder, script } = download;
  console.log(`installing ${description}`);
  const prepare = 'rm -rf "$1"; mkdir -p "$1"; cd "$1"; exec >&2';
  await run("sh", "-ec", `${prepare}\n${script}`, "sh", folder);
  await Deno.writeTextFile(join(folder, INSTALLED_FILE), script);
}

async function main(args: readonly string[]): Promise<number> {
  if (args.includes("--help")) {
    console.log(HELP);
    return 0;
  }
  const names = args.filter((it) => it !== "--release");
  const unknown = names.find((name) => !ALL.some((need) => need.name === name));
  if (unknown !== undefined) throw new UsageError(`${unknown}: no such need; use --help`);
  const wanted = ALL.filter(({ name, isForRelease }) =>
    names.includes(name) || (isForRelease ? args.includes("--release") : names.length === 0)
  );
  const missing = await findMissing(wanted);
  const printError = (error: Error): void => console.error(error.message);
  await installPackages(missing).catch(printError);
  for (const need of missing) await installDownload(need).catch(printError);
  const stillMissing = await findMissing(missing);
  for (const { name, description } of stillMissing) console.log(`MISSING: ${name}: ${description}`);
  console.log(`${wanted.length - stillMissing.length} of ${wanted.length} needs are met`);
  return stillMissing.every(({ name }) => Object.hasOwn(allowedSkips, name)) ? 0 : 1;
}

if (import.meta.main) await runProgram(main);
