/** Which test file belongs to which tier and suite. */
import durations from "../../tests/durations.json" with { type: "json" };
import { filesBelow } from "../files.ts";

/** A tier has the name of its task. */
export const TIERS = ["test", "test:slow", "test:full", "test:release"] as const;
export type Tier = typeof TIERS[number];

export type Suite = {
  readonly name: string;
  /** One line for `--help`. */
  readonly purpose: string;
  readonly files: readonly string[];
  /** The suite's tests run last, and no other suite competes with them for a core. */
  readonly runsAlone: boolean;
  /** The suite's tests run in virtual time, so they pass however little CPU time they get. */
  readonly isSimulated?: boolean;
  /** What its tests start. The bundle starts in half the time of the source. */
  readonly program: "source" | "bundle" | "binary";
};

type SuiteRule = Pick<Suite, "name" | "purpose" | "program" | "isSimulated"> & {
  /** A file belongs to the suite with the innermost folder. */
  readonly folders: readonly string[];
  /** Applies to the tiers with long tests. */
  readonly runsAlone?: boolean;
  /** Files of other suites that it runs too. */
  readonly repeats?: readonly string[];
};

const RULES: readonly SuiteRule[] = [
  {
    name: "unit",
    purpose: "Tests next to the code",
    folders: ["lib", "scripts"],
    program: "source",
  },
  {
    name: "contract",
    purpose: "Wire format, storage, transport, connectors and deployment files",
    folders: ["tests/contract", "tests/faults", "tests/fuzz", "tests/support"],
    program: "source",
  },
  {
    name: "e2e",
    purpose: "Single node processes, used through their public interfaces",
    folders: ["tests/e2e", "tests/conformance", "tests/releases", "tests/runtime"],
    program: "bundle",
  },
  {
    name: "docs",
    purpose: "Commands, links and guarantees in the documentation",
    folders: ["tests/docs"],
    program: "bundle",
  },
  {
    name: "browser",
    purpose: "The web page in a real browser",
    folders: ["tests/browser"],
    program: "bundle",
  },
  {
    name: "simulator",
    purpose: "Raft scenarios and simulated clusters",
    folders: ["tests/scenarios", "tests/replication", "tests/simulation", "tests/linearizability"],
    isSimulated: true,
    program: "source",
  },
  {
    name: "mutants",
    purpose: "The simulators find planted bugs",
    folders: ["tests/simulation/mutants"],
    program: "source",
  },
  {
    name: "bench",
    purpose: "The benchmarks run and print their tables",
    folders: ["tests/bench"],
    program: "bundle",
  },
  {
    name: "binary",
    purpose: "The npm package, the single file and the container image",
    folders: ["tests/packaging"],
    program: "binary",
    repeats: ["tests/e2e/command_line_test.ts", "tests/e2e/registry_long_test.ts"],
  },
  {
    name: "cluster",
    purpose: "Clusters of node processes under load and faults",
    folders: ["tests/cluster"],
    program: "bundle",
    runsAlone: true,
  },
];

/** The one quick file of a suite that starts the program. It starts it from source, so nothing is built. */
const SMOKE_TEST = "tests/e2e/records/records_test.ts";
/** The recorded duration from which a file is slow. */
const SLOW_SECONDS = 2;

export function tierOf(file: string): Tier {
  if (file.endsWith("_release_test.ts")) return "test:release";
  if (file.endsWith("_long_test.ts")) return "test:full";
  if (file === SMOKE_TEST) return "test";
  const needsBuild = RULES.some(({ program, folders }) =>
    program !== "source" && folders.some((folder) => file.startsWith(`${folder}/`))
  );
  const seconds = (durations as Record<string, number>)[file] ?? 0;
  return needsBuild || seconds >= SLOW_SECONDS ? "test:slow" : "test";
}

/** Whether the files of the tier have `_long_test` or `_release_test` in their names. */
export function isLong(tier: Tier): boolean {
  return tier === "test:full" || tier === "test:release";
}

/** The suites that have files in one of the tiers. */
export function suitesOf(...tiers: readonly Tier[]): Suite[] {
  const isQuick = tiers.every((tier) => tier === "test");
  return RULES.flatMap(({ folders, runsAlone = false, repeats = [], ...suite }) => {
    const files = folders.flatMap(testFiles).filter((file) => tiers.includes(tierOf(file)));
    if (files.length === 0) return [];
    // `test:full` builds the bundle anyway, and its tests of connectors start many jobs.
    const prefersBundle = tiers.includes("test:full") && suite.program === "source" &&
      !suite.isSimulated;
    const program = prefersBundle ? "bundle" : suite.program;
    return [{
      ...suite,
      files: [...files, ...repeats],
      runsAlone: runsAlone && tiers.some(isLong),
      program: isQuick ? "source" : program,
    }];
  });
}

function testFiles(folder: string): string[] {
  const inner = RULES.flatMap(({ folders }) => folders)
    .filter((other) => other.startsWith(`${folder}/`));
  return filesBelow(folder).map((file) => `${folder}/${file}`)
    .filter((file) => !inner.some((other) => file.startsWith(`${other}/`)))
    .filter((file) => file.endsWith("_test.ts"));
}
