// The units in config/deploy/systemd on three machines, installed as their comments say.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { retry } from "../../support/until.ts";
import { type Build, CURRENT, RELEASED } from "../box/layout.ts";
import { dockerTest } from "../platforms/docker.ts";
import { Machine, prepareMachines } from "../platforms/systemd.ts";
import { assertMembers, type Cli, MANIFESTS, PIPELINES, untilMembers } from "../support/cluster.ts";
import { sh, untilSh, withDiagnosis, writeFile } from "../support/shell.ts";
import {
  postBadRecords,
  type TrafficOptions,
  withBacklog,
  withTraffic,
} from "../support/traffic.ts";
import { Warehouse } from "../support/warehouse.ts";

const ADDRESSES: readonly string[] = ["10.0.0.1", "10.0.0.2", "10.0.0.3"];
const VOTER = "conveyor-etl-router";
const WORKER = "conveyor-etl-router-worker@";
const TOKEN = "the-admin-token-of-this-test";

const JOURNALS = `for machine in ${ADDRESSES.join(" ")}; do
  echo "--- $machine"; docker exec $machine journalctl -n 60 -o cat; done`;

type Installation = {
  readonly machines: readonly Machine[];
  readonly first: Machine;
  /** The folder with the certificates and the token. */
  readonly secrets: string;
  readonly cli: Cli;
  readonly traffic: TrafficOptions;
};

