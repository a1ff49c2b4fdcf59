import { basename, dirname, join } from "../../../base/paths/mod.ts";
import { commandLine, quote } from "../command_line.ts";
import type { Invocation } from "../command.ts";
import { CommandError, EXIT, UsageError } from "../errors.ts";
import type { Io } from "../io.ts";
import { createProject, type Project, type StepKind } from "../starters/project.ts";

export function run({ args: [kind, dir = ""], language }: Invocation, io: Io): number {
  const name = basename(dir);
  if (!/^[a-z][\w-]{0,62}$/i.test(name)) {
    const rule = "a letter, then up to 62 letters, digits, - and _";
    throw new UsageError(`the name of the service must be ${rule}, got ${JSON.stringify(name)}`);
  }
  // Parsing has checked the kind.
  const project = createProject(kind as StepKind, name, language);
  write(dir, project);
  const [main] = project.files.keys();
  io.out(`created ${join(dir, main ?? "")}, which is yours to change, and what it needs

Start it:
  cd ${quote(dir)}
${project.commands.map((command) => `  ${command}`).join("\n")}

Use it, while a node runs:
  ${commandLine(`apply -f ${quote(join(dir, "pipeline.yaml"))}`)}
`);
  return EXIT.ok;
}

/** Never overwrites a project. */
function write(dir: string, { files }: Project): void {
  try {
    Deno.mkdirSync(dir);
    for (const [file, text] of files) {
      const path = join(dir, file);
      Deno.mkdirSync(dirname(path), { recursive: true });
      Deno.writeTextFileSync(path, text);
    }
  } catch (error) {
    if (error instanceof Deno.errors.AlreadyExists) {
      throw new CommandError(`${dir} exists; choose another folder`);
    }
    throw new CommandError(`cannot write to ${dir}: ${(error as Error).message}`);
  }
}
