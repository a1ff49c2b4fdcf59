import assert from "node:assert/strict";
import { needs } from "../../../tests/support/needs/mod.ts";
import { fullNameOf } from "./command.ts";
import { COMMANDS } from "./command_table.ts";
import { RESOURCES } from "./declarations/control_plane_commands.ts";
import { completionScript } from "./commands/completion.ts";
import { run } from "./fixtures_test.ts";
import { COMMAND_FLAGS } from "./flags.ts";
import { programHelp } from "./help.ts";
import { selectProgram } from "./program.ts";

Deno.test("without a command, the arguments are those of a node", () => {
  assert.deepEqual(selectProgram([]), { kind: "node", args: [] });
  assert.deepEqual(selectProgram(["--node-id", "1"]), { kind: "node", args: ["--node-id", "1"] });
  assert.deepEqual(selectProgram(["run", "-n", "1"]), { kind: "node", args: ["-n", "1"] });
});

Deno.test("flags can precede the command", () => {
  const expected = selectProgram(["get", "-s", "a:1", "--output=json", "pipelines"]);
  assert.equal(expected.kind, "command");
  assert.deepEqual(selectProgram(["-s", "a:1", "--output=json", "get", "pipelines"]), expected);
  const node = ["--data-dir", "backup"];
  assert.deepEqual(selectProgram(node), { kind: "node", args: node });
});

Deno.test("help is available for the program, for run and for each command", async () => {
  for (const args of [["help"], ["--help"], ["-h"]]) {
    assert.deepEqual(selectProgram(args), { kind: "help" });
  }
  assert.deepEqual(selectProgram(["help", "run"]), { kind: "node", args: ["--help"] });
  assert.deepEqual(await run(["help", "apply"]), await run(["apply", "--help"]));
});

Deno.test("no command lists a flag twice", () => {
  for (const { name, flags } of COMMANDS) assert.deepEqual(flags, [...new Set(flags)], name);
});

Deno.test("an unknown command suggests a similar one", () => {
  assert.deepEqual(selectProgram(["aply", "-f", "x"]), {
    kind: "unknown",
    message: 'unknown command "aply"; did you mean apply?\n' +
      `See "npx -y deno@${Deno.version.deno} task cli --help" for all commands.`,
  });
});

Deno.test("the help of the program lists every command", () => {
  const text = programHelp();
  assert.doesNotMatch(text, /undefined/);
  for (const { name, summary } of COMMANDS) {
    assert.match(text, new RegExp(`^  ${fullNameOf({ name })} +${summary}$`, "m"));
  }
});

Deno.test("the help of a command has description, usage, examples and flags", async () => {
  const { code, out, err } = await run(["delete", "--help"]);
  assert.deepEqual([code, err], [0, ""]);
  assert.equal(
    out,
    `Delete a pipeline, a job, the checkpoint of a service, or the offsets of a group.

A pipeline that is enabled, has queued records or comes from --pipelines requires --force.

Usage:
  conveyor-etl-router delete KIND ID [flags]

Examples:
  # Delete a disabled pipeline
  conveyor-etl-router delete pipeline orders

  # Delete an enabled pipeline; its waiting records become dead letters
  conveyor-etl-router delete pipeline orders --force

  # Delete a job with its history, state and dead letters
  conveyor-etl-router delete job payments

  # Delete the checkpoint of the service with the id mask-1
  conveyor-etl-router delete checkpoint mask-1

  # Delete the offsets of the group billing
  conveyor-etl-router delete group billing

Flags:
      --force                 Proceed even if records can be lost, skip a step or overwrite newer rows
      --if-revision N         Fail if it has another revision; see \`describe -o json\`
      --if-backlog COUNT      Fail if more records wait
      --if-created TIME       Fail if the checkpoint was created at another time
  -o, --output FORMAT         Output format: table, json, yaml (default table)
  -s, --server HOST:PORT,...  Addresses of nodes, tried in order (default $CONVEYOR_SERVER or 127.0.0.1:50051)
      --token TOKEN           Token for clusters with authentication (default $CONVEYOR_TOKEN)
      --token-file FILE       File with the token, read for each call (default $CONVEYOR_TOKEN_FILE)
      --tls-ca FILE           CA of the nodes; connects with TLS (default $CONVEYOR_TLS__CA)
      --tls-cert FILE         Certificate of this client (default $CONVEYOR_TLS__CERT)
      --tls-key FILE          Private key of the certificate (default $CONVEYOR_TLS__KEY)
  -h, --help                  Show help

Exit codes: 0 success, 1 failure, 2 invalid command line
`,
  );
});

