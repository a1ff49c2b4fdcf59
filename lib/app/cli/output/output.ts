import { formatYaml } from "../../../api/operations/format_yaml.ts";
import type { Invocation } from "../command.ts";
import { escapeForTerminal, formatJson } from "./format.ts";
import type { Io } from "../io.ts";

/** Prints a result in the format of `--output`: `data` as JSON or YAML, or `text`. */
export function printResult(
  io: Io,
  { output }: Pick<Invocation, "output">,
  data: unknown,
  text: () => string,
): void {
  switch (output) {
    case "table":
      return io.out(withNewline(escapeForTerminal(text())));
    case "json":
      return io.out(`${formatJson(data, 2)}\n`);
    case "yaml":
      return io.out(formatYaml(data));
    default: {
      const rest: never = output;
      return rest;
    }
  }
}

/** As `printResult`, for one of many results: JSON takes a line, and YAML a document. */
export function printItem(
  io: Io,
  { output }: Pick<Invocation, "output">,
  data: unknown,
  text: () => string,
): void {
  if (output === "json") return io.out(`${formatJson(data)}\n`);
  if (output === "yaml") io.out("---\n");
  printResult(io, { output }, data, text);
}

function withNewline(text: string): string {
  return text.endsWith("\n") ? text : `${text}\n`;
}
