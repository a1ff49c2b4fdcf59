/** `deno task test:platform`: runs the program and its deployment files on real platforms. README.md explains it. */
import { parseArgs } from "@std/cli";
import { runProgram, UsageError } from "../../scripts/usage_error.ts";
import { runInBox, withBox } from "./box/box.ts";
import { findChanges, readMachineState } from "./box/machine_state.ts";
import { needsOf, type Suite, SUITES } from "./box/needs.ts";
import { installTools } from "./box/tools.ts";
import { compile } from "./compile.ts";
import { findLacks, type Stages } from "./needs.ts";
import { runSystem, SYSTEMS } from "./systems/systems.ts";

const NAMES: readonly string[] = [...SYSTEMS.keys(), ...SUITES];

const HELP = `Usage: deno task test:platform [${NAMES.join("|")}]... [flags]

  --only=TEXT  run the tests whose names contain TEXT
  --no-build   use the binary that is in dist/
  --up         start the platforms, run no test, and wait for Ctrl-C
  --box=DIR    use the box of a running --up`;

type Options = {
  /** The names of the suites that need no box. */
  readonly systems: readonly string[];
  readonly suites: readonly Suite[];
  readonly only: string | undefined;
  readonly builds: boolean;
  readonly staysUp: boolean;
  readonly box: string | undefined;
};

function parseCommandLine(args: readonly string[]): Options {
  const flags = parseArgs(args, {
    string: ["only", "box"],
    boolean: ["up", "no-build"],
    unknown: (arg) => {
      if (!NAMES.includes(arg)) throw new UsageError(`${arg}: unknown\n${HELP}`);
    },
  });
  const isNamed = (name: string): boolean => flags._.includes(name);
  const isWanted = (name: string): boolean => flags._.length === 0 || isNamed(name);
  const isForBox = flags["up"] === true || flags["box"] !== undefined;
  return {
    systems: [...SYSTEMS.keys()].filter(isForBox ? isNamed : isWanted),
    suites: SUITES.filter(isWanted),
    only: flags["only"] as string | undefined,
    builds: flags["no-build"] !== true,
    staysUp: flags["up"] === true,
    box: flags["box"] as string | undefined,
  };
}

async function selectPossible<Name extends string>(
  wanted: readonly Name[],
  findNeeds: (name: Name) => Stages,
): Promise<Name[]> {
  const possible: Name[] = [];
  for (const name of wanted) {
    const lacks = await findLacks(findNeeds(name));
    if (lacks.length === 0) possible.push(name);
    else console.log(`SKIPPED ${name}: this machine lacks ${lacks.join(", ")}`);
  }
  return possible;
}

/** Returns whether everything has succeeded. */
async function useBox(dir: string, { suites, only, staysUp }: Options): Promise<boolean> {
  const deno = (command: string, ...args: string[]): Promise<boolean> =>
    runInBox(dir, [Deno.execPath(), command, "--allow-all", "--no-check", ...args]);
  // A test starts Kubernetes when it needs it, since an idle one takes CPU from the other suites.
  if (!await deno("run", "tests/platform/platforms/start.ts", ...staysUp ? suites : [])) {
    return false;
  }
  if (staysUp) {
    console.log(`the box is up: use ${dir}/enter COMMAND or --box=${dir}`);
    console.log(`end it with Ctrl-C or kill ${Deno.pid}`);
    await runInBox(dir, ["sleep", "infinity"]);
    return true;
  }
  const files = suites.map((suite) => `tests/platform/suites/${suite}.ts`);
  return await deno("test", ...files, ...only === undefined ? [] : [`--filter=${only}`]);
}

async function useNewBox(options: Options): Promise<boolean> {
  const before = await readMachineState();
  const hasPassed = await withBox((dir) => useBox(dir, options));
  const changes = findChanges(before, await readMachineState());
  if (changes.length > 0) console.error(`FAILED: the machine has changed:\n${changes.join("\n")}`);
  else console.log(`the box is removed, and ${before.size} settings of the machine are unchanged`);
  return hasPassed && changes.length === 0;
}

async function runBoxSuites(options: Options): Promise<boolean> {
  await installTools(options.suites);
  if (options.builds) await compile();
  return await (options.box === undefined ? useNewBox(options) : useBox(options.box, options));
}

await runProgram(async (args) => {
  if (args.includes("--help")) {
    console.log(HELP);
    return 0;
  }
  const wanted = parseCommandLine(args);
  const systems = await selectPossible(wanted.systems, (name) => SYSTEMS.get(name)!.needs);
  const suites = await selectPossible(wanted.suites, needsOf);
  const hasSkips = systems.length < wanted.systems.length || suites.length < wanted.suites.length;
  if (hasSkips && Deno.env.get("FAIL_ON_SKIP") === "1") return 1;
  const failed: string[] = [];
  for (const name of systems) {
    console.log(`== ${name}`);
    const hasPassed = await runSystem(SYSTEMS.get(name)!, wanted).catch(console.error);
    if (!hasPassed) failed.push(name);
  }
  if (suites.length > 0 && !await runBoxSuites({ ...wanted, suites })) failed.push("the box");
  if (failed.length > 0) console.error(`FAILED: ${failed.join(", ")}`);
  return failed.length > 0 ? 1 : 0;
});