Deno.test("the help of every command fits a terminal of 120 columns", async () => {
  for (const { name } of COMMANDS) {
    for (
      const line of (await run([...fullNameOf({ name }).split(" "), "--help"])).out.split("\n")
    ) {
      assert.ok(line.length <= 120, `${name}: ${line}`);
    }
  }
});

Deno.test("the help of a job has one list of exit codes, with that for dead letters", async () => {
  for (const name of ["copy", "once"]) {
    const [, ...lists] = (await run([name, "--help"])).out.split("Exit codes");
    assert.equal(lists.length, 1);
    assert.match(lists[0]!, /^ {2}3 .* dead letters$/m);
  }
});

Deno.test("paragraphs of descriptions are wrapped once", () => {
  for (const { name, description = "" } of COMMANDS) {
    assert.doesNotMatch(description, /^\S.{60,}\n\S/m, name);
  }
});

Deno.test("the examples of every command have valid flags and arguments", () => {
  for (const { name, examples, flags, arguments: args } of COMMANDS) {
    assert.ok(examples.length > 0, name);
    for (const [, commandLine] of examples) {
      const withoutPipe = commandLine.split(/[|>]/)[0]?.trim() ?? "";
      for (const [, flag] of withoutPipe.matchAll(/ --([a-z-]+)/g)) {
        assert.ok(
          flags.some((known) => COMMAND_FLAGS[known].name === flag),
          `${name} has no --${flag}`,
        );
      }
      const requiredCount = args.filter(({ isRequired }) => isRequired).length;
      assert.ok(withoutPipe.split(" ").length > requiredCount, commandLine);
    }
  }
});

const INVALID_COMMAND_LINES: Readonly<Record<string, readonly string[]>> = {
  "apply": ["--file: is required, for example -f PATH"],
  "apply -f": ["--file: requires a value: --file PATH"],
  "apply -f x --dry-rum -o xml y": [
    "--dry-rum: unknown flag; did you mean --dry-run?",
    '"y": unexpected argument',
    '--output: must be one of table, json, yaml, got "xml"; did you mean yaml?',
  ],
  "get": [`RESOURCE: is missing; must be one of ${RESOURCES.join(", ")}`],
  "get piplines": [
    `RESOURCE: must be one of ${RESOURCES.join(", ")}, got "piplines"; did you mean pipelines?`,
  ],
  "get pipelines --server here,10.0.0.1:0": [
    '--server: must be HOST:PORT, got "here"',
    '--server: must be HOST:PORT, got "10.0.0.1:0"',
  ],
  "describe pipelines": ["ID: is missing"],
  "describe service mask": ['KIND: must be one of pipeline, job, got "service"'],
  "status --watch --interval soon": ['--interval: must be 0.1 to 3600 seconds, got "soon"'],
  "graph --format svg": ['--format: must be one of text, dot, mermaid, got "svg"'],
  "completion tcsh": [
    'SHELL: must be one of bash, zsh, fish, got "tcsh"; did you mean bash?',
  ],
  "copy a.csv b.csv postgres://app:secret@db/shop": [
    "expected FROM and TO, got 3 arguments; if FROM or the value of a flag is a pattern, " +
    "put the pattern in quotes: 'in/*.csv'",
  ],
  "version now": ['"now": unexpected argument'],
};

