/** Refuses a file that lacks a column of all earlier files, since its rows would get null there, or keep old values. */
import { lettersOf } from "../../steps/names.ts";
import { DoubtError, quote } from "../file_text.ts";
import { listNames } from "../known_names.ts";
import { ColumnNames } from "./names.ts";
import type { TypingOptions } from "./typing.ts";

export type ColumnRules = TypingOptions & { readonly allowMissingColumns?: boolean | undefined };

export class CommonColumns {
  /** `names`: the columns that all files so far have; undefined before the first. */
  constructor(private readonly options: ColumnRules, public names?: readonly string[]) {}

  /** See `FormatOptions.checkColumns`. */
  readonly check = (header: readonly string[], isResumed: boolean): void => {
    const own = new ColumnNames(this.options).of(header);
    const folded = new Set(own.map((name) => name.toLowerCase()));
    const { kept = [], lacked = [] } = Object.groupBy(
      this.names ?? own,
      (name) => folded.has(name.toLowerCase()) ? "kept" : "lacked",
    );
    if (lacked.length > 0 && !isResumed && !this.options.allowMissingColumns) {
      throw describeLack(lacked, own);
    }
    this.names = kept;
  };
}

function describeLack(lacked: readonly string[], own: readonly string[]): DoubtError {
  const columns = `${lacked.length === 1 ? "column" : "columns"} ${listNames(lacked.map(quote))}`;
  const problem = `lacks the ${columns}, which all earlier files have`;
  const respelled = own.find((name) => lacked.some((it) => lettersOf(it) === lettersOf(name)));
  if (respelled === undefined) {
    return new DoubtError({
      text: `it ${problem}; correct the file, or set allowMissingColumns: true`,
      options: [["allowMissingColumns", "true"]],
    });
  }
  return new DoubtError({
    text: `it ${problem}, but has ${quote(respelled)}; set snakeCase: true to join them, or ` +
      "allowMissingColumns: true",
    options: [["snakeCase", "true"], ["allowMissingColumns", "true"]],
  });
}
