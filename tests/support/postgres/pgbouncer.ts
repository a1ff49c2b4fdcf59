import { join } from "@std/path";
import { freeAddress } from "../../../scripts/ports.ts";
import { needs } from "../needs/mod.ts";
import { handOver, startServer } from "./programs.ts";
import type { TestPostgres } from "./start.ts";

/** Starts PgBouncer in front of `server`. Each transaction can get another session. */
export async function startPgBouncer(
  server: TestPostgres,
): Promise<AsyncDisposable & { readonly url: string }> {
  await needs("pgbouncer");
  const address = freeAddress();
  const path = join(server.dir, "pgbouncer.ini");
  await Deno.writeTextFile(
    path,
    `[databases]
* = host=127.0.0.1 port=${server.port} user=postgres
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = ${address.split(":")[1]}
unix_socket_dir =
auth_type = any
pool_mode = transaction
server_round_robin = 1
`,
  );
  await handOver(path);
  // A background job of a shell ignores SIGQUIT, and PgBouncer 1.18 sets no handler for it.
  const stop = await startServer("pgbouncer", [path], server.dir, /process up/, "SIGKILL");
  return {
    url: `postgres://postgres@${address}/postgres`,
    [Symbol.asyncDispose]: stop,
  };
}
