import { CONFIG_LIMITS } from "./limits.ts";

/** Where a value comes from. */
export type Source =
  | { readonly kind: "flag"; readonly name: string }
  | { readonly kind: "env"; readonly name: string }
  | { readonly kind: "file"; readonly name: string }
  | { readonly kind: "default" };

export type ConfigError = {
  /** `section.key`, or the name of an invalid flag, variable or file. */
  readonly path: string;
  /** The invalid value, formatted and truncated. */
  readonly value?: string;
  readonly source?: Source;
  /** What is wrong, and which values are allowed. */
  readonly message: string;
};

/** Formats any value as one short line. */
export function formatValue(value: unknown): string {
  const formatted = typeof value === "string"
    ? JSON.stringify(value)
    : value === null || value === undefined
    ? "null"
    : Array.isArray(value)
    ? formatList(value)
    : typeof value === "object"
    ? "a map"
    : String(value);
  if (formatted.length <= CONFIG_LIMITS.shownChars) return formatted;
  return `${formatted.slice(0, CONFIG_LIMITS.shownChars)}… (${formatted.length} characters)`;
}

/** Nested lists and maps are elided, since they may be arbitrarily deep. */
function formatList(list: readonly unknown[]): string {
  const formatItem = (item: unknown) =>
    typeof item === "object" && item !== null ? "…" : formatValue(item);
  return `[${list.slice(0, CONFIG_LIMITS.shownChars).map(formatItem).join(", ")}]`;
}

/** Formats a name from user input as one short line without quotes. */
export function formatName(name: string): string {
  return formatValue(name).replace(/^"|"(?=$|…)/g, "");
}

function formatSource(source: Source): string {
  switch (source.kind) {
    case "flag":
      return ` (flag ${source.name})`;
    case "env":
      return ` (environment ${source.name})`;
    case "file":
      return ` (file ${source.name})`;
    case "default":
      return " (default)";
  }
}

/** `path = value (source): message` */
export function formatConfigError({ path, value, source, message }: ConfigError): string {
  const assignment = value === undefined ? path : `${path} = ${value}`;
  return `${assignment}${source ? formatSource(source) : ""}: ${message}`;
}

export function formatConfigErrors(errors: readonly ConfigError[]): string {
  const count = errors.length === 1 ? "1 error" : `${errors.length} errors`;
  const lines = errors.map((error) => `  ${formatConfigError(error)}`);
  return [`invalid configuration (${count}):`, ...lines].join("\n");
}
