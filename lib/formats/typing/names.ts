/** The names of columns and tables. */
import { toSnakeCase } from "../../steps/names.ts";
import { withoutCompression } from "../compression.ts";
import { ContentError, quote } from "../file_text.ts";
import type { TypingOptions } from "./typing.ts";

/** The names of the columns of one file, as records have them. */
export class ColumnNames {
  readonly #converted = new Map<string, string>();

  constructor(private readonly options: TypingOptions) {}

  /** Gets the names of one header or record. Throws FileError if two of them get the same name. */
  of(originals: readonly string[]): readonly string[] {
    if (!this.options.snakeCase) return originals;
    const names = originals.map((original) => this.#convert(original));
    if (new Set(names).size === new Set(originals).size) return names;
    const owners = new Map<string, string>();
    for (const [i, name] of names.entries()) {
      const original = originals[i] as string;
      const other = owners.get(name);
      owners.set(name, original);
      if (other === undefined || other === original) continue;
      throw new ContentError({
        text:
          `the columns ${quote(other)} and ${quote(original)} both become ${name}; rename one, ` +
          "name them with columns, or remove snakeCase",
        options: [["columns"]],
      });
    }
    return names;
  }

  #convert(original: string): string {
    const name = this.#converted.get(original) ?? toSnakeCase(original);
    this.#converted.set(original, name);
    return name;
  }
}

/** The name of a file without its folder, and without the extensions of its format and compression. */
export function tableNameOf(path: string): string {
  return withoutCompression(path.replace(/^.*[/\\]/s, ""))
    .replace(/(?<=.)(\.(snappy|zstd|gz)(?=\.parquet$))?\.[a-z][a-z\d]*$/i, "");
}
