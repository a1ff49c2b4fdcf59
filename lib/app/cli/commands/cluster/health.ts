import type { Invocation } from "../../command.ts";
import { EXIT } from "../../errors.ts";
import { checkHealth } from "../../health_probe.ts";
import type { Io } from "../../io.ts";

export async function run({ servers }: Invocation, io: Io): Promise<number> {
  const errors = await Promise.all(
    servers.map((server) => checkHealth(server, io.timers, io.connection?.tls)),
  );
  for (const [i, { hostPort }] of servers.entries()) {
    const error = errors[i];
    if (error === undefined) io.out(`${hostPort}: serving\n`);
    else io.err(`${hostPort}: ${error}\n`);
  }
  return errors.every((error) => error === undefined) ? EXIT.ok : EXIT.failure;
}
