/** Runs the tests of some files in one process, and replaces it after a test that hangs or crashes. */
import { fromFileUrl } from "@std/path";
import { appendEvent, readEvents, readResults, type Result, type TestId } from "./events.ts";
import { applyPriority, type Priority } from "./priority.ts";
import { startDeno } from "./process.ts";

export type FileRun = {
  readonly files: readonly string[];
  /** The name of the only test to run. */
  readonly only?: string | undefined;
  readonly env?: Readonly<Record<string, string>>;
  /** The priority can change while a test runs. */
  readonly getPriority?: (() => Priority) | undefined;
  readonly limitSecondsOf: (test: TestId) => number;
};

const LOADER = fromFileUrl(new URL("load.ts", import.meta.url));
const CHECK_INTERVAL_MS = 1_000;
const OUTPUT_LINES = 40;

/** No test runs twice. */
export async function runFiles(run: FileRun): Promise<Result[]> {
  const eventsPath = await Deno.makeTempFile({ prefix: "conveyor-test-events-" });
  try {
    while (await runProcess(run, eventsPath) === "interrupted");
    return readResults(eventsPath);
  } finally {
    await Deno.remove(eventsPath);
  }
}

async function runProcess(run: FileRun, eventsPath: string): Promise<"interrupted" | "finished"> {
  const earlierCount = readResults(eventsPath).length;
  const flags = [`--events=${eventsPath}`, ...run.only === undefined ? [] : [`--only=${run.only}`]];
  const process = startDeno(
    ["test", "--no-check", "--allow-all", LOADER, "--", ...flags, ...run.files],
    run.env,
  );
  const firstFile: TestId = { file: run.files[0] ?? "" };
  let cause = "the test process has failed";
  let eventCount = 0;
  let lastEventAt = performance.now();
  const silentSeconds = (): number => (performance.now() - lastEventAt) / 1_000;
  const watchdog = setInterval(() => {
    if (run.getPriority) applyPriority(process.pid, run.getPriority());
    const events = readEvents(eventsPath);
    if (events.length > eventCount) lastEventAt = performance.now();
    eventCount = events.length;
    const last = events.at(-1);
    const limitSeconds = run.limitSecondsOf(last?.type === "start" ? last : firstFile);
    if (silentSeconds() <= limitSeconds) return;
    cause = `timeout after ${limitSeconds} s; the test was killed with its processes`;
    process.kill();
  }, CHECK_INTERVAL_MS);
  const { success, output } = await process.ended;
  clearInterval(watchdog);

  const fail = (test: TestId): void => {
    const error = [cause, ...output.trimEnd().split("\n").slice(-OUTPUT_LINES)].join("\n");
    const result = { ...test, seconds: silentSeconds(), errors: [error], unmetNeeds: [] };
    appendEvent(eventsPath, { ...result, type: "end" });
  };
  const last = readEvents(eventsPath).at(-1);
  if (last?.type === "start") {
    fail(last);
    return "interrupted";
  }
  const results = readResults(eventsPath).slice(earlierCount);
  if (!success && results.every(({ errors }) => errors.length === 0)) {
    fail({ file: (last ?? firstFile).file });
  }
  return "finished";
}
