/** What the option `multiline` means, for files, containers and connections. */
import { type Millis, MULTILINE_LIMITS, PIPELINE_LIMITS } from "../../base/mod.ts";
import { type Compiled, compileRegex } from "../../model/expressions/mod.ts";
import type { Joining, JoinRule, JoinState } from "./line_joiner.ts";
import { joinTrace } from "./traces.ts";

export type Multiline = {
  /** The pattern of a record's first line. Undefined for `traces`. */
  readonly start?: string | undefined;
  readonly timeoutMs: Millis;
  readonly maxBytes: number;
};

/** A source opens many readers with the same options. */
const RULES = new WeakMap<Multiline, JoinRule>();

/** `warn` gets a text that follows the name of the input and a colon. */
export function toJoining(multiline: Multiline, warn: (text: string) => void): Joining {
  const { start, maxBytes } = multiline;
  const rule = RULES.get(multiline) ?? (start === undefined ? joinTrace : joinUntil(start));
  RULES.set(multiline, rule);
  const remedy = `${
    start === undefined ? "" : "check multiline.start, or "
  }raise multiline.maxBytes`;
  const text = `joined lines exceed ${maxBytes} bytes or ${MULTILINE_LIMITS.lines} lines, and ` +
    `arrive as several records; ${remedy}`;
  return { rule, maxBytes, onSplit: () => warn(text) };
}

/** Returns when a record ends without a further line, from the times of its first and last line. */
export function findDueTime(timeoutMs: Millis, firstAt: Millis, lastAt: Millis): Millis {
  return Math.min(lastAt + timeoutMs, firstAt + MULTILINE_LIMITS.timeouts * timeoutMs);
}

export function compileStart(pattern: string): Compiled<(text: string) => boolean> {
  const budget = { instructions: PIPELINE_LIMITS.pipelineInstructions };
  const compiled = compileRegex(pattern, budget);
  if (!compiled.ok) return compiled;
  // re2js has an engine for simple patterns that start with ^. An empty group selects its DFA, which is several times as fast.
  const forDfa = compileRegex(`()${pattern}`, budget);
  const regex = (forDfa.ok ? forDfa : compiled).value;
  const maxLength = Math.floor(PIPELINE_LIMITS.searchSteps / regex.instructions);
  return { ok: true, value: (text) => regex.matches(text.slice(0, maxLength)) };
}

function joinUntil(start: string): JoinRule {
  const compiled = compileStart(start);
  if (!compiled.ok) throw new Error(`multiline.start ${compiled.error}`);
  const isStart = compiled.value;
  const state: JoinState = {
    isTentative: false,
    next: (text) => isStart(text) ? undefined : state,
  };
  return (_, second) => state.next(second);
}
