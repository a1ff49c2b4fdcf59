/** Formats log events as lines. */

export type LogLevel = "debug" | "info" | "warn" | "error";
export type LogFormat = "text" | "json";

export type FieldValue =
  | string
  | number
  | bigint
  | boolean
  | null
  | undefined
  | Error
  | readonly (string | number | bigint)[];

/** Undefined fields are omitted. */
export type Fields = Readonly<Record<string, FieldValue>>;

export type LogEvent = {
  /** Milliseconds since the Unix epoch. */
  readonly time: number;
  readonly level: LogLevel;
  /** Constant text. Variable parts belong in the fields. */
  readonly message: string;
  readonly fields: Fields;
};

type RenderOptions = {
  /** Whether errors include their stack traces. */
  readonly withStack: boolean;
};

/** Longer messages and values are truncated: clients control some of them. */
const MAX_CHARS = 2_048;

const RESERVED_KEYS: ReadonlySet<string> = new Set(["time", "level", "message"]);

/** Returns one line without a newline. Control characters in messages and values are escaped. */
export function render(event: LogEvent, format: LogFormat, options: RenderOptions): string {
  const fields = Object.entries(event.fields).filter(([, value]) => value !== undefined);
  switch (format) {
    case "text":
      return renderText(event, fields, options);
    case "json":
      return renderJson(event, fields, options);
  }
}

type Entry = [string, FieldValue];

function renderText(event: LogEvent, fields: Entry[], { withStack }: RenderOptions): string {
  const parts = [timestamp(event.time), event.level.toUpperCase().padEnd(5)];
  parts.push(escapeControls(truncate(event.message)));
  for (const [key, value] of fields) {
    parts.push(`${escapeControls(key)}=${formatValue(value)}`);
    if (withStack && value instanceof Error) {
      parts.push(`${key}_stack=${quoteIfNeeded(value.stack ?? "")}`);
    }
  }
  return parts.join(" ");
}

function formatValue(value: FieldValue): string {
  if (Array.isArray(value)) return quoteIfNeeded(truncate(value.map(String).join(",")));
  if (value instanceof Error) return quoteIfNeeded(describeError(value));
  return quoteIfNeeded(truncate(String(value)));
}

/** Quotes a value only if it would be ambiguous without. */
function quoteIfNeeded(text: string): string {
  return /^[^\s"=\p{C}]+$/u.test(text) ? text : escapeControls(JSON.stringify(text));
}

function renderJson(event: LogEvent, fields: Entry[], options: RenderOptions): string {
  const line: Record<string, unknown> = {
    time: timestamp(event.time),
    level: event.level,
    message: truncate(event.message),
  };
  for (const [key, value] of fields) {
    line[RESERVED_KEYS.has(key) ? `${key}_` : key] = jsonValue(value, options);
  }
  return JSON.stringify(line);
}

function jsonValue(value: FieldValue, { withStack }: RenderOptions): unknown {
  if (typeof value === "bigint") return value.toString();
  if (typeof value === "string") return truncate(value);
  if (typeof value === "number" && !Number.isFinite(value)) return String(value);
  if (Array.isArray(value)) return value.map((item) => jsonValue(item, { withStack }));
  if (!(value instanceof Error)) return value;
  return withStack ? { message: describeError(value), stack: value.stack } : describeError(value);
}

/** The error and its causes, outermost first. */
function describeError(error: Error): string {
  const chain: string[] = [];
  const seen = new Set<unknown>();
  let current: unknown = error;
  while (current !== undefined && !seen.has(current)) {
    seen.add(current);
    chain.push(current instanceof Error ? `${current.name}: ${current.message}` : String(current));
    current = current instanceof Error ? current.cause : undefined;
  }
  return truncate(chain.join("; caused by "));
}

function timestamp(time: number): string {
  const date = new Date(time);
  return Number.isNaN(date.getTime()) ? String(time) : date.toISOString();
}

function truncate(text: string): string {
  if (text.length <= MAX_CHARS) return text;
  return `${text.slice(0, MAX_CHARS)}… (${text.length} characters)`;
}

/** Escapes line breaks, terminal sequences and invisible characters as `\u{…}`. */
function escapeControls(text: string): string {
  return text.replace(
    /[\p{Cc}\p{Cf}\p{Cs}\u2028\u2029]/gu,
    (char) => `\\u{${char.codePointAt(0)?.toString(16)}}`,
  );
}
