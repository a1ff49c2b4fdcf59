import { type Millis, STEP_LIMITS } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { FileUse, StepContext } from "../step.ts";
import { fileUseOf, type Reference, resolveReference } from "./reference.ts";

type ReadFile = { readonly file: string; readonly use: FileUse; readonly text: string };

/** Resolves the references of one instance of a step, and notices when their files change. */
export class ReferencedValues {
  readonly #files: ReadFile[] = [];
  #checkedAt: Millis = 0;

  constructor(private readonly context: StepContext) {}

  get hasFiles(): boolean {
    return this.#files.length > 0;
  }

  get isCheckDue(): boolean {
    return this.hasFiles &&
      this.context.clock.monotonic() - this.#checkedAt >= STEP_LIMITS.secretCheckMs;
  }

  /** `path` is that of the option. */
  async resolve(reference: Reference, path: string): Promise<string> {
    const use = fileUseOf(path);
    const text = await resolveReference(reference, this.context, use);
    if (!("file" in reference)) return text;
    this.#files.push({ file: reference.file, use, text });
    this.#checkedAt = this.context.clock.monotonic();
    this.context.status.report({
      kind: "warning",
      key: `reference ${reference.file}`,
      text: undefined,
    });
    return text;
  }

  /** Compares contents, since a file can be replaced without a new size or time. */
  async haveChanged(): Promise<boolean> {
    this.#checkedAt = this.context.clock.monotonic();
    const read = () => Promise.all(this.#files.map((it) => this.#readAgain(it)));
    const first = await read();
    const isSame = first.every((it, i) => it === this.#files[i]?.text);
    // A file that is being written is empty or incomplete for a moment.
    if (!isSame) await sleep(this.context.timers, STEP_LIMITS.secretRestMs);
    const second = isSame ? first : await read();
    if (second.some((it, i) => String(it) !== String(first[i]))) return false;
    for (const [i, { file }] of this.#files.entries()) {
      const result = second[i];
      const warning = result instanceof Error
        ? `${result.message}; the step keeps the previous value until the file has a new one`
        : undefined;
      this.context.status.report({
        kind: "warning",
        code: "connection_doubtful",
        key: `reference ${file}`,
        text: warning,
      });
    }
    return !isSame && second.every((it) => typeof it === "string");
  }

  async #readAgain({ file, use, text }: ReadFile): Promise<string | Error> {
    try {
      const now = await resolveReference({ file }, this.context, use);
      return now === "" && text !== "" ? new Error(`${file} is empty`) : now;
    } catch (error) {
      return error instanceof Error ? error : new Error(String(error));
    }
  }
}
