import { type Config, formatConfigErrors, resolveConfig } from "../../../base/config/mod.ts";
import type { Invocation } from "../command.ts";
import { UsageError } from "../errors.ts";
import type { Io } from "../io.ts";

export function readConfig({ config }: Invocation, { env, readFile }: Io): Config {
  // The settings of ports do not matter, and must not be refused as insecure.
  const args = [
    "--node-id",
    "1",
    "--insecure",
    ...config === undefined ? [] : ["--config", config],
  ];
  const resolution = resolveConfig({ args, env, readFile });
  if (resolution.kind === "run") return resolution.config;
  throw new UsageError(formatConfigErrors(resolution.kind === "invalid" ? resolution.errors : []));
}
