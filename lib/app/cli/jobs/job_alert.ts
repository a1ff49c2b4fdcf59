import { ALERT_LIMITS, type Problem } from "../../../base/mod.ts";
import type { Config } from "../../../base/config/mod.ts";
import { sleep } from "../../../base/wait.ts";
import { AlertReceiver, callReceiver, toAnnounced } from "../../../engine/mod.ts";
import type { Invocation } from "../command.ts";
import { UsageError } from "../errors.ts";
import type { Io } from "../io.ts";
import { readConfig } from "./job_config.ts";

/** Posts the problems of a failed job to `alerts.url`, if that is set. The exit code does not depend on it. */
export async function postFailure(
  invocation: Invocation,
  io: Io,
  exitCode: number,
  problems: readonly Problem[],
): Promise<void> {
  const settings = invocation.dryRun ? undefined : findSettings(invocation, io);
  if (settings?.url === undefined) return;
  const receiver = new AlertReceiver({ ...settings, url: settings.url }, { timers: io.timers });
  const serious = problems.filter(({ effect }) => effect !== "advice");
  const shown = serious.length > 0 ? serious : problems;
  const sender = { job: nameOf(invocation), host: Deno.hostname(), exit_code: exitCode };
  const started = shown.map(toAnnounced);
  for (const part of receiver.split({ sender, started, ended: [], wall: io.clock.wall() })) {
    let failure = await receiver.send(part);
    for (const pauseMs of ALERT_LIMITS.jobRetryMs) {
      if (failure === undefined || failure.isRefusal) break;
      await sleep(io.timers, pauseMs);
      failure = await receiver.send(part);
    }
    if (failure !== undefined) {
      return io.err(`warning: cannot call alerts.url: ${failure.reason}\n`);
    }
  }
}

/** Calls `alerts.heartbeat_url` after a job has succeeded, so that its receiver notices a night without one. */
export async function sendHeartbeat(invocation: Invocation, io: Io): Promise<void> {
  const url = invocation.dryRun || invocation.flagValues.has("print")
    ? undefined
    : findSettings(invocation, io)?.heartbeatUrl;
  const failure = url && await callReceiver(url, undefined, { timers: io.timers });
  if (failure) io.err(`warning: cannot call alerts.heartbeat_url: ${failure.reason}\n`);
}

/** The job itself reports invalid settings. */
function findSettings(invocation: Invocation, io: Io): Config["alerts"] | undefined {
  try {
    return readConfig(invocation, io).alerts;
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return undefined;
  }
}

/** Any part of a URL can be a secret, so an argument appears only if it is a plain path or a variable. */
function nameOf({ files, args }: Invocation): string {
  const places = args.map((it) => /^(env:)?[\w./*-]+$/.test(it) ? it : "…");
  return (files.length > 0 ? ["once", ...files] : ["copy", ...places]).join(" ");
}
