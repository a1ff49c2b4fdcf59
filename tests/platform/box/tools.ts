/** Downloads and builds, which come before the box, since that has no network. */
import { NEEDS } from "../../support/needs/table.ts";
import { fromDebian, install, type Tool } from "../install.ts";
import { LAST_RELEASE, TOOLS } from "./layout.ts";
import { type Suite, SUITES } from "./needs.ts";

type BoxTool = Tool & { readonly suites: readonly Suite[] };

function fromCondaForge(packages: string): string {
  return `mkdir conda-meta && touch conda-meta/history
micromamba install -y -q -p "$PWD" --override-channels -c conda-forge ${packages}`;
}

const ALL: readonly BoxTool[] = [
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
  for (const tool of needed) await install(tool);
}