for (const [commandLine, errors] of Object.entries(INVALID_COMMAND_LINES)) {
  Deno.test(`invalid command line: ${commandLine}`, async () => {
    const args = commandLine.split(" ");
    const { code, out, err } = await run(args);
    assert.deepEqual([code, out], [2, ""]);
    assert.deepEqual(err.split("\n"), [
      ...errors,
      `See "npx -y deno@${Deno.version.deno} task cli ${args[0]} --help" for usage.`,
      "",
    ]);
  });
}

Deno.test("flags that only one command has are validated", async () => {
  const roles = "must be one of viewer, operator, admin, source, worker, sidecar";
  for (
    const [commandLine, message] of [
      ["token create ci", `--role: is required; ${roles}`],
      ["token create ci --role boss", `--role: ${roles}, got "boss"`],
      [
        "token create ci --role viewer --expires soon",
        '--expires: must be a time such as 30s, 90m, 12h or 30d, got "soon"',
      ],
      ["token revoke", "NAME: is missing"],
      ["status --tls-cert a.crt", "--tls-cert: a.crt not found"],
      [
        "certs create certs --nodes a:1",
        '--nodes: must be names or IP addresses without ports, got "a:1"',
      ],
      ["certs create certs --days 0", '--days: must be 1 to 3650, got "0"'],
    ] as const
  ) {
    const { code, out, err } = await run(commandLine.split(" "));
    assert.deepEqual([code, out, err], [2, "", `${message}\n`]);
  }
});

Deno.test("the servers in the environment are validated", async () => {
  const { code, err } = await run(["status"], { env: { CONVEYOR_SERVER: "nowhere" } });
  assert.equal(code, 2);
  assert.match(err, /^CONVEYOR_SERVER: must be HOST:PORT, got "nowhere"\n/);
});

Deno.test("version shows version and commit", async () => {
  assert.equal((await run(["version"])).out, "conveyor-etl-router 1.2.3 (0123abcd)\n");
  assert.equal((await run(["version", "-o", "yaml"])).out, "version: 1.2.3\ncommit: 0123abcd\n");
});

Deno.test("completion scripts have every command, flag and choice", () => {
  for (const shell of ["bash", "zsh", "fish"] as const) {
    const script = completionScript(shell, COMMANDS);
    for (const { name } of [...COMMANDS, ...Object.values(COMMAND_FLAGS)]) {
      assert.ok(script.includes(name), `${shell}: ${name}`);
    }
    for (const word of [...RESOURCES, "mermaid", "node-id"]) assert.ok(script.includes(word), word);
  }
});

Deno.test("the bash completion script completes commands, choices and flags", async () => {
  await needs("posix-shell");
  const complete = async (...words: string[]) => {
    const quoted = words.map((word) => `'${word}'`).join(" ");
    const script = `${completionScript("bash", COMMANDS)}
COMP_WORDS=(${quoted}); COMP_CWORD=${words.length - 1}
_conveyor_etl_router; echo "\${COMPREPLY[@]}"`;
    const bash = new Deno.Command("bash", { args: ["-c", script], env: { LC_ALL: "C" } });
    const { stdout, stderr } = await bash.output();
    assert.equal(new TextDecoder().decode(stderr), "");
    return new TextDecoder().decode(stdout).trim();
  };
  assert.equal(await complete("c", "de"), "describe delete dead");
  assert.equal(await complete("c", "help", "cop"), "copy copy-reference copy-guide");
  assert.equal(await complete("c", "get", "p"), "pipelines problems");
  assert.equal(await complete("c", "disable", "p"), "pipeline");
  assert.equal(await complete("c", "disable", "--d"), "--drain");
  assert.equal(await complete("c", "get", "pipelines", "-o", ""), "table json yaml");
  assert.equal(await complete("c", "apply", "--d"), "--dry-run");
  assert.equal(await complete("c", "--node-id", "1", "--pe"), "--peers");
});
