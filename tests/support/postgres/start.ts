import { fromFileUrl, join } from "@std/path";
import { freeAddress } from "../../../scripts/ports.ts";
import { needs } from "../needs/mod.ts";
import { withTimeout } from "../until.ts";
import { handOver, runTool, startServer, type Stop } from "./programs.ts";

/**
 * `pglite` comes from npm and has one session for all connections. `server` is the installed
 * PostgreSQL, for long tests that stop or configure it; others use `createDatabase`.
 */
export type PostgresKind = "pglite" | "server";

export type ServerOptions = {
  /** Turns TLS on. Paths of PEM files; `ca` verifies the certificates of clients. */
  readonly tls?: {
    readonly cert: string;
    readonly key: string;
    readonly ca: string;
  };
  /** Replaces pg_hba.conf, which trusts every local connection. */
  readonly hba?: string;
  /** Folder of another version than the installed one. */
  readonly programs?: string;
  /** Lines of postgresql.conf. */
  readonly settings?: readonly string[];
};

/** A real PostgreSQL for tests. */
export class TestPostgres {
  readonly port = Number(freeAddress().split(":")[1]);
  #stop: Stop | undefined;

  /** `dir` has the Unix socket of a server. */
  private constructor(
    private readonly kind: PostgresKind,
    readonly dir: string,
    private readonly programs = "",
  ) {}

  static async start(
    kind: PostgresKind,
    options: ServerOptions = {},
  ): Promise<TestPostgres> {
    if (kind === "server") await needs("postgres");
    const postgres = new TestPostgres(kind, await makeDir(), options.programs);
    if (kind === "server") await postgres.#initialize(options);
    await postgres.start();
    return postgres;
  }

  get url(): string {
    return `postgres://postgres@127.0.0.1:${this.port}/postgres`;
  }

  /** Starts a server that replicates this one. */
  async startStandby(): Promise<TestPostgres> {
    const standby = new TestPostgres("server", await makeDir(), this.programs);
    const args = ["-d", this.url, "-D", "data", "-R", "-N", "-c", "fast"];
    await runTool(join(this.programs, "pg_basebackup"), args, standby.dir);
    await standby.start();
    return standby;
  }

  /** Starts it again after `stop`, with its data if it is a server. */
  async start(): Promise<void> {
    const args = [
      "-D",
      "data",
      "-p",
      String(this.port),
      "-h",
      "127.0.0.1",
      "-k",
      this.dir,
    ];
    this.#stop = this.kind === "pglite" ? await startPglite(this.port) : await startServer(
      join(this.programs, "postgres"),
      args,
      this.dir,
      /ready to accept (read.only )?connections/,
    );
  }

  async stop(): Promise<void> {
    await this.#stop?.();
    this.#stop = undefined;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    await Deno.remove(this.dir, { recursive: true });
  }

  async #initialize({ tls, hba, settings: more = [] }: ServerOptions): Promise<void> {
    const args = [
      "-D",
      "data",
      "-U",
      "postgres",
      "-A",
      "trust",
      "-N",
      "-E",
      "UTF8",
      "--locale=C",
    ];
    await runTool(join(this.programs, "initdb"), args, this.dir);
    const data = join(this.dir, "data");
    const settings = ["fsync = off", "max_prepared_transactions = 10", ...more];
    if (hba !== undefined) {
      await Deno.writeTextFile(join(data, "pg_hba.conf"), hba);
    }
    if (tls !== undefined) {
      settings.push("ssl = on");
      for (const name of ["cert", "key", "ca"] as const) {
        await Deno.copyFile(tls[name], join(data, `${name}.pem`));
        await handOver(join(data, `${name}.pem`));
        settings.push(`ssl_${name}_file = '${name}.pem'`);
      }
    }
    await Deno.writeTextFile(
      join(data, "postgresql.conf"),
      settings.join("\n"),
      { append: true },
    );
  }
}

async function makeDir(): Promise<string> {
  const dir = await Deno.makeTempDir({ prefix: "conveyor-postgres-" });
  await handOver(dir);
  return dir;
}

async function startPglite(port: number): Promise<Stop> {
  const program = fromFileUrl(new URL("pglite.ts", import.meta.url));
  const config = fromFileUrl(new URL("deno.json", import.meta.url));
  const process = new Deno.Command(Deno.execPath(), {
    args: [
      "run",
      "--quiet",
      "--allow-all",
      `--config=${config}`,
      program,
      String(port),
    ],
    stdout: "piped",
  }).spawn();
  const reader = process.stdout.getReader();
  const { done } = await withTimeout("PostgreSQL starts", reader.read());
  if (done) throw new Error("PostgreSQL has not started");
  return async () => {
    process.kill("SIGTERM");
    await process.status;
    await reader.cancel();
  };
}
