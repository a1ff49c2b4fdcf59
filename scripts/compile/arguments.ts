/** Arguments of `deno compile`. */
import { PROGRAM_FLAGS } from "../package/deno_flags.ts";
import { ASSETS, BUNDLE } from "./bundle.ts";

/** Platforms with a Deno runtime. */
export const TARGETS = [
  "x86_64-unknown-linux-gnu",
  "aarch64-unknown-linux-gnu",
  "x86_64-apple-darwin",
  "aarch64-apple-darwin",
  "x86_64-pc-windows-msvc",
] as const;

export type Target = typeof TARGETS[number];

export const PROGRAM = "conveyor-etl-router";

/** Files that the program reads from the binary. Deno cannot follow the imports of the bundle. */
const EMBEDDED = [...ASSETS, BUNDLE];

export type CompileOptions = {
  /** Path of the binary. */
  readonly output: string;
  /** Undefined: this platform. */
  readonly target: Target | undefined;
  /** A module that runs before the program. */
  readonly preload?: string | undefined;
};

export function compileArgs({ output, target, preload }: CompileOptions): string[] {
  return [
    "compile",
    ...PROGRAM_FLAGS,
    "--exclude-unused-npm",
    ...EMBEDDED.map((path) => `--include=${path}`),
    ...(target === undefined ? [] : [`--target=${target}`]),
    ...(preload === undefined ? [] : [`--preload=${preload}`]),
    `--output=${output}`,
    `${BUNDLE}/main.js`,
  ];
}

/** File name of the binary for `target`. */
export function outputName(target: Target | undefined): string {
  if (target === undefined) return PROGRAM;
  return `${PROGRAM}-${target}${target.includes("windows") ? ".exe" : ""}`;
}
