import { parseArgs } from "@std/cli";
import { UsageError } from "../usage_error.ts";
import { type Target, TARGETS } from "./arguments.ts";

export type BuildOptions = {
  /** Whether binaries export traces; fixed at compile time. */
  readonly traces: boolean;
  /** Undefined: this platform. */
  readonly target: Target | undefined | "all";
  /** Undefined: a file in dist/. */
  readonly output: string | undefined;
  /** Whether each binary is also packed for download. */
  readonly archives: boolean;
};

/** Throws UsageError if the command line is invalid. */
export function parseCommandLine(args: readonly string[]): BuildOptions {
  const flags = parseArgs(args, {
    boolean: ["all", "traces", "archive"],
    string: ["target", "output"],
    unknown: (arg) => {
      throw new UsageError(
        `${arg}: unknown flag; use --target=TARGET, --all, --traces, --archive and --output=FILE`,
      );
    },
  });
  const { all, target } = flags;
  const traces = flags["traces"] === true;
  const output = typeof flags["output"] === "string" ? flags["output"] : undefined;
  const archives = flags["archive"] === true;
  if (all === true && (target ?? output) !== undefined) {
    throw new UsageError("--all excludes --target and --output");
  }
  if (target === undefined) {
    return { target: all === true ? "all" : undefined, traces, output, archives };
  }
  const known = TARGETS.find((one) => one === target);
  if (known !== undefined) return { target: known, traces, output, archives };
  throw new UsageError(`--target=${target}: must be one of ${TARGETS.join(", ")}`);
}
