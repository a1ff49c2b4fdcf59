/** Fills folders of the test tools. */
import { join } from "@std/path";
import { ROOT } from "../../scripts/program.ts";
import { run } from "../support/commands.ts";

export type Tool = {
  readonly folder: string;
  /** Runs in the empty folder, with the variable `ROOT`. A changed script installs again. */
  readonly script: string;
};

/** Packages are unpacked and not installed, so that no service starts. */
export function fromDebian(packages: string): string {
  return `apt-get download ${packages} || { echo 'try apt-get update'; exit 1; }
for file in *.deb; do dpkg -x "$file" .; rm "$file"; done`;
}

export async function install({ folder, script }: Tool): Promise<void> {
  const mark = join(folder, ".installed");
  if (await Deno.readTextFile(mark).catch(() => "") === script) return;
  console.log(`preparing ${folder}`);
  const prepare = 'rm -rf "$1"; mkdir -p "$1"; cd "$1"; ROOT=$2; exec >&2';
  await run("sh", "-ec", `${prepare}\n${script}`, "sh", folder, ROOT);
  await Deno.writeTextFile(mark, script);
}
