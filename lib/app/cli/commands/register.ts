import { CLI_LIMITS, isDnsLabel } from "../../../base/mod.ts";
import { isLoopback } from "../../../base/config/mod.ts";
import { createLogger, type Logger } from "../../../base/telemetry/mod.ts";
import { sleep } from "../../../base/wait.ts";
import { withClient } from "../client.ts";
import type { Invocation } from "../command.ts";
import { type ClientCertificates, readAuthority } from "../connection.ts";
import { EXIT } from "../errors.ts";
import type { Io } from "../io.ts";
import { type CheckerOptions, checkOnce, checkRepeatedly } from "../register/checker.ts";
import { type Child, startChild, StartError } from "../register/child.ts";
import { createProbe } from "../register/probes.ts";
import { Registrar } from "../register/registrar.ts";
import { RegistryClient } from "../register/registry_client.ts";
import { type Listing, parseListing } from "../register/request.ts";
import { isHangUpIgnored, listenForSignals, withoutHangUp } from "../register/signals.ts";

type Job = {
  readonly invocation: Invocation;
  readonly io: Io;
  readonly listing: Listing;
  readonly checks: CheckerOptions;
  readonly logger: Logger;
  readonly stopping: AbortController;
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
  const probe = createProbe(listing.check, readCheckCertificates(invocation, io));
  const checks = { probe, timers, intervalMs, timeoutMs: listing.checkTimeoutMs };
  const job = { invocation, io, listing, checks, logger, stopping: new AbortController() };
  try {
    return args.length === 0 ? await runAlone(job) : await runWithCommand(job);
  } catch (error) {
    if (!(error instanceof StartError)) throw error;
    io.err(`${error.message}\n`);
    return error.exitCode;
  }
}

function readCheckCertificates({ flagValues }: Invocation, io: Io): ClientCertificates {
  const { ca, cert, key } = io.connection?.tls ?? {};
  const path = flagValues.get("check-ca")?.at(-1);
  return { ca: path === undefined ? ca : readAuthority("check-ca", path, io.readFile), cert, key };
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
  { io, checks, stopping }: Job,
  signal: Deno.Signal,
  child: Child,
  listed: Promise<void>,
): Promise<void> {
  if (stopping.signal.aborted) return child.signal(signal);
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
  } else await Promise.race([listed.catch(() => {}), delay]);
  child.signal(signal);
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
