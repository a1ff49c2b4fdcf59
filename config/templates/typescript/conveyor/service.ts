/** A service from its start to its stop. */
import { randomUUID } from "node:crypto";
import process from "node:process";
import { setTimeout } from "node:timers/promises";
import { exitWithError, log } from "./failures.ts";
import { Registration } from "./registration.ts";
import { Router } from "./router.ts";
import { type Handlers, serve } from "./server.ts";

const STOP_SECONDS = 20;

export type Service = {
  readonly name: string;
  readonly type: string;
  readonly handlers?: Handlers;
  /** Ends once the service is stopped. An earlier end stops the service. */
  readonly work?: (router: Router, stopped: AbortSignal) => Promise<void>;
};

/** Ends the process after a signal or a drain. */
export async function runService({ name, type, handlers = {}, work }: Service): Promise<void> {
  const stop = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => stop.abort());
  const router = new Router();
  const service_id = `${name}-${randomUUID().slice(0, 8)}`;
  const { shutDown, endpoint } = await serve(service_id, handlers, stop.signal);
  const worked = work?.(router, stop.signal).then(() => stop.abort());
  const registration = new Registration(router, { service_id, name, service_type: type }, endpoint);
  await registration.keep(stop);

  log("stopping");
  const isDraining = await registration.deregister({ graceful: true });
  const isFinished = await Promise.race([
    Promise.all([shutDown(), worked]).then(() => true),
    setTimeout(STOP_SECONDS * 1_000, false),
  ]);
  if (isDraining) await registration.deregister({ graceful: false });
  if (isFinished) process.exit(0);
  exitWithError(`work is unfinished after ${STOP_SECONDS}s; its records will be sent again`);
}
