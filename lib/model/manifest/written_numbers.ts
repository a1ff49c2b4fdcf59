/** Numbers in the options that hold expressions. YAML reads them as doubles, which lose digits and zeros. */
import { valueAt } from "../../base/config/mod.ts";
import type { Path } from "./paths.ts";
import { findInexactNumber, inexactError } from "./values.ts";

const DECIMAL = /^\+?(-?)(\d*)(?:\.(\d*))?([eE][-+]?\d+)?$/;

export type WrittenOptions = {
  readonly options: unknown;
  readonly errors: readonly { readonly path: Path; readonly message: string }[];
};

/**
 * Replaces each such value that YAML has changed with the expression that was written. `verbatim` is `options` with
 * its scalars as text. Other options must not have a number that YAML has rounded.
 */
export function withWrittenNumbers(
  options: unknown,
  verbatim: unknown,
  holdsExpression: (path: Path) => boolean,
): WrittenOptions {
  const errors: WrittenOptions["errors"][number][] = [];

  function numberText(value: number, path: Path): string {
    const text = String(valueAt(verbatim, path));
    const [, sign, whole, fraction, exponent = ""] = DECIMAL.exec(text) ?? [];
    if (whole === undefined) {
      // YAML also has numbers such as 0x1F or .inf.
      if (findInexactNumber(value) !== undefined) {
        errors.push({ path, message: inexactError(value) });
      }
      return JSON.stringify(value);
    }
    if (/^0\d/.test(whole)) {
      const quoted = holdsExpression(path) ? `'"${text}"'` : `"${text}"`;
      const problem = `${text} is a number and loses its leading zeros`;
      errors.push({ path, message: `${problem}; for the text ${text} write ${quoted}` });
    }
    return `${sign}${whole || "0"}${fraction ? `.${fraction}` : ""}${exponent}`;
  }

  /** A list or map is stored as JSON, which is a literal in CEL. */
  function literalText(value: unknown, path: Path): string {
    if (typeof value === "number") return numberText(value, path);
    if (typeof value !== "object" || value === null) return JSON.stringify(value);
    if (Array.isArray(value)) return `[${value.map((it, i) => literalText(it, [...path, i]))}]`;
    const fields = Object.entries(value).map(([key, item]) =>
      `${JSON.stringify(key)}:${literalText(item, [...path, key])}`
    );
    return `{${fields}}`;
  }

  function visit(value: unknown, path: Path): unknown {
    const isMap = typeof value === "object" && value !== null && !Array.isArray(value);
    // A map at the top has the options, also if the step has a shorthand.
    if ((path.length > 0 || !isMap) && holdsExpression(path)) {
      const text = literalText(value, path);
      // Without a change, a list of keys or a reference has to stay what it is.
      const isSame = text === JSON.stringify(value) && findInexactNumber(value) === undefined;
      return isSame ? value : text;
    }
    if (!isMap) return value;
    const fields = Object.entries(value).map(([key, item]) => [key, visit(item, [...path, key])]);
    return Object.fromEntries(fields);
  }

  const written = visit(options, []);
  const inexact = findInexactNumber(written);
  if (inexact !== undefined) errors.push({ path: [], message: inexactError(inexact) });
  return { options: written, errors };
}
