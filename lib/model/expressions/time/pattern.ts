/** Patterns such as `%d/%m/%Y`. */
import { ALIASES, type Directive, DIRECTIVES, FRACTION, type TimeParts } from "./directives.ts";
import { epochParts } from "./epoch.ts";

/** With flags for padding, which make no difference here. */
const DIRECTIVE = /%[-_0:]?(.?)/gs;
const TOKEN = /%[-_0:]?(.?)|\s+|./gs;

/** Letters of Java and Moment.js, the longer ones first. */
const OTHER_NOTATION: ReadonlyMap<string, string> = new Map(
  ("yyyy=Y YYYY=Y yy=y YY=y MMMM=B MMM=b MM=m M=m dd=d DD=d d=d D=d HH=H H=H hh=I h=I mm=M ss=S " +
    "SSSSSS=f SSS=L EEEE=A EEE=a a=p XXX=z X=z Z=z").split(" ")
    .map((pair) => [pair.slice(0, -2), `%${pair.slice(-1)}`]),
);

type Token = { readonly text: string; readonly directive: Directive | undefined };

function tokensOf(pattern: string): Token[] {
  const expanded = pattern.replaceAll(DIRECTIVE, (all, letter) => ALIASES.get(letter) ?? all);
  return [...expanded.matchAll(TOKEN)].map(({ 0: text, 1: letter = "", index }) => {
    const directive = DIRECTIVES.get(letter);
    const isFraction = directive?.part === "fraction" && /[.,]/.test(expanded[index - 1] ?? "");
    return { text, directive: isFraction ? FRACTION : directive };
  });
}

/** A time since 1970 and the fraction behind it are one number, with one sign: `%s%L` counts milliseconds. */
function joinEpochs(tokens: Token[]): Token[] {
  for (const [i, { text, directive }] of tokens.entries()) {
    if (directive?.unitDigits === undefined) continue;
    const next = tokens[i + 1];
    if (next?.directive?.part === "fraction") {
      const unitDigits = directive.unitDigits + (next.directive.width ?? 0);
      tokens.splice(i, 2, { text, directive: { ...directive, unitDigits } });
    } else if (next !== undefined && tokens[i + 2]?.directive === FRACTION) {
      const source = directive.source + RegExp.escape(next.text) + FRACTION.source;
      tokens.splice(i, 3, { text, directive: { ...directive, source } });
    }
  }
  return tokens;
}

/** Far above any time, and below what a regular expression can have. */
const MAX_CHARS = 4_096;

/** Returns a function that reads a text, or returns undefined if it does not match. */
export function compilePattern(pattern: string): (text: string) => TimeParts | undefined {
  const tokens = joinEpochs(tokensOf(pattern));
  const sources = tokens.map(({ text, directive }, i) => {
    if (directive === undefined) {
      return text.trim() === "" ? "\\s+" : RegExp.escape(text === "%%" ? "%" : text);
    }
    const { source, width } = directive;
    if (width === undefined) return `(${source})`;
    // 202611 could be two days.
    const touches = [tokens[i - 1], tokens[i + 1]].some((it) => it?.directive?.width !== undefined);
    return touches ? ` ?((?=${source})\\d{${width}})` : ` ?(${source})`;
  });
  const regex = new RegExp(`^${sources.join("").replaceAll("\\s+ ?", "\\s+")}$`, "i");
  const directives = tokens.flatMap(({ directive }) => directive ?? []);
  return (text) => {
    const match = regex.exec(text);
    if (match === null) return undefined;
    const parts: Record<string, number | string> = {};
    for (const [i, { part, read, unitDigits }] of directives.entries()) {
      if (unitDigits !== undefined) {
        const { epochMs = NaN, fraction } = epochParts(match[i + 1] ?? "", unitDigits);
        Object.assign(parts, { epochMs }, fraction && { fraction });
        continue;
      }
      // In `-0600 CST`, the number is exact.
      if (part === "offset" && /\d/.test(String(parts.offset))) continue;
      if (Number.isNaN(parts[part] = read(match[i + 1] ?? ""))) return undefined;
    }
    return parts;
  };
}

/** Why the pattern cannot give the times that are meant; undefined if it can. `subject` precedes "has". */
export function patternError(pattern: string, subject = ""): string | undefined {
  if (pattern.length > MAX_CHARS) {
    return `${subject}has ${pattern.length} characters; the limit is ${MAX_CHARS}`;
  }
  if (!pattern.includes("%")) return notationError(pattern, ", or none for ISO 8601");
  const tokens = tokensOf(pattern);
  const unknown = tokens.find((it) => !it.directive && it.text[0] === "%" && it.text !== "%%");
  if (unknown !== undefined) {
    const known = [...DIRECTIVES.keys(), ...ALIASES.keys()].map((it) => `%${it}`).join(" ");
    return `the directive ${unknown.text} is unknown; use ${known}`;
  }
  const count = (...parts: (keyof TimeParts)[]) =>
    tokens.filter(({ directive }) => directive && parts.includes(directive.part)).length;
  const uses = (letter: string) => tokens.some((it) => it.directive === DIRECTIVES.get(letter));
  const hint = "%m is the month and %M the minute";
  if (count("minute") > 0 && count("hour") === 0) {
    return `${subject}has a minute but no hour; ${hint}`;
  }
  if (count("minute") > 1) return `${subject}has the minute twice; ${hint}`;
  if (count("hour") > 0 && count("month") > 1 && count("minute") === 0) {
    return `${subject}has the month twice; ${hint}`;
  }
  if (count("epochMs") > 0) {
    return count("year", "hour") > 0
      ? "%s and %Q are times since 1970; %S is the second"
      : undefined;
  }
  if (count("day") > 0 && count("month") === 0) return `${subject}has a day but no month; ${hint}`;
  if (count("year", "month") === 0) {
    return `${subject}has no date; join date and time with set first`;
  }
  if (uses("I") && !uses("p")) {
    return `${subject}has a 12-hour clock without %p; %H is the hour from 0 to 23`;
  }
  return undefined;
}

/** For a pattern without directives. */
export function notationError(pattern: string, alternative = ""): string {
  const letters = new RegExp([...OTHER_NOTATION.keys()].join("|"), "g");
  const translated = pattern.replaceAll(letters, (it) => OTHER_NOTATION.get(it) ?? it)
    .replaceAll("'", "");
  const example = translated.includes("%") && patternError(translated) === undefined
    ? JSON.stringify(translated)
    : `a pattern such as "%d/%m/%Y"${alternative}`;
  return `${JSON.stringify(pattern)} has no directive of strftime; write ${example}`;
}
