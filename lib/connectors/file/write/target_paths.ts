/** Checks the paths of a sink, which the values of records can choose. */
import { Buffer } from "node:buffer";
import type { FileLayout } from "../../../formats/objects/file_layout.ts";
import { type FileAccess, StepUnavailableError } from "../../../steps/step.ts";
import { WriteError } from "../../../steps/write_records.ts";
import { FILE_LIMITS } from "../limits.ts";
import type { EarlierNotation } from "./earlier_notation.ts";
import { NameTwins } from "./name_twins.ts";

export class TargetPaths {
  /** How many names at the start and at the end of a path are the same for all records. */
  readonly #fixed: { readonly first: number; readonly last: number };

  constructor(
    private readonly layout: Pick<FileLayout, "fixed" | "sample">,
    private readonly files: FileAccess,
    private readonly twins: NameTwins = new NameTwins(),
    private readonly notation: EarlierNotation | undefined = undefined,
  ) {
    const hasValues = layout.sample("\0").split("/").map((name) => name.includes("\0"));
    this.#fixed = { first: hasValues.indexOf(true), last: hasValues.toReversed().indexOf(true) };
  }

  /** The real path. Throws WriteError if only the values of records make it unusable. */
  async resolve(name: string): Promise<string> {
    const path = await this.#claim(name);
    await this.notation?.check(name, path);
    return path;
  }

  async #claim(name: string): Promise<string> {
    if (this.layout.fixed !== undefined) return await this.files.resolve(name, "write");
    const path = await this.#resolveWithValues(name);
    const names = name.split("/");
    for (let end = this.#fixed.first + 1; end <= names.length - this.#fixed.last; end++) {
      const own = names.slice(0, end).join("/");
      const twin = await this.twins.claim(own);
      if (twin === undefined) continue;
      throw new WriteError(
        `${own} and ${twin} are one name on this file system, so their records would mix; ` +
          `spell both values alike, or move ${twin} away`,
        "record",
      );
    }
    return path;
  }

  async #resolveWithValues(name: string): Promise<string> {
    const { nameBytes } = FILE_LIMITS;
    const bytes = Math.max(...name.split("/").map((part) => Buffer.byteLength(part)));
    try {
      if (bytes <= nameBytes) return await this.files.resolve(name, "write");
      throw new WriteError(
        `a name in the path is ${bytes} bytes; the limit is ${nameBytes}`,
        "record",
      );
    } catch (error) {
      if (!(error instanceof StepUnavailableError)) throw error;
      await this.files.resolve(this.layout.sample("VALUE"), "write");
      throw new WriteError(error.message, "record");
    }
  }
}
