import { runOperation } from "../../../api/operations/run_operation.ts";
import type { ActionCommand, AnyOperation, ListCommand } from "../../../api/table/mod.ts";
import { FLAG_OWNERS, readActionFlag } from "../action_flags.ts";
import { withClient } from "../client.ts";
import type { Invocation } from "../command.ts";
import { EXIT, UsageError } from "../errors.ts";
import type { Io } from "../io.ts";
import { escapeControlCharacters } from "../output/format.ts";
import { printResult } from "../output/output.ts";
import { formatTable } from "../output/table.ts";
import { readAllPages } from "../read_all_pages.ts";
import type { ResourceList } from "../resources/resource.ts";

type Input = Record<string, unknown>;
type Run = (input: Input) => Promise<unknown>;

/** Runs the command of a row of the table of operations. */
export async function runDeclared(
  row: AnyOperation,
  invocation: Invocation,
  io: Io,
): Promise<number> {
  const { command } = row;
  if (command === undefined) throw new Error(`${row.method} has no command`);
  const flags = command.kind === "action" ? Object.values(command.flags ?? {}) : [];
  for (const [flag, owner] of FLAG_OWNERS) {
    if (!invocation.flagValues.has(flag) || flags.includes(flag)) continue;
    throw new UsageError(`--${flag}: is only for ${owner}`);
  }
  const args = invocation.args.slice(command.words.length - 1);
  const { data, text } = await withClient(invocation.servers, io, (client) => {
    const run: Run = (input) => runOperation(row, input, client);
    return command.kind === "list"
      ? list(command, args, run)
      : act(command, { ...invocation, args }, run, io);
  });
  printResult(io, invocation, data, text);
  return EXIT.ok;
}

async function act(
  command: ActionCommand<Input, unknown>,
  invocation: Invocation,
  run: Run,
  io: Io,
): Promise<ResourceList> {
  const input: Input = {};
  for (const [i, key] of Object.keys(command.arguments).entries()) input[key] = invocation.args[i];
  for (const [key, flag] of Object.entries(command.flags ?? {})) {
    input[key] = flag && readActionFlag(flag, invocation);
  }
  const output = await run(input);
  const warning = command.warning?.(output);
  if (warning !== undefined) io.err(`${escapeControlCharacters(warning)}\n`);
  return { data: command.json?.(output, input) ?? output, text: () => command.text(output, input) };
}

async function list(
  { words: [, resource], columns }: ListCommand<never>,
  names: readonly string[],
  run: Run,
): Promise<ResourceList> {
  const readPage = async (name: string, after: string) => {
    const page = await run({ name, after }) as Record<string, never[]> & { next: string | null };
    return { items: page[resource] ?? [], next: page.next ?? "" };
  };
  const selections = names.length === 0 ? [""] : [...new Set(names)];
  const lists = await Promise.all(
    selections.map((name) => readAllPages((after) => readPage(name, after), (page) => page.items)),
  );
  // Several names can select the same item.
  const items = [...new Map(lists.flat().map((item) => [JSON.stringify(item), item])).values()];
  const rows = () => items.map((item) => Object.values(columns).map((cell) => cell(item)));
  return {
    data: { [resource]: items },
    text: () => formatTable(Object.keys(columns), rows(), `no ${resource}`),
  };
}
