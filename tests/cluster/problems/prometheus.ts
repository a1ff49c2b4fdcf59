import { join } from "@std/path";
import { freeAddress } from "../../../scripts/ports.ts";
import type { ClusterNode } from "../../support/cluster.ts";
import { needs, toolPath } from "../../support/needs/mod.ts";
import { ROOT } from "../../support/nodes.ts";

export type Prometheus = AsyncDisposable & { listFiring(): Promise<Record<string, string>[]> };

/** Scrapes the nodes in one job. It has the shipped rules, in which waits of up to a minute take a second. */
export async function startPrometheus(
  dir: string,
  nodes: readonly ClusterNode[],
): Promise<Prometheus> {
  await needs("prometheus");
  const rules = await Deno.readTextFile(join(ROOT, "config/deploy/alerts.yaml"));
  await Deno.writeTextFile(join(dir, "alerts.yaml"), rules.replaceAll(/for: (1m|15s)/g, "for: 1s"));
  const targets = await Promise.all(
    nodes.map(async (it) => (await it.process.event("serving")).http),
  );
  const settings = {
    global: { scrape_interval: "3s", evaluation_interval: "1s" },
    rule_files: ["alerts.yaml"],
    scrape_configs: [{ job_name: "conveyor", static_configs: [{ targets }] }],
  };
  await Deno.writeTextFile(join(dir, "prometheus.yml"), JSON.stringify(settings));
  const address = freeAddress();
  const process = new Deno.Command(toolPath("prometheus/usr/bin/prometheus"), {
    args: [
      "--config.file=prometheus.yml",
      `--web.listen-address=${address}`,
      "--log.level=warn",
      "--storage.tsdb.path=tsdb",
    ],
    cwd: dir,
  }).spawn();
  return {
    async listFiring() {
      const { data } = await (await fetch(`http://${address}/api/v1/alerts`)).json();
      const alerts: { state: string; labels: Record<string, string> }[] = data.alerts;
      return alerts.filter(({ state }) => state === "firing").map(({ labels }) => labels);
    },
    [Symbol.asyncDispose]: () => process[Symbol.asyncDispose](),
  };
}
