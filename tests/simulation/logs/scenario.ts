import { Random } from "../random.ts";
import type { FileSystemTraits } from "./memory_folder.ts";

export const STYLES = [
  "logrotate",
  "dateext",
  "copytruncate",
  "docker",
  "kubelet",
  "log4j",
  "python",
  "lumberjack",
  "removal",
] as const;

export type Style = typeof STYLES[number];

/** What happens to the source while the logs are written. */
export type Fault = "slow sink" | "pause" | "stop" | "crash";

export type DelayedEvent = "late line" | "rest of a line" | "new file" | "truncation" | "recovery";

export type Scenario = FileSystemTraits & {
  readonly seed: number;
  readonly style: Style;
  /** The option `path`. The last pattern also matches all rotated files. */
  readonly path: "app.log" | "*.log" | "*.log*";
  readonly logNames: readonly string[];
  readonly format: "raw" | "container";
  /** The option `multiline`. With it, the program writes stack traces. */
  readonly multiline: "traces" | { readonly start: string } | undefined;
  /** Whether each file starts with the same line. */
  readonly hasBanner: boolean;
  readonly lineBytes: number;
  readonly linesPerFile: number;
  readonly rotationCount: number;
  /** Mean time between rotations. */
  readonly rotationMs: number;
  readonly keptCount: number;
  readonly compresses: boolean;
  /** Whether a second process writes to the log, and opens the new file late. */
  readonly hasLateWriter: boolean;
  /** Chance that a writer acts right before a system call of the source. */
  readonly raceChance: number;
  readonly faults: readonly Fault[];
  /** Whether the target drops the records whose numbers it has. */
  readonly isExactlyOnce: boolean;
  /** The first event of this kind comes after this time. */
  readonly delay?: { readonly event: DelayedEvent; readonly ms: number };
};

export function drawLogScenario(seed: number): Scenario {
  const random = new Random(seed, "logs");
  const style = STYLES[seed % STYLES.length]!;
  const path = random.pick(["app.log", "app.log", "*.log", "*.log", "*.log*"] as const);
  const isContainer = ["docker", "kubelet"].includes(style) && random.chance(0.5);
  const isRenamedByOthers = ["logrotate", "dateext"].includes(style);
  const hasLateWriter = isRenamedByOthers && random.chance(0.6);
  return {
    seed,
    style,
    path,
    logNames: path !== "app.log" && random.chance(0.3) ? ["app", "web"] : ["app"],
    format: isContainer ? "container" : "raw",
    hasBanner: !isContainer && !hasLateWriter && random.chance(0.3),
    lineBytes: random.pick([10, 10, 200, 200, 20_000]),
    linesPerFile: random.pick([2, 6, 15]),
    rotationCount: random.integer(3, 16),
    rotationMs: random.pick(style === "removal" ? [8_000, 20_000] : [5, 60, 500, 3_000, 12_000]),
    keptCount: random.pick([1, 2, 4, 30, 30]),
    compresses: style !== "python" && random.chance(0.5),
    hasLateWriter,
    raceChance: random.pick([0, 0.05, 0.3, 1]),
    faults: (["slow sink", "pause", "stop", "crash"] as const).filter(() => random.chance(0.4)),
    isExactlyOnce: random.chance(0.3),
    tickMs: random.pick([1, 4]),
    hasBirthTimes: random.chance(0.8),
    // More files than a position lists.
    ...random.chance(0.04) &&
      { rotationCount: 60, keptCount: 70, linesPerFile: 2, lineBytes: 10, logNames: ["app"] },
    multiline: random.chance(0.4)
      ? random.pick(["traces", { start: "^[<#]" }] as const)
      : undefined,
  };
}
