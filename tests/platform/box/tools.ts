/** Downloads and builds, which come before the box, since that has no network. */
import { join } from "@std/path";
import { ROOT } from "../../../scripts/program.ts";
import { run } from "../../support/commands.ts";
import { NEEDS } from "../../support/needs/table.ts";
import { LAST_RELEASE, TOOLS } from "./layout.ts";
import { type Suite, SUITES } from "./needs.ts";

type Tool = {
  readonly folder: string;
  readonly suites: readonly Suite[];
  /** Runs in the empty folder, with the variable `ROOT`. */
  readonly script: string;
};

/** Packages are unpacked and not installed, so that no service starts. */
function fromDebian(packages: string): string {
  return `apt-get download ${packages} || { echo 'try apt-get update'; exit 1; }
for file in *.deb; do dpkg -x "$file" .; rm "$file"; done`;
}

function fromCondaForge(packages: string): string {
  return `mkdir conda-meta && touch conda-meta/history
micromamba install -y -q -p "$PWD" --override-channels -c conda-forge ${packages}`;
}

const ALL: readonly Tool[] = [
  {
    folder: TOOLS.debian,
    suites: SUITES,
    script: fromDebian("docker.io containerd runc containernetworking-plugins conntrack tini zip"),
  },
  { folder: TOOLS.compose, suites: ["compose", "logs"], script: fromCondaForge("docker-compose") },
  {
    folder: TOOLS.kubernetes,
    suites: ["logs", "kubernetes"],
    // Debian's Prometheus cannot discover pods.
    script: fromCondaForge("kubernetes-server=1.34 kubernetes-client=1.34 etcd coredns prometheus"),
  },
  { ...NEEDS.opensearch.download!, suites: ["logs"] },
  {
    folder: TOOLS.release,
    suites: ["compose", "systemd", "kubernetes"],
    script: `git -C "$ROOT" archive ${LAST_RELEASE} | tar -x
npx -y "deno@$(node -p 'require("./package.json").peerDependencies.deno')" task compile`,
  },
];

export async function installTools(suites: readonly Suite[]): Promise<void> {
  const needed = ALL.filter((tool) => tool.suites.some((suite) => suites.includes(suite)));
  for (const { folder, script } of needed) {
    const mark = join(folder, ".installed");
    if (await Deno.readTextFile(mark).catch(() => "") === script) continue;
    console.log(`preparing ${folder}`);
    const prepare = 'rm -rf "$1"; mkdir -p "$1"; cd "$1"; ROOT=$2; exec >&2';
    await run("sh", "-ec", `${prepare}\n${script}`, "sh", folder, ROOT);
    await Deno.writeTextFile(mark, script);
  }
}

export async function compileCurrent(): Promise<void> {
  console.log("compiling the binary");
  await run(Deno.execPath(), "task", "--cwd", ROOT, "compile");
}
