/** Custom options of a `.proto` file. Their values are in Protobuf's text format, of which protobufjs parses only a part. */

/** What Kafka Connect says of a decimal field. */
export type DecimalParams = { readonly scale: number; readonly precision: number | undefined };

const TOKEN = /\/\/.*|\/\*[^]*?\*\/|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|[\w.]+|\s+|[^]/g;
const BLANK = /^(\s|\/[/*])/;
/** The last tokens before the value of a custom option. */
const OPTION = /\([\w.]+\)[\w.]*=$/;
const DEPTHS: ReadonlyMap<string, number> = new Map([["{", 1], ["[", 1], ["}", -1], ["]", -1]]);

/** Replaces each message or list that is the value of a custom option with a string of its tokens. */
export function flattenOptions(source: string): string {
  const output: string[] = [];
  let recent: string[] = [];
  let value: string[] = [];
  let depth = 0;
  for (const [token] of source.matchAll(TOKEN)) {
    // Blanks stay, so that errors name the right line.
    if (BLANK.test(token)) output.push(token);
    else if (depth > 0 || (DEPTHS.get(token) === 1 && OPTION.test(recent.join("")))) {
      value.push(token.replace(/^["']|["']$/g, "").replaceAll(/[^\w{}-]/g, ""));
      depth += DEPTHS.get(token) ?? 0;
      if (depth > 0) continue;
      output.push(`"${value.filter((it) => it !== "").join(" ")}"`);
      value = [];
      recent = [];
    } else {
      output.push(token);
      recent = [...recent.slice(-4), token];
    }
  }
  return output.join("");
}

/** `options`: those of a field, parsed from flattened text. */
export function decimalParamsOf(options: object | null | undefined): DecimalParams | undefined {
  const text = Object.values(options ?? {}).map((option) => JSON.stringify(option))
    .filter((option) => option.includes("confluent.field_meta)")).join();
  const find = (name: string): number | undefined => {
    const [, after, before] =
      new RegExp(`\\{ (?:key ${name} value (\\d{1,3})|value (\\d{1,3}) key ${name}) \\}`).exec(
        text,
      ) ?? [];
    return (after ?? before) === undefined ? undefined : Number(after ?? before);
  };
  const scale = find("scale");
  if (scale === undefined) return undefined;
  const precision = find("precision") ?? 0;
  return { scale, precision: precision >= Math.max(scale, 1) ? precision : undefined };
}
