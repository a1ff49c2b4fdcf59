import { parseArgs } from "@std/cli";
import { relative } from "@std/path";
import { withSlashes } from "../files.ts";
import { UsageError } from "../usage_error.ts";
import { type Suite, suitesOf, type Tier, tierOf, TIERS } from "./suites.ts";

export type TestOptions = {
  readonly tier: Tier;
  /** With the selected files. */
  readonly suites: readonly Suite[];
  readonly hasPaths: boolean;
  readonly only: string | undefined;
  readonly repeatCount: number;
  readonly isBusy: boolean;
  readonly isRecording: boolean;
};

export function formatHelp(): string {
  const lists = TIERS.map((tier) => {
    const lines = suitesOf(tier).map(({ name, purpose }) => `  ${name.padEnd(10)} ${purpose}`);
    return `Suites of ${tier}:\n${lines.join("\n")}`;
  });
  return `Usage: deno task test [SUITE ...] [PATH ...]           the quick files named *_test.ts; with a PATH, all of them
       deno task test:slow [SUITE ...] [PATH ...]      the other files named *_test.ts
       deno task test:full [SUITE ...] [PATH ...]      files named *_long_test.ts
       deno task test:release [SUITE ...] [PATH ...]   files named *_release_test.ts

  --only=NAME   run only the test with this name
  --repeat=N    run each test N times; every failure counts
  --busy        run beside one busy loop per core
  --record      write the durations to tests/durations.json

${lists.join("\n\n")}`;
}

/** The first argument is the tier. */
export function parseCommandLine([task, ...args]: readonly string[]): TestOptions {
  const tier = TIERS.find((tier) => tier === task);
  if (tier === undefined) throw new UsageError(`${task}: no such tier; use ${TIERS.join(", ")}`);
  const { only, repeat = "1", busy, record, _: selectors } = parseArgs(args, {
    boolean: ["busy", "record"],
    string: ["only", "repeat"],
    unknown: (arg) => {
      if (arg.startsWith("-")) throw new UsageError(`${arg}: unknown flag; use --help`);
    },
  });
  if (!/^[1-9]\d*$/.test(String(repeat))) {
    throw new UsageError(`--repeat=${repeat}: must be a positive integer`);
  }
  if (record && (busy || only !== undefined || repeat !== "1")) {
    throw new UsageError("--record measures one ordinary run; remove the other flags");
  }
  return {
    tier,
    suites: selectSuites(tier, selectors.map(String)),
    hasPaths: selectors.map(String).some(isPath),
    only: only === undefined ? undefined : String(only),
    repeatCount: Number(repeat),
    isBusy: busy === true,
    isRecording: record === true,
  };
}

function selectSuites(tier: Tier, selectors: readonly string[]): Suite[] {
  const names = selectors.filter((selector) => !isPath(selector));
  const paths = selectors.filter(isPath)
    .map((path) => withSlashes(relative(".", path)));
  // The name of a file does not tell whether it is slow.
  const all = tier === "test" && paths.length > 0 ? suitesOf(tier, "test:slow") : suitesOf(tier);
  const known = all.map(({ name }) => name);
  for (const name of names) {
    if (known.includes(name)) continue;
    throw new UsageError(`${name}: no such suite in ${tier}; use ${known.join(", ")}, or a path`);
  }
  const suites = all.filter(({ name }) => names.length === 0 || names.includes(name));
  if (paths.length === 0) return suites;
  for (const path of paths) {
    if (suites.some(({ files }) => files.some((file) => isWithin(file, path)))) continue;
    const remedy = path.endsWith(".ts") && tierOf(path) !== tier
      ? `task ${tierOf(path)}`
      : "--help";
    throw new UsageError(`${path}: no test file of ${tier}; use ${remedy}`);
  }
  const isSelected = (file: string): boolean => paths.some((path) => isWithin(file, path));
  return suites.map((suite) => ({ ...suite, files: suite.files.filter(isSelected) }))
    .filter(({ files }) => files.length > 0);
}

function isPath(selector: string): boolean {
  return withSlashes(selector).includes("/");
}

function isWithin(file: string, path: string): boolean {
  return `${file}/`.startsWith(`${path}/`);
}
