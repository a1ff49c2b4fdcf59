/** `deno task test:platform`: runs the deployment files on real platforms. README.md explains it. */
import { parseArgs } from "@std/cli";
import { runProgram, UsageError } from "../../scripts/usage_error.ts";
import { runInBox, withBox } from "./box/box.ts";
import { findChanges, readMachineState } from "./box/machine_state.ts";
import { findLacks, type Suite, SUITES } from "./box/needs.ts";
import { compileCurrent, installTools } from "./box/tools.ts";

const HELP = `Usage: deno task test:platform [${SUITES.join("|")}]... [flags]

  --only=TEXT  run the tests whose names contain TEXT
  --no-build   use the binary that is in dist/
  --up         start the platforms, run no test, and wait for Ctrl-C
  --box=DIR    use the box of a running --up`;

type Options = {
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
      if (!SUITES.some((suite) => suite === arg)) throw new UsageError(`${arg}: unknown\n${HELP}`);
    },
  });
  return {
    suites: SUITES.filter((suite) => flags._.length === 0 || flags._.includes(suite)),
    only: flags["only"] as string | undefined,
    builds: flags["no-build"] !== true,
    staysUp: flags["up"] === true,
    box: flags["box"] as string | undefined,
  };
}

async function selectSuites(wanted: readonly Suite[]): Promise<Suite[]> {
  const possible: Suite[] = [];
  for (const suite of wanted) {
    const lacks = await findLacks(suite);
    if (lacks.length === 0) possible.push(suite);
    else console.log(`SKIPPED ${suite}: this machine lacks ${lacks.join(", ")}`);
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

await runProgram(async (args) => {
  if (args.includes("--help")) {
    console.log(HELP);
    return 0;
  }
  const wanted = parseCommandLine(args);
  const options = { ...wanted, suites: await selectSuites(wanted.suites) };
  const { suites, box } = options;
  if (suites.length < wanted.suites.length && Deno.env.get("FAIL_ON_SKIP") === "1") return 1;
  if (suites.length === 0) return 0;
  await installTools(suites);
  if (options.builds) await compileCurrent();
  return await (box === undefined ? useNewBox(options) : useBox(box, options)) ? 0 : 1;
});
