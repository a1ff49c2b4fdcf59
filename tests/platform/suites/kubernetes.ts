// The files in config/deploy/kubernetes, operated with the commands of docs/kubernetes.md.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { retry, until } from "../../support/until.ts";
import { CLIENT_ADDRESSES, CURRENT, RELEASED } from "../box/layout.ts";
import { issueCertificates } from "../platforms/cert_manager.ts";
import { buildReleasedImage } from "../platforms/docker.ts";
import { loadImage } from "../platforms/kubernetes.ts";
import { kubernetesTest } from "../platforms/namespace.ts";
import { mountSecret, Prometheus } from "../platforms/prometheus.ts";
import { assertMembers, type Cli, MANIFESTS, PIPELINES, untilMembers } from "../support/cluster.ts";
import { readPage, readSections, Terminal } from "../support/manual.ts";
import { sh, untilSh, writeFile } from "../support/shell.ts";
import { type TrafficOptions, withBacklog, withTraffic } from "../support/traffic.ts";
import { Warehouse } from "../support/warehouse.ts";

const PAGE = "kubernetes.md";
const SECTIONS = readSections(PAGE);
const VOTERS = "-l app.kubernetes.io/name=conveyor-etl-router";
const WORKERS = "-l app.kubernetes.io/name=conveyor-worker";
const THREE_VOTERS = { voters: 3, workers: 0 } as const;

type Installation = {
  readonly terminal: Terminal;
  readonly cli: Cli;
  readonly traffic: TrafficOptions;
  /** Runs the commands below a heading of the page. */
  readonly follow: (heading: string) => Promise<void>;
};

/** The Service has a ready pod at all times, so no connection may fail. */
function trafficThroughService(warehouse: Warehouse, ca: string, token: string): TrafficOptions {
  const origin = "https://conveyor-http:9090";
  const endpoints = CLIENT_ADDRESSES.map((localAddress) => ({ origin, ca, token, localAddress }));
  return { endpoints, warehouse, refusals: ["503"] };
}

async function readPods(selector: string, field: string): Promise<string[]> {
  const values = await sh(`kubectl get pods ${selector} -o jsonpath='{.items[*].${field}}'`);
  return values.split(" ").sort();
}

async function assertNoRestarts(): Promise<void> {
  const counts = await readPods("", "status.containerStatuses[0].restartCount");
  assert.deepEqual(new Set(counts), new Set(["0"]));
}

/** Follows the page up to a cluster that runs `PIPELINES`. */
async function install(warehouse: Warehouse): Promise<Installation> {
  const [, pushedImage] = /^docker push (.*)/m.exec(readPage(PAGE)) ?? assert.fail();
  await loadImage(CURRENT.image, pushedImage);
  const terminal = new Terminal(await Deno.makeTempDir());
  const follow = (heading: string) =>
    terminal.follow(SECTIONS.get(heading) ?? assert.fail(heading));
  const cli: Cli = (args, input) => terminal.run(`conveyor ${args}`, input);
  await terminal.run(`cp -r ${CURRENT.deploy}/kubernetes/. .`);
  await issueCertificates(join(terminal.cwd, "certificates.yaml"));
  await follow("Install");
  await follow("Run a pipeline");
  await until("the record of the page arrives", () => warehouse.arrivals.get(0));
  await cli("delete pipeline --force orders");
  await terminal.run("rm pipelines/orders.yaml");
  await cli("apply -f -", MANIFESTS);
  const ca = await terminal.run("cat ca.crt");
  const traffic = trafficThroughService(warehouse, ca, await terminal.run("cat shop.token"));
  return { terminal, cli, traffic, follow };
}

function pageTest(name: string, body: (installation: Installation) => Promise<void>): void {
  kubernetesTest(`Kubernetes: ${name}`, async () => {
    await using warehouse = new Warehouse();
    await body(await install(warehouse));
  });
}

pageTest("a rolling restart loses and repeats no post", async ({ traffic, follow }) => {
  const before = await readPods(VOTERS, "metadata.uid");
  await withTraffic(traffic, () => follow("Restart or upgrade"));
  const after = await readPods(VOTERS, "metadata.uid");
  assert.equal(new Set([...before, ...after]).size, 6);
  await assertNoRestarts();
});

pageTest("a rollout ends while the sink is down", async ({ traffic, follow }) => {
  await withTraffic(traffic, async () => {
    traffic.warehouse.isRefusing = true;
    await follow("Restart or upgrade");
    traffic.warehouse.isRefusing = false;
  });
});

