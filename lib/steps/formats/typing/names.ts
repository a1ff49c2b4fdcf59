/** The names of columns and tables. */
import { withoutCompression } from "../compression.ts";
import { ContentError, quote } from "../file_text.ts";
import type { TypingOptions } from "./typing.ts";

/** `Order ID` and `orderID` become `order_id`. Letters of any script stay; so does a name without any. */
export function toSnakeCase(name: string): string {
  const words = name.normalize("NFKC")
    .replaceAll("%", " percent ")
    .replaceAll("#", " number ")
    .replaceAll(/(?<=\p{L})['’](?=\p{L})/gu, "")
    .replaceAll(/(?<=\p{Ll}\p{N}*)(?=\p{Lu})|(?<=[\p{Lu}\p{N}])(?=\p{Lu}\p{Ll}{2})/gu, " ")
    .replaceAll("İ", "i")
    .toLowerCase()
    .match(/[\p{L}\p{M}\p{N}]+/gu);
  return words?.join("_") ?? name;
}

/** The names of the columns of one file, as records have them. */
export class ColumnNames {
  readonly #names = new Map<string, string>();
  readonly #originals = new Map<string, string>();

  constructor(private readonly options: TypingOptions) {}

  /** Throws FileError if another column has that name. */
  of(original: string): string {
    if (!this.options.snakeCase) return original;
    const known = this.#names.get(original);
    if (known !== undefined) return known;
    const name = toSnakeCase(original);
    const other = this.#originals.get(name);
    if (other !== undefined) {
      throw new ContentError(
        `the columns ${quote(other)} and ${quote(original)} both become ${name}; rename one, ` +
          "name them with columns, or remove snakeCase",
      );
    }
    this.#names.set(original, name);
    this.#originals.set(name, original);
    return name;
  }
}

/** The name of a file without its folder, and without the extensions of its format and compression. */
export function tableNameOf(path: string): string {
  return withoutCompression(path.replace(/^.*[/\\]/s, ""))
    .replace(/(?<=.)(\.(snappy|zstd|gz)(?=\.parquet$))?\.[a-z][a-z\d]*$/i, "");
}
