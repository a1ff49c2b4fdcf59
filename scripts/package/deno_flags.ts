/** Flags of Deno in all distributions. */
import manifest from "../../deno.json" with { type: "json" };

const V8_FLAGS_FILE = "config/v8_flags.txt";

/** The flags of V8, which lib/app/README.md explains. */
export const V8_FLAGS: string = Deno.readTextFileSync(
  new URL(`../../${V8_FLAGS_FILE}`, import.meta.url),
).trim();

/** The arguments of Deno with which `deno task start` runs the node: `run … main.ts --node-id 1`. */
export const START: readonly string[] = manifest.tasks.start.command.split(" && deno ").at(-1)!
  .replace(`$(cat ${V8_FLAGS_FILE})`, V8_FLAGS)
  .split(" ");

/** Those of `task start`, so that tests from source apply to the distributions. */
export const PROGRAM_FLAGS: readonly string[] = [
  "--quiet",
  // Missing permissions are errors, not questions on the terminal.
  "--no-prompt",
  "--no-remote",
  // main.ts opens the files of its cgroups, and then gives up what it does not need.
  ...START.filter((arg) => arg.startsWith("--allow-")),
  // The code cache then has every function, not only those that a module runs when it loads.
  `--v8-flags=${V8_FLAGS},--no-lazy`,
];

/** For `deno run` of the bundle, which must not depend on the project in the user's folder. */
export const RUN_FLAGS: readonly string[] = [
  ...PROGRAM_FLAGS,
  "--no-config",
  "--no-lock",
  "--no-npm",
  // Deno then runs the files in a folder `node_modules` without parsing them first.
  "--node-modules-dir=manual",
  ...manifest.unstable.map((feature) => `--unstable-${feature}`),
];
