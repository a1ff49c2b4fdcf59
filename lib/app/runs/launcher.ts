/**
 * Starts the processes of runs. A Worker keeps the permission to run programs, so the main thread can give
 * it up. The Worker gets its one command before that, and takes no other.
 */

/** The only argument of the process of a run. */
export const RUN_ARGUMENT = "--scheduled-run";

export type Exit = { readonly code: number; readonly signal: string | null };

export type Stream = "output" | "error";

export interface ChildListener {
  onData(stream: Stream, bytes: Uint8Array): void;
  /** The last call. A string says why the process has not started. */
  onExit(exit: Exit | string): void;
}

export interface Child {
  write(text: string): void;
  kill(): void;
}

export interface Launcher {
  launch(heapMiB: number, listener: ChildListener): Child;
}

type Program = {
  readonly path: string;
  readonly args: readonly string[];
  readonly v8Flags: string;
};

type Request =
  | { readonly type: "launch"; readonly id: number; readonly heapMiB: number }
  | { readonly type: "write"; readonly id: number; readonly text: string }
  | { readonly type: "kill"; readonly id: number };

type Reply =
  | { readonly id: number; readonly stream: Stream; readonly bytes: Uint8Array }
  | { readonly id: number; readonly exit: Exit | string };

/** Needs the permission to run programs. `denoArgs` come before `RUN_ARGUMENT`; a compiled program has none. */
export function openLauncher(denoArgs: readonly string[]): Launcher {
  const program: Program = {
    path: Deno.execPath(),
    args: [...denoArgs, RUN_ARGUMENT],
    v8Flags: Deno.env.get("DENO_V8_FLAGS") ?? "",
  };
  // A module of its own would have to be found in each distribution, and a compiled binary loads no blob.
  const source = `(${serveLaunches})(${JSON.stringify(program)})`;
  const worker = new Worker(`data:text/javascript,${encodeURIComponent(source)}`, {
    type: "module",
    // Without permissions of its own, a Worker shares those of the main thread, and loses them with it.
    deno: { permissions: { run: true } },
  });
  const listeners = new Map<number, ChildListener>();
  const send = (request: Request): void => worker.postMessage(request);
  let lastId = 0;
  worker.onmessage = ({ data }: MessageEvent<Reply>) => {
    const listener = listeners.get(data.id);
    if ("bytes" in data) return listener?.onData(data.stream, data.bytes);
    listeners.delete(data.id);
    listener?.onExit(data.exit);
  };
  return {
    launch(heapMiB, listener) {
      const id = ++lastId;
      listeners.set(id, listener);
      send({ type: "launch", id, heapMiB });
      return {
        write: (text) => send({ type: "write", id, text }),
        kill: () => send({ type: "kill", id }),
      };
    },
  };
}

/** The code of the Worker. It can use nothing else of this file. */
function serveLaunches({ path, args, v8Flags }: Program): void {
  const scope = globalThis as unknown as {
    postMessage(reply: Reply): void;
    onmessage(event: MessageEvent<Request>): void;
  };
  const children = new Map<
    number,
    { process: Deno.ChildProcess; input: WritableStreamDefaultWriter<Uint8Array> }
  >();

  async function run(id: number, heapMiB: number): Promise<Exit> {
    const flags = [v8Flags, `--max-old-space-size=${Math.trunc(heapMiB)}`].filter(Boolean);
    const process = new Deno.Command(path, {
      args: [...args],
      env: { DENO_V8_FLAGS: flags.join(","), NO_COLOR: "1" },
      stdin: "piped",
      stdout: "piped",
      stderr: "piped",
    }).spawn();
    const input = process.stdin.getWriter();
    children.set(id, { process, input });
    const pass = async (stream: Stream, pipe: ReadableStream<Uint8Array>): Promise<void> => {
      for await (const bytes of pipe) scope.postMessage({ id, stream, bytes: bytes.slice() });
    };
    await Promise.allSettled([pass("output", process.stdout), pass("error", process.stderr)]);
    const { code, signal } = await process.status;
    children.delete(id);
    await input.close().catch(() => {});
    return { code, signal };
  }

  scope.onmessage = ({ data }) => {
    const { id } = data;
    const child = children.get(id);
    if (data.type === "launch") {
      run(id, data.heapMiB).catch(String).then((exit) => scope.postMessage({ id, exit }));
    } else if (data.type === "write") {
      child?.input.write(new TextEncoder().encode(data.text)).catch(() => {});
    } else {
      try {
        child?.process.kill("SIGKILL");
      } catch {
        // The process has ended meanwhile.
      }
    }
  };
}
