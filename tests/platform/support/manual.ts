/** Runs the commands of a page of the manual in the box, and compares their output. */
import assert from "node:assert/strict";
import { join } from "@std/path";
import { ROOT } from "../../../scripts/program.ts";
import { type Command, matches, stepsOf } from "../../docs/page.ts";
import { sh, trySh, writeFile } from "./shell.ts";

const FUNCTION_DEFINITION = /^[\w-]+\(\) \{.*\}$/;

export function readPage(page: string): string {
  return Deno.readTextFileSync(join(ROOT, "docs", page));
}

/** Returns the text of each `##` section by its heading. */
export function readSections(page: string): Map<string, string> {
  const sections = readPage(page).split(/^## /m).slice(1);
  return new Map(sections.map((text) => [text.slice(0, text.indexOf("\n")), text]));
}

/** A shell in one folder, which keeps the functions that a page defines. */
export class Terminal {
  readonly #functions: string[] = [];

  constructor(readonly cwd: string) {}

  define(shellFunction: string): void {
    this.#functions.push(shellFunction);
  }

  run(script: string, input: string = ""): Promise<string> {
    return sh([...this.#functions, script].join("\n"), { cwd: this.cwd, input });
  }

  /** Saves the files in `text` and runs its commands. Each must succeed, unless the page shows errors. */
  async follow(text: string, options: { readonly showsErrors?: boolean } = {}): Promise<void> {
    const steps = stepsOf(text);
    assert.notEqual(steps.length, 0, "the text has no commands");
    for (const step of steps) {
      assert.ok(step.kind !== "background");
      if (step.kind === "file") await writeFile(join(this.cwd, step.name), step.text);
      else for (const command of step.commands) await this.#check(command, options.showsErrors);
    }
  }

  async #check({ text, expected }: Command, mayFail: boolean = false): Promise<void> {
    if (FUNCTION_DEFINITION.test(text)) return this.define(text);
    const script = ["exec 2>&1", ...this.#functions, text].join("\n");
    const { code, stdout } = await trySh(script, { cwd: this.cwd });
    const isAsSaid = matches(expected, stdout === "" ? [] : stdout.split("\n"));
    assert.ok(
      isAsSaid && (code === 0 || mayFail),
      `$ ${text}\n--- the page says\n${expected.join("\n")}\n--- exit code ${code}\n${stdout}`,
    );
  }
}
