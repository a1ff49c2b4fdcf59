import { Optional } from "@marcbachmann/cel-js";
import { isZero } from "../cel_numbers.ts";
import { isMap, keysOf } from "../cel_values.ts";
import { numberOf } from "../numbers/numeric.ts";
import { Duration } from "../time/values.ts";
import type { FunctionGroup } from "./cel_function.ts";

export const OPTIONALS: FunctionGroup = {
  has: {
    usage: "has(map.field)",
    description: "whether the field is there",
    example: ["has(record.json.coupon)", "false"],
  },
  orValue: {
    usage: "map.?field, list[?i], o.orValue(x)",
    description: "a value that may be missing; that value, or else `x`",
    example: ["record.json.?customer.?age.orValue(0)", "0"],
  },
  "[?]": {
    usage: "[?o], {?key: o}",
    description: "an item or field that is left out if `o` has no value",
    example: ['{?"id": record.json.?id, ?"tax": record.json.?tax}', '{"id":7}'],
  },
  or: {
    usage: "o.or(p)",
    description: "`o` if it has a value, or else `p`",
    example: ["record.json.?key.or(record.json.?id).orValue(0)", "7"],
  },
  hasValue: {
    usage: "o.hasValue(), o.value()",
    description: "whether it has a value; that value",
    example: ["record.json.?id.hasValue()", "true"],
    overloads: {
      "optional<dyn>.hasValue(): bool": (optional: Optional) => optional.hasValue(),
      "optional<A>.value(): A": (optional: Optional) => optional.value(),
    },
  },
  optMap: {
    usage: "o.optMap(x, e), o.optFlatMap(x, p)",
    description: "the result of `e`, or the optional `p`, for its value `x`",
    example: ["record.json.?id.optMap(n, n * 2).orValue(0)", "14"],
  },
  "optional.of": {
    usage: "optional.of(x), optional.none(), optional.ofNonZeroValue(x)",
    description:
      "make an optional; `ofNonZeroValue` makes an empty one of null, false, 0 and empty values",
    example: ['optional.ofNonZeroValue(record.json.note).orValue("none")', '"none"'],
    overloads: {
      "optional.of(dyn): optional<dyn>": (value: unknown) => Optional.of(value),
      "optional.none(): optional<dyn>": () => Optional.none(),
      "optional.ofNonZeroValue(dyn): optional<dyn>": (value: unknown) =>
        isZeroValue(value) ? Optional.none() : Optional.of(value),
    },
  },
  "cel.bind": {
    usage: "cel.bind(name, x, e)",
    description: "`e`, with `name` bound to `x`",
    example: ["cel.bind(n, record.json.id, n * n)", "49"],
  },
};

function isZeroValue(value: unknown): boolean {
  if (value instanceof Optional) return isZeroValue(value.orValue(null));
  if (value instanceof Duration) return value.nanos === 0n;
  if (Array.isArray(value) || value instanceof Uint8Array) return value.length === 0;
  if (isMap(value)) return keysOf(value).length === 0;
  const number = numberOf(value);
  return number === undefined ? value === null || value === false || value === "" : isZero(number);
}
