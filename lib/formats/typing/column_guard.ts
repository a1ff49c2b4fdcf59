/** Compares the columns of files while they are read, for a source whose first pass does not. */
import { endsWithInput, type StepContext } from "../../steps/step.ts";
import { FileError } from "../file_text.ts";
import { formatOf } from "../formats.ts";
import type { FormatOptions } from "../read_options.ts";
import { openReader, type ReadOptions } from "../record_reader.ts";
import { FileChangedError } from "../text_stream.ts";
import { CommonColumns } from "./common_columns.ts";
import type { InputFile } from "./input_tables.ts";
import { hasTyping } from "./typing.ts";

const WITH_COLUMNS: readonly string[] = ["csv", "tsv", "xlsx", "parquet", "avro"];

export class ColumnGuard {
  readonly #common: CommonColumns | undefined;
  /** What the source adds to the options of each reader. */
  readonly readOptions: Pick<FormatOptions, "checkColumns" | "hidesRows">;

  constructor(
    private readonly options: Omit<ReadOptions, "name">,
    context: StepContext & { readonly feedsMask?: (() => boolean) | undefined },
  ) {
    const hasFirstPass = hasTyping(options) && endsWithInput(context.mode);
    const isOff = hasFirstPass || options.tables || options.allowMissingColumns;
    this.#common = isOff ? undefined : new CommonColumns(options);
    this.readOptions = { checkColumns: this.#common?.check, hidesRows: context.feedsMask?.() };
  }

  /** Whether `startWith` would read this file. */
  wants(name: string): boolean {
    if (this.#common === undefined || this.#common.names !== undefined) return false;
    return WITH_COLUMNS.includes(formatOf(name, this.options));
  }

  /** Learns the columns of the first file, which can be finished already, or be read after others. */
  async startWith({ name, use }: Pick<InputFile, "name" | "use">): Promise<void> {
    const options = { ...this.options, name, checkColumns: this.#common?.check };
    await use(async (file) => {
      const reader = await openReader(file, options);
      if (this.#common?.names === undefined) await reader.read("final");
    }).catch((error: unknown) => {
      // The reader of that file reports it.
      if (!(error instanceof FileError || error instanceof FileChangedError)) throw error;
    });
  }
}
