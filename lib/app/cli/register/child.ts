/** The command that `register` starts. */
import { messageOf } from "../../../base/mod.ts";
import type { Logger } from "../../../base/telemetry/mod.ts";
import { CommandError } from "../errors.ts";

/** The exit codes of a shell. */
const NOT_RUNNABLE = 126;
const NOT_FOUND = 127;

export class StartError extends CommandError {
  constructor(message: string, readonly exitCode: number) {
    super(message);
  }
}

export type Child = {
  /** Resolves with the exit code; 128 plus its number if a signal has ended the process. */
  readonly ended: Promise<number>;
  /** Does nothing after the end. */
  signal(name: Deno.Signal): void;
};

/** The child shares standard input, output and error. Throws StartError. */
export function startChild(
  [program = "", ...args]: readonly string[],
  env: Readonly<Record<string, string>>,
  logger: Logger,
): Child {
  const options = { args, env: usersEnvironment(env), clearEnv: true };
  let process: Deno.ChildProcess;
  try {
    process = new Deno.Command(program, { ...options, stdin: "inherit" }).spawn();
  } catch (error) {
    const isMissing = error instanceof Deno.errors.NotFound;
    const reason = isMissing ? "not found" : (error as Error).message.replace(/^.*: /s, "");
    const message = `cannot start ${JSON.stringify(program)}: ${reason}`;
    throw new StartError(message, isMissing ? NOT_FOUND : NOT_RUNNABLE);
  }
  return {
    ended: process.status.then(({ code }) => code, exitCodeOfUnknownSignal),
    signal(name) {
      try {
        // Windows can only end another process, and Deno refuses SIGBREAK for that.
        process.kill(name === "SIGBREAK" ? "SIGTERM" : name);
      } catch (error) {
        const hasEnded = error instanceof Deno.errors.NotFound ||
          /already terminated/.test(messageOf(error));
        if (!hasEnded) logger.error(`cannot send ${name} to the command: ${messageOf(error)}`);
      }
    },
  };
}

/** Deno throws if a signal without a name, such as a real-time one, has ended the process. */
function exitCodeOfUnknownSignal(error: Error): number {
  const [, signal] = /^Invalid signal: (\d+)/.exec(error.message) ?? [];
  if (signal === undefined) throw error;
  return 128 + Number(signal);
}

/** Undoes what the launchers of this program have set. */
function usersEnvironment(env: Readonly<Record<string, string>>): Record<string, string> {
  const { ROUTER_STARTED_AS: _, ROUTER_USER_DENO_DIR: usersDir, DENO_DIR: ownDir, ...rest } = env;
  const denoDir = usersDir ?? ownDir;
  return denoDir ? { ...rest, DENO_DIR: denoDir } : rest;
}
