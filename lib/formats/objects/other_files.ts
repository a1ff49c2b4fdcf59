/** A job replaces only its own file in a partition, while other engines read all files there. */
import { basename, dirname, extname } from "../../base/paths/mod.ts";
import type { StepContext } from "../../steps/step.ts";

export type ReplacedFile = {
  /** The name as the user knows it. */
  readonly name: string;
  /** The path or key, spelled as in the result of `listOthers`. */
  readonly path: string;
  /** Lists the files in a folder that the job does not write. */
  readonly listOthers: (folder: string) => Promise<readonly string[]>;
};

export async function warnOfOtherFiles(
  { name, path, listOthers }: ReplacedFile,
  status: StepContext["status"],
): Promise<void> {
  const folder = dirname(path);
  if (!basename(folder).includes("=")) return;
  const other = (await listOthers(`${folder}/`)).find((it) => extname(it) === extname(path));
  if (other === undefined) return;
  status.report({
    kind: "warning",
    code: "target_layout",
    key: "other files",
    text: `${name} is replaced, but not the other files of its partition, such as ` +
      `${basename(other)}; remove them if they have old rows`,
  });
}
