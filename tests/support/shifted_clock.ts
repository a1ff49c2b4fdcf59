// Gives a node a wall clock that a test can set.

import { PROGRAM, type Program } from "../../scripts/program.ts";

export const YEAR_MS = 365 * 86_400_000;

export class ShiftedClock {
  /** `path` is a file that this class may create. */
  constructor(private readonly path: string) {
    this.set(0);
  }

  set(offsetMs: number): void {
    Deno.writeTextFileSync(`${this.path}.new`, String(offsetMs));
    Deno.renameSync(`${this.path}.new`, this.path);
  }

  /** `program` must be run by Deno. */
  in({ command, cwd }: Program = PROGRAM): Program {
    const preload = `${this.path}.js`;
    const offset = `Number(Deno.readTextFileSync(${JSON.stringify(this.path)}))`;
    Deno.writeTextFileSync(preload, `const now = Date.now;\nDate.now = () => now() + ${offset};\n`);
    return {
      command: command.toSpliced(command.indexOf("run") + 1, 0, `--preload=${preload}`),
      cwd,
    };
  }
}
