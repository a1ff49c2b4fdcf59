import { commandLineAnywhere, inFolder } from "../command_line.ts";
import type { Invocation } from "../command.ts";
import { EXIT } from "../errors.ts";
import type { Io } from "../io.ts";
import { PIPELINES, TESTS, writeStarter, writeStarterCase } from "../starters/starter.ts";

export async function run({ args: [dir = "."] }: Invocation, io: Io): Promise<number> {
  const { path, isNew } = await writeStarter(dir, "");
  const cases = isNew ? writeStarterCase(dir) : [];
  const inDir = (args: string): string =>
    dir === "." ? commandLineAnywhere(args) : inFolder(dir, commandLineAnywhere(args));
  const lines = [
    `${isNew ? "created" : "kept"} ${path}`,
    ...cases.map((file) => `created ${file}`),
    "",
    ...(cases.length > 0
      ? [`Test it:       ${inDir(`test -f ${PIPELINES} --cases ${TESTS}`)}`]
      : []),
    `Start a node:  ${inDir(`--node-id 1 --pipelines ${PIPELINES}`)}`,
    `It applies the manifests in ${PIPELINES}/ whenever they change.`,
  ];
  io.out(`${lines.join("\n")}\n`);
  return EXIT.ok;
}