pageTest(
  "workers scale from 0 to 3 and back, and are scraped",
  async ({ cli, traffic, follow }) => {
    await withTraffic(traffic, async () => {
      await follow("Add workers");
      await follow("Scrape metrics");
      await mountSecret("conveyor-scrape", "/etc/prometheus/conveyor");
      await using prometheus = await Prometheus.start(join(CURRENT.deploy, "prometheus.yaml"));
      await untilMembers(cli, { voters: 3, workers: 3 });
      for (const address of await readPods(WORKERS, "status.podIP")) {
        await until(
          `${address} delivers`,
          () => traffic.warehouse.callers.has(address) || undefined,
        );
      }
      const pods = await readPods("", "metadata.name");
      await retry("Prometheus has the memory limit of each pod", async () => {
        const query = 'conveyor_memory_limit_bytes{job="conveyor"} == 2 ^ 31';
        assert.deepEqual(await prometheus.findInstances(query), pods);
      });
      assert.deepEqual(await prometheus.findInstances("up"), pods);
      await assertNoRestarts();
      await follow("Remove workers");
      await sh(`kubectl wait pods ${WORKERS} --for=delete --timeout=90s`);
      // A worker that had failed to leave would still be a member.
      await assertMembers(cli, THREE_VOTERS);
    });
  },
);

pageTest("a voter is added and removed", async ({ cli, traffic, follow }) => {
  await withTraffic(traffic, async () => {
    await follow("Add voters");
    await untilMembers(cli, { voters: 4, workers: 0 });
    await follow("Remove voters");
    await untilMembers(cli, THREE_VOTERS);
  });
});

pageTest("a voter that loses its volume is replaced", async ({ terminal, cli, traffic }) => {
  const section = readSections("cluster.md").get("A lost volume in Kubernetes") ?? "";
  const [, commands = ""] = /```bash\n(.*?)```/s.exec(section) ?? assert.fail();
  await withBacklog(traffic, async () => {
    await sh("kubectl delete pvc/data-conveyor-2 pod/conveyor-2");
    await untilSh("kubectl logs conveyor-2 | grep 'with another data directory'");
    await terminal.run(commands);
    await untilMembers(cli, THREE_VOTERS);
  });
});

pageTest("pipelines follow their ConfigMap", async ({ terminal, follow }) => {
  for (const name of ["created", "changed"]) {
    const manifests = MANIFESTS.replaceAll("orders-", `${name}-`);
    await writeFile(join(terminal.cwd, "pipelines", "more.yaml"), manifests);
    await follow("Keep pipelines in a ConfigMap");
    await untilSh(`kubectl exec conveyor-1 -- conveyor-etl-router describe pipeline ${name}-1`);
  }
  await assertNoRestarts();
});

pageTest("a backup brings back pipelines and tokens", async ({ cli, traffic, follow }) => {
  await withTraffic(traffic, () => follow("Save a backup"));
  // The posts below succeed only if the restore has undone this.
  await cli(`delete pipeline --force ${PIPELINES[0]}`);
  await follow("Restore a backup");
  await withTraffic(traffic, () => untilMembers(cli, THREE_VOTERS));
});

kubernetesTest("Kubernetes: an upgrade from the last release keeps waiting records", async () => {
  await using warehouse = new Warehouse();
  const token = crypto.randomUUID();
  const cwd = join(RELEASED.deploy, "kubernetes");
  const rollout = "kubectl rollout status statefulset/conveyor";
  await buildReleasedImage();
  await loadImage(RELEASED.image, await sh("sed -n 's/^ *image: //p' conveyor.yaml", { cwd }));
  await issueCertificates(join(cwd, "certificates.yaml"));
  await sh(`kubectl create secret generic conveyor-admin --from-literal=token=${token}`);
  await sh(`kubectl apply -f certificates.yaml -f conveyor.yaml; ${rollout}`, { cwd });
  const tls = await Deno.makeTempDir();
  await mountSecret("conveyor-client-tls", tls);
  const flags = `--server conveyor:50051 --token ${token} ` +
    "--tls-ca ca.crt --tls-cert tls.crt --tls-key tls.key";
  const cli: Cli = (args) => sh(`${RELEASED.binary} ${args} ${flags}`, { cwd: tls });
  await untilMembers(cli, THREE_VOTERS);
  await cli(`apply -f ${await writeFile(join(tls, "orders.yaml"), MANIFESTS)}`);
  const ca = await Deno.readTextFile(join(tls, "ca.crt"));
  await withBacklog(trafficThroughService(warehouse, ca, token), async () => {
    await loadImage(CURRENT.image);
    await sh(`kubectl apply -k ${CURRENT.deploy}/kubernetes; ${rollout}`);
  });
  await assertNoRestarts();
  // Only a cluster whose voters are all upgraded accepts a worker.
  await sh(`kubectl scale deployment/conveyor-worker --replicas=1
    kubectl rollout status deployment/conveyor-worker`);
});
