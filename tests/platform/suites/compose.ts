// config/deploy/compose.yaml.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { type Build, CURRENT, RELEASED } from "../box/layout.ts";
import { buildReleasedImage, dockerTest, restartDocker } from "../platforms/docker.ts";
import { assertMembers, type Cli, MANIFESTS, untilMembers } from "../support/cluster.ts";
import { sh, untilSh, writeFile } from "../support/shell.ts";
import { type TrafficOptions, withBacklog, withTraffic } from "../support/traffic.ts";
import { Warehouse } from "../support/warehouse.ts";

const ORIGINS: readonly string[] = [9090, 9091, 9092].map((port) => `http://127.0.0.1:${port}`);
const THREE_VOTERS = { voters: 3, workers: 0 } as const;

function compose(args: string, input: string = ""): Promise<string> {
  return sh(`docker compose ${args}`, { cwd: CURRENT.deploy, input });
}

const cli: Cli = (args, input) => compose(`exec -T node-1 conveyor-etl-router ${args}`, input);

async function untilWhole(): Promise<void> {
  for (const origin of ORIGINS) {
    await untilSh(`curl -sS --fail-with-body ${origin}/readyz?copies=whole`);
  }
}

async function up({ deploy, image, binary }: Build, warehouse: Warehouse): Promise<TrafficOptions> {
  await sh(`CONVEYOR_IMAGE=${image} docker compose up --wait`, { cwd: deploy });
  await untilWhole();
  const file = await writeFile(join(await Deno.makeTempDir(), "orders.yaml"), MANIFESTS);
  await sh(`${binary} apply -f ${file}`);
  return { endpoints: ORIGINS.map((origin) => ({ origin })), warehouse, refusals: ["503"] };
}

dockerTest("Compose: a rolling restart loses and repeats no post", async () => {
  await using warehouse = new Warehouse();
  const traffic = await up(CURRENT, warehouse);
  // No load balancer hides a node that closes its port.
  await withTraffic({ ...traffic, refusals: ["503", "new connection failed"] }, async () => {
    for (const node of ["node-1", "node-2", "node-3"]) {
      await compose(`restart ${node}`);
      await untilWhole();
    }
  });
});

dockerTest("Compose: workers start and stop twice, with the commands in the file", async () => {
  await using warehouse = new Warehouse();
  const text = await Deno.readTextFile(join(CURRENT.deploy, "compose.yaml"));
  const [start = "", stop = ""] = text.match(/(?<=^# {3}docker compose ).*/gm) ?? [];
  await withTraffic(await up(CURRENT, warehouse), async () => {
    // The second start finds the volumes of workers that have left.
    for (let round = 1; round <= 2; round++) {
      await compose(start);
      await untilMembers(cli, { voters: 3, workers: 3 });
      await compose(stop);
      await assertMembers(cli, THREE_VOTERS);
    }
  });
  assert.equal(await cli("copy - - --read format=csv", "id\n1\n"), '{"id":1}');
});

dockerTest("Compose: the nodes return after a restart of Docker", async () => {
  await using warehouse = new Warehouse();
  await withBacklog(await up(CURRENT, warehouse), async () => {
    await restartDocker();
    await untilWhole();
  });
});

dockerTest("Compose: an upgrade from the last release keeps waiting records", async () => {
  await using warehouse = new Warehouse();
  await buildReleasedImage();
  await withBacklog(await up(RELEASED, warehouse), async () => {
    await compose("up --wait");
    await untilWhole();
    await untilMembers(cli, THREE_VOTERS);
  });
});
