import { CLI_LIMITS, isDnsLabel } from "../../../base/mod.ts";
import { isLoopback } from "../../../base/config/mod.ts";
import type { ClientTls } from "../../../base/credentials/mod.ts";
import { createLogger, type Logger } from "../../../base/telemetry/mod.ts";
import { sleep } from "../../../base/wait.ts";
import { withClient } from "../client.ts";
import type { Invocation } from "../command.ts";
import { openCertificateFiles } from "../connection.ts";
import { EXIT } from "../errors.ts";
import type { FlagName } from "../flags.ts";
import type { Io } from "../io.ts";
import { type CheckerOptions, checkOnce, checkRepeatedly } from "../register/checker.ts";
import { type Child, startChild, StartError } from "../register/child.ts";
import { createProbe } from "../register/probes.ts";
import { Registrar } from "../register/registrar.ts";
import { RegistryClient } from "../register/registry_client.ts";
import { type Listing, parseListing } from "../register/request.ts";
import { isHangUpIgnored, listenForSignals, withoutHangUp } from "../register/signals.ts";
import type { FlagFile } from "../reread_files.ts";

type Job = {
  readonly invocation: Invocation;
  readonly io: Io;
  readonly listing: Listing;
  readonly checks: CheckerOptions;
  readonly logger: Logger;
  readonly stopping: AbortController;
  /** Aborted by a second signal, which is passed on at once. */
  readonly hurrying: AbortController;
};

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const { args, flagValues, servers, intervalMs } = invocation;
  const { clock, timers } = io;
  const listing = parseListing(flagValues);
  const logger = createLogger({ level: "info", format: "text", clock, write: io.err })
    .child({ service: listing.serviceId });
  if (isLoopback(listing.endpoint) && !servers.every(isLoopback)) {
    logger.warn("the endpoint is a loopback address, which other machines cannot reach");
  }
  if (!isDnsLabel(listing.name)) {
    logger.warn("DNS cannot serve this name; use up to 63 letters, digits, _ and -");
  }
  if (flagValues.has("check-insecure")) {
    logger.warn(
      "the check accepts any certificate, so another server can pass it; set --check-ca instead",
    );
  }
  const probe = createProbe(listing.check, openCheckTls(invocation, listing, io));
  const checks = {
    probe,
    timers,
    intervalMs,
    timeoutMs: listing.checkTimeoutMs,
    failureLimit: listing.failureLimit,
  };
  const job = {
    invocation,
    io,
    listing,
    checks,
    logger,
    stopping: new AbortController(),
    hurrying: new AbortController(),
  };
  try {
    return args.length === 0 ? await runAlone(job) : await runWithCommand(job);
  } catch (error) {
    if (!(error instanceof StartError)) throw error;
    io.err(`${error.message}\n`);
    return error.exitCode;
  }
}

/** The certificates of the connection to the nodes are the defaults. */
function openCheckTls(
  { flagValues }: Invocation,
  { serverName }: Listing,
  io: Io,
): () => ClientTls {
  const fileOf = (flag: FlagName): FlagFile => ({ flag, path: flagValues.get(flag)?.at(-1) });
  const readOwn = openCertificateFiles([
    fileOf("check-ca"),
    fileOf("check-cert"),
    fileOf("check-key"),
  ], io);
  return () => {
    const own = readOwn();
    const shared = io.connection?.tls;
    const pair = own?.cert === undefined ? shared : own;
    return {
      ca: (own?.ca ?? shared?.ca)?.toString(),
      keepsDefaults: true,
      cert: pair?.cert?.toString(),
      key: pair?.key?.toString(),
      serverName,
      insecure: flagValues.has("check-insecure"),
    };
  };
}

async function runAlone(job: Job): Promise<number> {
  const { io, stopping } = job;
  const ignoresHangUp = isHangUpIgnored();
  listenForSignals({ clock: io.clock, ignoresHangUp }, (signal, isStop) => {
    if (!isStop && signal !== "SIGHUP" && signal !== "SIGQUIT") return;
    if (stopping.signal.aborted) Deno.exit(EXIT.failure);
    stopping.abort();
  });
  await keepListed(job);
  await waitForClients(job);
  return EXIT.ok;
}

async function runWithCommand(job: Job): Promise<number> {
  const { invocation: { args }, io, checks, logger, stopping } = job;
  if ((await checkOnce(checks)).kind === "passes") {
    logger.warn(
      "the check passes before the command has started; another process may have the port",
    );
  }
  const ignoresHangUp = isHangUpIgnored();
  // The listeners come first: a signal that ended this process would leave the command running.
  listenForSignals({ clock: io.clock, ignoresHangUp }, (signal, isStop) => {
    if (isStop) stopCommand(job, signal, child, listed);
    else child.signal(signal);
  });
  const child = startChild(ignoresHangUp ? withoutHangUp(args) : args, io.env, logger);
  child.ended.then(() => stopping.abort());
  const listed = keepListed(job);
  try {
    await listed;
  } catch (error) {
    logger.error("stopping the command, since the service cannot be registered");
    stopping.abort();
    child.signal("SIGTERM");
    await child.ended;
    throw error;
  }
  return await child.ended;
}

/** Deregisters first, so that no new request reaches a server that stops. */
async function stopCommand(
  job: Job,
  signal: Deno.Signal,
  child: Child,
  listed: Promise<void>,
): Promise<void> {
  const { io, checks, stopping, hurrying } = job;
  if (stopping.signal.aborted) {
    hurrying.abort();
    return child.signal(signal);
  }
  stopping.abort();
  const delay = sleep(io.timers, CLI_LIMITS.signalDelayMs);
  const hasTerminal = [Deno.stdin, Deno.stdout, Deno.stderr].some((it) => it.isTerminal());
  if (signal === "SIGINT" && hasTerminal) {
    // Ctrl-C has reached the command too, and many servers take a second one for a kill.
    await delay;
    // A failed check means that the command is stopping, or has not got the signal and is starting or hangs.
    if ((await checkOnce(checks)).kind === "fails") {
      await Promise.race([child.ended, sleep(io.timers, CLI_LIMITS.interruptGraceMs)]);
    }
  } else {
    await Promise.race([listed.catch(() => {}), delay]);
    await waitForClients(job);
  }
  if (!hurrying.signal.aborted) child.signal(signal);
}

/** Clients keep the address for a while, as in the cache of a resolver. */
async function waitForClients({ io, listing: { stopDelayMs }, logger }: Job): Promise<void> {
  if (stopDelayMs === 0) return;
  logger.info(`waiting ${stopDelayMs / 1_000} s before stopping`);
  await sleep(io.timers, stopDelayMs);
}

/** Resolves when the job has been stopped and the service is deregistered. */
function keepListed({ invocation, io, listing, checks, logger, stopping }: Job): Promise<void> {
  const { clock, timers } = io;
  return withClient(invocation.servers, io, (client) => {
    const registry = new RegistryClient(client, clock, listing);
    const survivesRefusals = invocation.args.length > 0;
    const registrar = new Registrar({ registry, timers, logger, survivesRefusals });
    let hasPassed = false;
    checkRepeatedly(checks, (result) => {
      if (result.kind === "passes") logger.info("the check passes");
      else if (hasPassed) logger.warn("the check fails", { reason: result.reason });
      else logger.info("waiting for the check to pass", { reason: result.reason });
      hasPassed ||= result.kind === "passes";
      registrar.report(result);
    }, stopping.signal);
    return registrar.run(stopping.signal);
  });
}
