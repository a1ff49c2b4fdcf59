/** The text of `money` depends on `lc_monetary`. A sample of a notation, its text for 0, shows its digits and its mark. */
import type { Field } from "../../../model/record/mod.ts";
import { invalidValue } from "../../../databases/sql/rows.ts";

const NUMBER = /^"?(-?\d+)\.(\d+)"?$/;

/** Returns a converter to the notation of `sample`; undefined if the values of the field have it already. */
export function moneyConverterFor(
  sample: string,
  field: Field | undefined,
): ((json: string, name: string) => string) | undefined {
  const { mark, scale } = notationOf(sample);
  const given = field?.native?.dialect === "postgres" ? field.native.sample : undefined;
  if (given === undefined) {
    if (mark === ".") return undefined;
    // The server would take the point of a number for a separator of thousands. A string is in its notation.
    const isNumber = (json: string): boolean => json[0] !== '"' || field?.type.kind === "decimal";
    return (json) => isNumber(json) ? json.replace(NUMBER, `"$1${mark}$2"`) : json;
  }
  if (given === sample) return undefined;
  const givenScale = notationOf(given).scale;
  return (json, name) => {
    const digits = json.replaceAll(/\D/g, "");
    if (digits === "" || json[0] !== '"') return json;
    const point = digits.length - givenScale;
    const fraction = digits.slice(point).replace(/0+$/, "");
    if (fraction.length > scale) {
      throw invalidValue(
        name,
        json,
        "has more decimal places than lc_monetary gives its column; make that `numeric`",
      );
    }
    return `"${/[-(−]/.test(json) ? "-" : ""}${digits.slice(0, point)}${
      fraction && mark
    }${fraction}"`;
  };
}

export function notationOf(sample: string): { readonly mark: string; readonly scale: number } {
  const [, mark = ".", zeros = ""] = /0(\D)(0+)/.exec(sample) ?? [];
  return { mark, scale: zeros.length };
}
