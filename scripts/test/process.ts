/** Runs `deno` so that no process that it starts outlives it. */

export type RunningDeno = {
  readonly pid: number;
  readonly ended: Promise<{ readonly success: boolean; readonly output: string }>;
  /** Also kills all that it has started. */
  kill(): void;
};

/** Marks all descendants, also those that leave the process group, such as a browser. */
const MARK = "TEST_PROCESS";

const IS_WINDOWS = Deno.build.os === "windows";

const running = new Set<RunningDeno>();

export function killAll(): void {
  for (const process of running) process.kill();
}

export function startDeno(
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): RunningDeno {
  const mark = crypto.randomUUID();
  const child = new Deno.Command(Deno.execPath(), {
    args: [...args],
    env: { NO_COLOR: "1", [MARK]: mark, ...env },
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
    detached: !IS_WINDOWS,
  }).spawn();
  let output = "";
  const read = async (stream: ReadableStream<Uint8Array>): Promise<void> => {
    for await (const text of stream.pipeThrough(new TextDecoderStream())) output += text;
  };
  const reading = Promise.all([read(child.stdout), read(child.stderr)]);
  const process: RunningDeno = {
    pid: child.pid,
    kill() {
      // Windows has no process groups. There, Deno's job object ends the children with their parent.
      if (IS_WINDOWS) return killChild(child);
      killProcess(-child.pid);
      for (const pid of findMarked(mark)) killProcess(pid);
    },
    ended: child.status.then(async ({ success }) => {
      process.kill();
      running.delete(process);
      await reading;
      return { success, output };
    }),
  };
  running.add(process);
  return process;
}

function findMarked(mark: string): number[] {
  if (Deno.build.os !== "linux") return [];
  const pids = [...Deno.readDirSync("/proc")].map(({ name }) => Number(name)).filter(Boolean);
  return pids.filter((pid) => {
    try {
      return Deno.readTextFileSync(`/proc/${pid}/environ`).includes(`${MARK}=${mark}`);
    } catch {
      // It has ended, or belongs to another user.
      return false;
    }
  });
}

function killChild(child: Deno.ChildProcess): void {
  try {
    child.kill("SIGKILL");
  } catch {
    // The process has already ended.
  }
}

function killProcess(pid: number): void {
  try {
    Deno.kill(pid, "SIGKILL");
  } catch (error) {
    // macOS denies a signal to a group whose processes have ended, until they are reaped.
    const { NotFound, PermissionDenied } = Deno.errors;
    if (!(error instanceof NotFound || error instanceof PermissionDenied)) throw error;
  }
}
