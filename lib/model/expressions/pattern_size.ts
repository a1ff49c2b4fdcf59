/** Size of an open group (or of the pattern), and of its last part, to which a repeat applies. */
type Group = { total: number; last: number; readonly captures: boolean };

const REPEAT = /\{(\d{1,9})(,(\d{0,9}))?\}/y;
/** After "(?": flags only, or the flags or name of a group. */
const FLAGS = /[a-zA-Z-]*\)/y;
const GROUP_HEAD = /[a-zA-Z-]*:|P?<[^>]*>/y;
const CLASS = /\[\^?\]?(?:\[:[^\]]*:\]|\\.|[^\]\\])*\]/sy;
const ESCAPE = /\\(?:[pPx]\{[^}]*\}|.)/sy;
const QUOTED = /\\Q(.*?)(?:\\E|$)/sy;

/**
 * Estimates the number of instructions of a compiled pattern without compiling it: one for each
 * character, class, assertion and `|`, one more for an optional or repeated part, two for a capture.
 * RE2 expands repeats, so `x{1000}` is 1,000 instructions. For an invalid pattern the result has no
 * meaning.
 */
export function estimateInstructions(pattern: string): number {
  const groups: Group[] = [{ total: 0, last: 0, captures: false }];
  for (let at = 0; at < pattern.length;) {
    const group = groups.at(-1)!;
    const [end, token] = readToken(pattern, at);
    at = end;
    switch (token.type) {
      case "atom":
        add(group, token.size);
        break;
      case "skip":
        break;
      case "open":
        groups.push({ total: 0, last: 0, captures: token.captures });
        break;
      case "close":
        if (groups.length > 1) {
          groups.pop();
          add(groups.at(-1)!, group.total + (group.captures ? 2 : 0));
        }
        break;
      case "repeat": {
        const { min, max } = token;
        const size = max === undefined
          ? Math.max(min, 1) * group.last + 1
          : max * group.last + (max - min);
        group.total += size - group.last;
        group.last = size;
        break;
      }
      default: {
        const rest: never = token;
        return rest;
      }
    }
  }
  return groups.reduce((sum, { total }) => sum + total, 0);
}

type Token =
  | { readonly type: "atom"; readonly size: number }
  | { readonly type: "skip" | "close" }
  | { readonly type: "open"; readonly captures: boolean }
  /** Without an upper bound if `max` is undefined. */
  | { readonly type: "repeat"; readonly min: number; readonly max: number | undefined };

/** Reads the token at `at`. `end` is the start of the next one. */
function readToken(pattern: string, at: number): [end: number, token: Token] {
  switch (pattern[at]) {
    case "\\": {
      const quoted = match(QUOTED, pattern, at);
      if (quoted !== undefined) return [QUOTED.lastIndex, atom(quoted[1]?.length ?? 0)];
      return match(ESCAPE, pattern, at) ? [ESCAPE.lastIndex, atom(1)] : [at + 1, atom(1)];
    }
    case "[":
      return match(CLASS, pattern, at) ? [CLASS.lastIndex, atom(1)] : [at + 1, atom(1)];
    case "(": {
      if (pattern[at + 1] !== "?") return [at + 1, { type: "open", captures: true }];
      if (match(FLAGS, pattern, at + 2)) return [FLAGS.lastIndex, { type: "skip" }];
      const head = match(GROUP_HEAD, pattern, at + 2)?.[0] ?? "";
      return [at + 2 + head.length, { type: "open", captures: !head.endsWith(":") }];
    }
    case ")":
      return [at + 1, { type: "close" }];
    case "?":
      return [at + 1, { type: "repeat", min: 0, max: 1 }];
    case "*":
    case "+":
      return [at + 1, { type: "repeat", min: 1, max: undefined }];
    case "{": {
      const [, min, comma, max] = match(REPEAT, pattern, at) ?? [];
      if (min === undefined) return [at + 1, atom(1)];
      const upper = comma === undefined ? min : max || undefined;
      const range = { min: Number(min), max: upper === undefined ? undefined : Number(upper) };
      return [REPEAT.lastIndex, { type: "repeat", ...range }];
    }
    default:
      return [at + 1, atom(1)];
  }
}

function atom(size: number): Token {
  return { type: "atom", size };
}

function add(group: Group, size: number): void {
  group.total += size;
  group.last = size;
}

function match(expression: RegExp, pattern: string, at: number): RegExpExecArray | undefined {
  expression.lastIndex = at;
  return expression.exec(pattern) ?? undefined;
}
