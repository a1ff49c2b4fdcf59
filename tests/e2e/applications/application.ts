// An application that judges a move. harness.py or manage.rb is the other side.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { needs, toolPath } from "../../support/needs/mod.ts";
import { ROOT, runCommand } from "../../support/nodes.ts";
import { until } from "../../support/until.ts";

const HERE = join(ROOT, "tests/e2e/applications");
/** Every kind of write occurs within so many rounds. */
const ROUNDS = 4;

export type Writer = AsyncDisposable & {
  /** Resolves once it has written more. */
  advance(): Promise<void>;
  stop(): Promise<void>;
};

export class Application implements AsyncDisposable {
  /** `folder` has the files of the application, which stay where they are in a move. */
  private constructor(private readonly name: string, readonly folder: string) {}

  static async create(name: "cms" | "jobs" | "redmine"): Promise<Application> {
    await needs(name === "redmine" ? name : "applications");
    return new Application(name, await Deno.makeTempDir({ prefix: "conveyor-application-" }));
  }

  /** Runs a command of its manage script on the database at `url`, and returns the output. */
  async manage(url: string, ...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await runCommand(this.#command(args), this.#options(url));
    assert.equal(code, 0, `${args.join(" ")}: ${stderr}`);
    return stdout;
  }

  startWriter(url: string): Writer {
    const [program = "", ...args] = this.#command(["write"]);
    const pipes = { stdin: "piped", stdout: "piped", stderr: "piped" } as const;
    const child = new Deno.Command(program, { args, ...this.#options(url), ...pipes }).spawn();
    let roundCount = 0;
    let hasEnded = false;
    const countRounds = async (): Promise<void> => {
      for await (const text of child.stdout.pipeThrough(new TextDecoderStream())) {
        roundCount += text.split("\n").length - 1;
      }
      hasEnded = true;
    };
    const ended = Promise.all([child.status, new Response(child.stderr).text(), countRounds()]);
    const close = () => child.stdin.close().catch(() => {}).then(() => ended);
    return {
      async advance(): Promise<void> {
        const wanted = roundCount + ROUNDS;
        await until("more writes", () => roundCount >= wanted || hasEnded || undefined);
        if (hasEnded) assert.fail(`the writer has ended: ${(await ended)[1]}`);
      },
      async stop(): Promise<void> {
        const [{ code }, errors] = await close();
        assert.equal(code, 0, errors);
      },
      [Symbol.asyncDispose]: async () => void await close(),
    };
  }

  /** Compares the rows that the application reads in two databases, as multisets. */
  async assertSameRows(from: string, to: string): Promise<void> {
    const read = async (url: string) => (await this.manage(url, "dump")).split("\n").sort();
    const [wanted, found] = await Promise.all([read(from), read(to)]);
    const only = (a: string[], b: string[]) => [...new Set(a).difference(new Set(b))].slice(0, 5);
    assert(wanted.length > 20, `the source has only ${wanted.length} rows`);
    assert.deepEqual(
      { missing: only(wanted, found), surplus: only(found, wanted), count: found.length },
      { missing: [], surplus: [], count: wanted.length },
    );
  }

  /** Runs the everyday actions, which all have to work, and returns their names. */
  async act(url: string): Promise<string[]> {
    const errors: Record<string, string | null> = JSON.parse(await this.manage(url, "act"));
    const failures = Object.entries(errors).filter(([, error]) => error !== null);
    const names = Object.keys(errors);
    const report = failures.map(([name, error]) => `${name}: ${error}`).join("\n");
    assert(failures.length === 0, `${failures.length} of ${names.length} actions fail:\n${report}`);
    return names;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return Deno.remove(this.folder, { recursive: true });
  }

  #command(args: readonly string[]): string[] {
    if (this.name === "redmine") return ["/usr/bin/ruby", join(HERE, "redmine/manage.rb"), ...args];
    return [toolPath("applications/bin/python"), "-B", join(HERE, this.name, "manage.py"), ...args];
  }

  #options(url: string): { cwd: string; env: Record<string, string> } {
    return { cwd: this.folder, env: { DATABASE_URL: url, PYTHONPATH: HERE, PYTHONUTF8: "1" } };
  }
}
