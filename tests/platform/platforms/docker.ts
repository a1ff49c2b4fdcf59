/** The Docker engine of the box, with the plugin for Compose. */
import { type Build, RELEASED, TOOLS } from "../box/layout.ts";
import { sh, startDaemon, trySh, withDiagnosis } from "../support/shell.ts";

export async function startDocker(): Promise<void> {
  if ((await trySh("docker version")).code === 0) return;
  await sh(`mkdir -p ~/.docker/cli-plugins
    ln -sf ${TOOLS.compose}/bin/docker-compose ~/.docker/cli-plugins`);
  await startDaemon("dockerd", ["dockerd"], "docker version");
}

/** Stops the engine with its containers and starts it again, as a reboot does. */
export async function restartDocker(): Promise<void> {
  await sh('pid=$(cat /run/docker.pid); kill "$pid"; tail --pid="$pid" -f /dev/null');
  await startDocker();
}

/** Builds the image with the script and the Containerfile of that version. */
export async function buildImage({ root, image }: Build): Promise<void> {
  const script = `scripts/image.ts --builder=docker --tag=${image}`;
  // 0.8.0 takes the libraries that `ldd` finds, which can be those of a compiler in `/opt`.
  const paths = root === RELEASED.root ? "LD_LIBRARY_PATH=/lib/$(uname -m)-linux-gnu" : "";
  await sh(`${paths} ${Deno.execPath()} run --allow-all ${script}`, { cwd: root });
}

export async function buildReleasedImage(): Promise<void> {
  if (await sh(`docker images --quiet ${RELEASED.image}`) === "") await buildImage(RELEASED);
}

/** Registers a test, after which all containers, volumes and networks are removed. */
export function dockerTest(name: string, body: () => Promise<void>): void {
  const logs = `docker ps --all; for name in $(docker ps --all --format '{{.Names}}'); do
    echo "--- $name"; docker logs --tail 60 "$name"; done`;
  Deno.test(name, async () => {
    try {
      await withDiagnosis(logs, body);
    } finally {
      await sh(`docker ps --all --quiet | xargs -r docker rm --force
        docker volume prune --force; docker network prune --force`);
    }
  });
}
