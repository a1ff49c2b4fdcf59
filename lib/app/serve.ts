/** Runs a node as a process: its log, signals and exit code. */
import { concatBytes, ConveyorError, FatalError } from "../base/mod.ts";
import { systemClock, systemTimers } from "../base/system.ts";
import { EXIT, type VersionInfo } from "./cli/mod.ts";
import type { Config } from "../base/config/mod.ts";
import type { Components } from "./components.ts";
import { locateDataDir } from "./migration/mod.ts";
import { logAddresses, logPageLink, start, stop } from "./node_components.ts";
import {
  createLogger,
  LineBuffer,
  type Logger,
  writeStandardOutput,
} from "../base/telemetry/mod.ts";

/** Ctrl-C can arrive twice: from the terminal, and from `deno task` or the launcher. */
const DUPLICATE_SIGNAL_MS = 150;

export type Host = Pick<Components, "socketOwners" | "launcher"> & {
  /** Whether the user reads the output, so that it can have a token. */
  readonly isInteractive: boolean;
};

/** Resolves with the exit code once the node has stopped. */
export async function serve(settings: Config, build: VersionInfo, host: Host): Promise<number> {
  const dataDir = locateDataDir(settings.node.dataDir);
  const config: Config = { ...settings, node: { ...settings.node, dataDir } };
  const log = new LineBuffer({
    timers: systemTimers,
    write: (lines) => writeStandardOutput(concatBytes(lines)),
    onDropped: (lines) =>
      logger.error("log lines were dropped while standard output was not read", { lines }),
  });
  const logger: Logger = createLogger({
    ...config.log,
    clock: systemClock,
    write: (line) => log.add(line),
  });
  if (dataDir !== settings.node.dataDir) {
    logger.info(
      `using the existing data directory ${dataDir} in place of ${settings.node.dataDir}`,
    );
  }
  const stopping = new AbortController();
  const ended = Promise.withResolvers<number>();
  let lastSignalAt = -Infinity;
  const onSignal = (signal: Deno.Signal) => () => {
    if (systemClock.monotonic() - lastSignalAt < DUPLICATE_SIGNAL_MS) return;
    if (stopping.signal.aborted) Deno.exit(EXIT.failure);
    lastSignalAt = systemClock.monotonic();
    logger.info("stopping", { signal });
    stopping.abort();
    ended.resolve(EXIT.ok);
  };
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    Deno.addSignalListener(signal, onSignal(signal));
  }
  // Tools send SIGHUP to ask for a reload, and its default is to end the process.
  if (Deno.build.os !== "windows") {
    Deno.addSignalListener("SIGHUP", () => {
      logger.info("SIGHUP is ignored; certificates and manifests are reloaded when they change");
    });
  }
  const onFatal = (error: FatalError) => {
    logger.error(error.message);
    // Components run until the process exits, but the cause must be the last line.
    log.end();
    ended.resolve(EXIT.failure);
  };
  const onRemoved = (message: string) => {
    logger.error(message);
    ended.resolve(EXIT.ok);
  };
  const components: Components = { log, socketOwners: host.socketOwners, launcher: host.launcher };
  let code: number = EXIT.ok;
  try {
    await start(config, build, logger, components, stopping.signal, onFatal, onRemoved);
    logAddresses(config, logger, components);
    logPageLink(config, logger, components, host.isInteractive);
    code = await ended.promise;
  } catch (error) {
    code = exitCodeOf(error, logger, stopping.signal);
  }
  // A failed node closes its ports at once: a graceful stop could acknowledge further requests.
  if (code === EXIT.ok) await stop(components, logger);
  else {
    log.end();
    closePorts(components);
  }
  await Promise.all([log.flush(), components.access?.audit.flush()]);
  return code;
}

function closePorts({ grpc, dns, http, port }: Components): void {
  void Promise.allSettled([grpc?.stop(0), dns?.stop(), http?.stop(), port?.close()]);
}

function exitCodeOf(error: unknown, logger: Logger, stopping: AbortSignal): number {
  if (error instanceof ConveyorError && error.code === "cancelled" && stopping.aborted) {
    return EXIT.ok;
  }
  const isExpected = error instanceof FatalError || error instanceof ConveyorError;
  logger.error(
    isExpected ? error.message : "start failed",
    isExpected ? {} : { error: `${error}` },
  );
  return EXIT.failure;
}
