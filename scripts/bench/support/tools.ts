/** External programs that benchmarks use. */

/** Debian packages, by command. */
const PACKAGES = {
  h2load: "nghttp2-client",
  etcd: "etcd-server",
  etcdctl: "etcd-client",
  "nats-server": "nats-server",
  npm: "npm",
  psql: "postgresql-client",
} as const;

/** Why a benchmark, or a part of it, is skipped. */
export class MissingTool extends Error {}

/** Throws MissingTool, with the way to install it, if a command is not on PATH. */
export function requireTools(...commands: readonly (keyof typeof PACKAGES)[]): void {
  for (const command of commands) {
    if (isInstalled(command)) continue;
    const install = `apt-get install ${PACKAGES[command]}`;
    throw new MissingTool(`${command} is not installed; on Debian: ${install}`);
  }
}

export function isInstalled(command: string): boolean {
  try {
    new Deno.Command(command, { args: ["--version"], stdout: "null", stderr: "null" }).outputSync();
    return true;
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return false;
    throw error;
  }
}

/** Starts a server for comparison; undefined, with a message, if its tools are not installed. */
export async function startOptional<T>(start: () => Promise<T>): Promise<T | undefined> {
  try {
    return await start();
  } catch (error) {
    if (!(error instanceof MissingTool)) throw error;
    console.log(`SKIPPED: no comparison: ${error.message}`);
    return undefined;
  }
}
