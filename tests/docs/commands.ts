// `deno task docs` writes what the commands print into the pages.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { filesBelow } from "../../scripts/files.ts";
import { ROOT } from "../../scripts/program.ts";
import { needs } from "../support/needs/mod.ts";
import { type Command, matches, stepsOf } from "./page.ts";
import { Session } from "./session.ts";

const WRITES = Deno.args.includes("--write");

export const PAGES: readonly string[] = [
  ...["README.md", "ARCHITECTURE.md", "CHANGELOG.md", "CONTRIBUTING.md"],
  ...filesBelow(join(ROOT, "docs")).filter((name) => name.endsWith(".md"))
    .map((name) => `docs/${name}`),
];

/** Registers a test if the page has commands. */
export async function testCommands(page: string): Promise<void> {
  const text = await read(page);
  if (!stepsOf(text).some(({ kind }) => kind !== "file")) return;
  Deno.test(`the commands of ${page} print what it says`, async () => {
    await needs("posix-shell");
    if (text.includes("\n$ dig ")) await needs("dig");
    if (text.includes("\n$ curl ")) await needs("curl");
    if (/^\$ .*\| jq /m.test(text)) await needs("jq");
    const session = await Session.open();
    const printed: { readonly command: Command; readonly lines: string[] }[] = [];
    try {
      for (const step of stepsOf(text)) {
        if (step.kind === "file") {
          await session.save(step.name, step.text);
          continue;
        }
        const commands = step.kind === "background" ? [step.command] : step.commands;
        for (const command of commands) {
          const { expected } = command;
          const lines: string[] = step.kind === "background"
            ? await session.start(command.text, (lines) => matches([...expected, "…"], lines))
            : await session.run(command.text);
          const isAsSaid = matches(
            step.kind === "background" ? [...expected, "…"] : expected,
            lines,
          );
          if (!isAsSaid && WRITES) printed.push({ command, lines });
          else assert.ok(isAsSaid, difference(`${page}:${step.line}`, command, lines));
        }
      }
    } finally {
      await session.close();
    }
    if (printed.length > 0) await Deno.writeTextFile(join(ROOT, page), updated(text, printed));
  });
}

function difference(place: string, { text, expected }: Command, lines: readonly string[]): string {
  return `${place}: $ ${text}\n--- the page says\n${expected.join("\n")}\n--- it printed\n${
    lines.join("\n")
  }\n`;
}

function updated(
  text: string,
  printed: readonly { readonly command: Command; readonly lines: readonly string[] }[],
): string {
  const lines = text.split("\n");
  for (const { command, lines: output } of printed.toReversed()) {
    lines.splice(command.from, command.to - command.from, ...output);
  }
  return lines.join("\n");
}

/** A folder that a link names counts as an empty page. */
export async function read(path: string): Promise<string> {
  const full = join(ROOT, path);
  return (await Deno.stat(full)).isDirectory ? "" : await Deno.readTextFile(full);
}
