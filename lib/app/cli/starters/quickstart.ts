/** `quickstart`: a node with a pipeline at work, in a folder of its own. */
import { join } from "../../../base/paths/mod.ts";
import { DEFAULT_HTTP_ADDR } from "../../../base/config/mod.ts";
import { commandLine } from "../command_line.ts";
import { CommandError } from "../errors.ts";
import { DATABASE, PIPELINES, writeStarter } from "./starter.ts";

const FOLDER = "quickstart";

/**
 * Writes the pipeline unless it exists. Returns the flags for `run`, of which those in `args` win; undefined
 * after an error. With `linkHasToken`, the node prints the link to its web page.
 */
export async function prepareQuickstart(
  args: readonly string[],
  output: { log(text: string): void; error(text: string): void },
  linkHasToken: boolean,
): Promise<string[] | undefined> {
  const flags = [
    ...["--node-id", "1", "--data-dir", join(FOLDER, "data")],
    ...["--pipelines", join(FOLDER, PIPELINES)],
    ...args,
  ];
  if (args.some((arg) => ["--help", "-h", "--version", "-V"].includes(arg))) return flags;
  let path: string;
  try {
    ({ path } = await writeStarter(FOLDER, FOLDER));
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    output.error(`${error.message}; run it in a folder that you can write to`);
    return undefined;
  }
  output.log(`The pipeline ${path} prints its records below, and stores them
in the SQLite database ${join(FOLDER, DATABASE)}. Edit it: a change takes effect when you save it.
${
    linkHasToken
      ? "Watch it in a browser: open the link below.\n"
      : watchHint(args)
  }In another terminal, try: ${commandLine("describe pipeline orders")}
Stop with Ctrl-C. To start over, delete ${FOLDER}/.
`);
  return flags;
}

function watchHint(args: readonly string[]): string {
  const hasOtherAddress = args.some((arg) => arg.startsWith("--http-addr"));
  return hasOtherAddress ? "" : `Watch it in a browser: http://${DEFAULT_HTTP_ADDR}\n`;
}
