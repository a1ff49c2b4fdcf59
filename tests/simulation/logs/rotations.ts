/** The system calls with which programs rotate a log. Each `yield` lets the source and other writers run. */
import type { LogFiles, Steps } from "./log_files.ts";
import type { Scenario, Style } from "./scenario.ts";

type Rotation = (files: LogFiles, scenario: Scenario) => Steps;

/** The styles in which another process rotates, at any point of a line. */
export const EXTERNAL: readonly Style[] = ["logrotate", "dateext", "copytruncate", "kubelet"];

export const ROTATIONS: Readonly<Record<Style, Rotation>> = {
  /** With `create` and `delaycompress`. */
  *logrotate(files, { keptCount, compresses }) {
    const { name } = files;
    if (compresses) yield* files.compress(`${name}.1`, { keepsTime: true });
    yield* shiftUp(files, keptCount + 1);
    yield* files.replaceLog(`${name}.1`);
    yield* files.remove(`${name}.${keptCount + 1}`);
  },

  *dateext(files, { keptCount, compresses }) {
    const last = files.rotated().at(-1);
    if (compresses && last) yield* files.compress(last, { keepsTime: true });
    yield* files.replaceLog(`${files.name}-${files.nextDate().slice(0, 10).replaceAll("-", "")}`);
    yield* prune(files, keptCount);
  },

  *copytruncate(files, { keptCount, compresses }) {
    yield* shiftUp(files, keptCount + 1);
    yield* files.copyAndTruncate(`${files.name}.1`);
    if (compresses) yield* files.compress(`${files.name}.1`, { keepsTime: true });
    yield* files.remove(`${files.name}.${keptCount + 1}`);
  },

  *docker(files, scenario) {
    yield* ROTATIONS.python(files, scenario);
    if (scenario.compresses) yield* files.compress(`${files.name}.1`, {});
  },

  *kubelet(files, { keptCount }) {
    yield* prune(files, keptCount - 1);
    for (const name of files.rotated()) yield* files.compress(name, { through: `${name}.tmp` });
    const date = files.nextDate().slice(0, 19).replace(/[-:]/g, "").replace("T", "-");
    yield* files.replaceLog(`${files.name}.${date}`);
  },

  /** The numbers rise with time. At the limit, all files move down. */
  *log4j(files, { keptCount, compresses }) {
    const nameAt = (index: number): string => `${files.stem}-${index}.log`;
    if (files.rotated().length === keptCount) {
      yield* files.remove(nameAt(1));
      for (let i = 2; i <= keptCount; i++) yield* files.rename(nameAt(i), nameAt(i - 1));
    }
    const name = nameAt(files.rotated().length + 1);
    yield* files.replaceLog(name);
    if (compresses) yield* files.compress(name, {});
  },

  *python(files, { keptCount }) {
    yield* shiftUp(files, keptCount);
    yield* files.replaceLog(`${files.name}.1`);
  },

  *lumberjack(files, { keptCount, compresses }) {
    const name = `${files.stem}-${files.nextDate().slice(0, -1).replaceAll(":", "-")}.log`;
    yield* files.replaceLog(name);
    yield* prune(files, keptCount);
    if (compresses) yield* files.compress(name, {});
  },

  /** The old file leaves the folder at once. */
  *removal(files) {
    yield* files.replaceLog(undefined);
  },
};

function* shiftUp(files: LogFiles, highest: number): Steps {
  yield* files.remove(`${files.name}.${highest}`);
  for (let i = highest - 1; i > 0; i--) {
    yield* files.rename(`${files.name}.${i}`, `${files.name}.${i + 1}`);
  }
}

function* prune(files: LogFiles, keptCount: number): Steps {
  while (files.rotated().length > keptCount) yield* files.remove(files.rotated()[0]!);
}