/** Returns the indented blocks in the comments of a unit. */
function readExamples(unit: string): string[] {
  const text = Deno.readTextFileSync(join(CURRENT.deploy, "systemd", `${unit}.service`));
  return (text.match(/(^# {3}.*\n)+/gm) ?? []).map((block) => block.replace(/^# +/gm, ""));
}

async function installBuild(machine: Machine, { root, binary, deploy }: Build): Promise<void> {
  await machine.install(binary, "/usr/local/bin/conveyor-etl-router", "755");
  await machine.install(join(root, "config", "router.yaml"), "/etc/conveyor/router.yaml", "644");
  for await (const { name } of Deno.readDir(join(deploy, "systemd"))) {
    await machine.install(join(deploy, "systemd", name), `/etc/systemd/system/${name}`, "644");
  }
  await machine.run("systemctl daemon-reload");
}

async function startVoter(
  address: string,
  build: Build,
  secrets: string,
  id: number = ADDRESSES.indexOf(address) + 1,
): Promise<Machine> {
  const machine = await Machine.boot(address);
  await installBuild(machine, build);
  for (const name of ["node.crt", "node.key", "ca.crt", "admin.token"]) {
    const source = join(secrets, name.replace("node", address));
    await machine.install(source, `/etc/conveyor/${name}`, "600");
  }
  // The example is that of node 1, which changes places with this node.
  const settings = readExamples(VOTER)[0]!
    .replace("ID=1", `ID=${id}`)
    .replace(/10\.0\.0\.\d/g, (it) => ({ "10.0.0.1": address, [address]: "10.0.0.1" })[it] ?? it);
  await machine.write("/etc/conveyor/node.env", settings);
  await machine.run(`systemctl enable --now ${VOTER}`);
  return machine;
}

async function startWorker(machine: Machine): Promise<void> {
  const settings = readExamples(WORKER)[0]!.replace("10.0.0.1:0", `${machine.address}:0`);
  await machine.write("/etc/conveyor/worker.env", settings);
  await machine.run(`systemctl enable --now ${WORKER}1`);
}

async function untilWhole({ address }: Machine): Promise<void> {
  await untilSh(`curl -ksS --fail-with-body https://${address}:9090/readyz?copies=whole`);
}

async function restart(machine: Machine): Promise<void> {
  await machine.run(`systemctl restart ${VOTER}`);
  await untilWhole(machine);
}

async function install(build: Build, warehouse: Warehouse): Promise<Installation> {
  const cwd = await Deno.makeTempDir();
  await sh(`${build.binary} certs create . --nodes ${ADDRESSES.join()}`, { cwd });
  await writeFile(join(cwd, "admin.token"), TOKEN);
  await prepareMachines();
  const machines = await Array.fromAsync(ADDRESSES, (address) => startVoter(address, build, cwd));
  for (const machine of machines) await untilWhole(machine);
  const flags = `--server ${ADDRESSES.map((it) => `${it}:50051`)} --token ${TOKEN} ` +
    "--tls-ca ca.crt --tls-cert admin.crt --tls-key admin.key";
  const cli: Cli = (args, input = "") => sh(`${build.binary} ${args} ${flags}`, { cwd, input });
  await cli(`apply -f ${await writeFile(join(cwd, "orders.yaml"), MANIFESTS)}`);
  const ca = await Deno.readTextFile(join(cwd, "ca.crt"));
  const endpoints = ADDRESSES.map((it) => ({ origin: `https://${it}:9090`, ca, token: TOKEN }));
  const traffic: TrafficOptions = { endpoints, warehouse, refusals: ["503"] };
  return { machines, first: machines[0]!, secrets: cwd, cli, traffic };
}

function unitTest(name: string, build: Build, body: (it: Installation) => Promise<void>): void {
  dockerTest(`systemd: ${name}`, async () => {
    await using warehouse = new Warehouse();
    await withDiagnosis(JOURNALS, async () => await body(await install(build, warehouse)));
  });
}

unitTest("a rolling restart loses and repeats no post", CURRENT, async ({ machines, traffic }) => {
  // No load balancer hides a node that closes its port.
  await withTraffic({ ...traffic, refusals: ["503", "new connection failed"] }, async () => {
    for (const machine of machines) await restart(machine);
  });
});

unitTest(
  "three workers start and stop beside a voter",
  CURRENT,
  async ({ first, cli, traffic }) => {
    await first.write("/etc/conveyor/worker.env", readExamples(WORKER)[0]!);
    await first.write("/etc/conveyor/worker-1.env", "CONVEYOR_HTTP__LISTEN_ADDR=10.0.0.1:9091\n");
    await withTraffic(traffic, async () => {
      await first.run(`systemctl enable --now ${WORKER}{1,2,3}`);
      await untilMembers(cli, { voters: 3, workers: 3 });
      await sh("curl -fksS https://10.0.0.1:9091/livez");
      await first.run(`systemctl stop ${WORKER}{1,2,3}`);
      await assertMembers(cli, { voters: 3, workers: 0 });
    });
    assert.equal(await first.run("systemctl list-units --failed --no-legend 'conveyor*'"), "");
  },
);

unitTest("each machine is destroyed with its voter and worker, in turn", CURRENT, async (it) => {
  const { machines, secrets, cli, traffic } = it;
  const expectDeadLetters = async (count: number): Promise<void> => {
    for (const name of PIPELINES) {
      await retry(`${name} has ${count} dead letters`, async () => {
        const lines = (await cli(`dead list ${name}`)).split("\n");
        assert.equal(lines.filter((line) => line.includes("has no id")).length, count);
      });
    }
  };
  for (const machine of machines) await startWorker(machine);
  for (const [index, machine] of machines.entries()) {
    await withTraffic(traffic, async () => {
      await untilMembers(cli, { voters: 3, workers: 3 });
      await postBadRecords(traffic);
    });
    await expectDeadLetters(index + 1);
    for (const each of machines) await untilWhole(each);

    const others = { ...traffic, endpoints: traffic.endpoints.toSpliced(index, 1) };
    await withBacklog(others, () => machine.destroy());
    await expectDeadLetters(index + 1);

    const newId = machines.length + index + 1;
    await retry("the voter is removed", () => cli(`cluster remove ${index + 1}`));
    await cli(`cluster add ${newId} ${machine.address}:50052`);
    await startWorker(await startVoter(machine.address, CURRENT, secrets, newId));
    await untilWhole(machine);
  }
  await expectDeadLetters(machines.length);
});

unitTest(
  "steps write to the state directory and a further folder",
  CURRENT,
  async ({ first, cli }) => {
    await first.run(`groupadd orders; install -d -g orders -m 2770 /srv/orders
    echo '{"id":1}' > /srv/orders/in.jsonl`);
    await first.write(
      `/etc/systemd/system/${VOTER}.service.d/override.conf`,
      readExamples(VOTER)[1]!,
    );
    await first.run("systemctl daemon-reload");
    await restart(first);
    for (
      const [name, file] of Object.entries({ own: "out.jsonl", other: "/srv/orders/out.jsonl" })
    ) {
      const spec = { node: 1, source: { file: "/srv/orders/in.jsonl" }, sink: { file } };
      const manifest = {
        apiVersion: "conveyor.etl/v1",
        kind: "Pipeline",
        metadata: { name },
        spec,
      };
      await cli("apply -f -", JSON.stringify(manifest));
      await untilSh(`docker exec -w /var/lib/conveyor ${first.address} grep '"id":1' ${file}`);
    }
  },
);

unitTest("an upgrade from the last release keeps waiting records", RELEASED, async (it) => {
  await withBacklog(it.traffic, async () => {
    for (const machine of it.machines) {
      await installBuild(machine, CURRENT);
      await restart(machine);
    }
  });
});
