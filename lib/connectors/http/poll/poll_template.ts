/** `${…}` in the URL and body of `poll`. It has `since` and `now()`, and no record. */
import { type Millis, NO_BYTES, PIPELINE_LIMITS } from "../../../base/mod.ts";
import {
  compileJson,
  EvaluationContext,
  EvaluationError,
  parseForExpression,
  type Warn,
} from "../../../model/expressions/mod.ts";
import { parseTemplateWith, Template } from "../../../steps/options/template.ts";
import type { ValueRule } from "../../../steps/options/value_rule.ts";

export type Variables = {
  readonly since: string | undefined;
  readonly nowMs: Millis;
  readonly warn?: Warn;
};

const ANY_VALUE: ValueRule = { refuse: () => undefined };
const BINDING = /cel\.bind\(since, record\.json\.since, (.*)\)(?=: )/s;
/** For a trial of an expression. */
const SOME_TIME_MS: Millis = 1_800_000_000_000;

/** A text that cannot be evaluated is fixed, with an `error`. `start` is that of the option `since`. */
export function parsePollTemplate(source: string, start: string | undefined): Template {
  const template = parseTemplateWith(source, (expression, budget) => {
    const code = expression.replaceAll(/"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'/g, "");
    if (/\brecord\b/.test(code)) {
      return { ok: false, error: "has no record in poll; use since or now()" };
    }
    if (start === undefined && /\bsince\b/.test(code)) {
      return { ok: false, error: "needs the option since" };
    }
    return compile(expression, budget);
  });
  try {
    renderText(template, { since: start, nowMs: SOME_TIME_MS });
    return template;
  } catch (error) {
    if (!(error instanceof EvaluationError)) throw error;
    return new Template(source, [source], [], error.message.replace(BINDING, "$1"));
  }
}

function compile(
  expression: string,
  budget = { instructions: PIPELINE_LIMITS.patternInstructions as number },
): ReturnType<typeof compileJson> {
  if (!/\bsince\b/.test(expression)) return compileJson(expression, budget, "key");
  return compileJson(`cel.bind(since, record.json.since, ${expression})`, budget, "key");
}

/** Throws EvaluationError. */
export function renderText(template: Template, variables: Variables, rule = ANY_VALUE): string {
  return template.render(contextOf(variables), rule);
}

/** A text that is one expression has the type of its result. Throws EvaluationError. */
export function renderJson(template: Template, variables: Variables): string {
  const [expression] = template.expressions;
  const isWhole = template.texts.length === 2 && template.sample("") === "";
  const compiled = isWhole && expression !== undefined ? compile(expression) : undefined;
  if (compiled?.ok) return compiled.value(contextOf(variables));
  return JSON.stringify(renderText(template, variables));
}

function contextOf({ since = "", nowMs, warn }: Variables): EvaluationContext {
  const json = /^(0|[1-9]\d*)(\.\d+)?$/.test(since) ? since : JSON.stringify(since);
  return new EvaluationContext(
    {
      ...{ sourceId: "", partition: 0, sequenceNumber: 0n, recordType: "", eventTime: undefined },
      ...{ key: NO_BYTES, payload: NO_BYTES, payloadSize: 0, metadata: new Map() },
      json: parseForExpression(`{"since":${json}}`),
    },
    nowMs,
    warn,
  );
}
