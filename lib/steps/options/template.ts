/**
 * Options that name a target per record, such as `out/${record.json.country}.jsonl`.
 *
 * - Schema: `text.transform(parseTemplate)`, or `template()`. It accepts every string: one with an invalid
 *   `${…}` is fixed text, as in the releases without templates, so that a stored pipeline goes on running.
 * - `check` of the step: `checkTemplate("table", written.table)` refuses such a string in a new pipeline.
 * - Per call: `findTargets(records, template, rule, context)`, or `template.render(context, rule)` for one
 *   record. `template.fixed` is the text if it has no expression.
 * - `rule` says what one value may be in this kind of target. It never sees the text around the values.
 * - `${"$"}{` is a literal `${`.
 * - `OpenTargets` (open_targets.ts) bounds what a sink keeps per target.
 */
import * as z from "zod";
import { PIPELINE_LIMITS } from "../../base/mod.ts";
import {
  compileJson,
  EvaluationContext,
  EvaluationError,
  type Evaluator,
} from "../../model/expressions/mod.ts";
import type { Work } from "../in_slices.ts";
import type { RecordList } from "../../model/record/mod.ts";
import { type Finding, rejected, type StepContext, type StepResult, warnOnce } from "../step.ts";
import { checkExpression } from "./check_expression.ts";
import type { ValueRule } from "./value_rule.ts";

/** For a path or a key. */
export const FILE_NAME: ValueRule = {
  refuse(value, literals) {
    const names = value.split("/");
    // The author of the pipeline makes folders, and the record does not.
    if (value.includes("\\") || (names.length > 1 && names.length > literals.split("/").length)) {
      return "is not one name: it has a slash; replace that in the expression";
    }
    if (names.includes("")) return "has a slash without a name on each side";
    if (names.some((name) => name.startsWith("."))) return "starts with a dot";
    return /\p{Cc}/u.test(value) ? "has a control character" : undefined;
  },
};

type Slot = {
  readonly expression: string;
  readonly literals: string;
  readonly evaluate: Evaluator<string>;
};

const SHOWN_CHARS = 80;
/** The strings of CEL, and braces outside them. */
const TOKEN = /"""[^]*?"""|'''[^]*?'''|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|[{}]/g;
const DOLLAR = /^\s*("\$"|'\$')\s*$/;

export class Template {
  /** `texts` stand before, between and after the slots. `error`: why `source` is taken as fixed text. */
  constructor(
    readonly source: string,
    readonly texts: readonly string[],
    private readonly slots: readonly Slot[] = [],
    readonly error: string | undefined = undefined,
    private readonly otherNames: ReadonlyMap<string, string> | undefined = undefined,
  ) {}

  /** The text, if it is the same for all records. */
  get fixed(): string | undefined {
    const [text = ""] = this.texts;
    return this.slots.length === 0 ? this.otherNames?.get(text) ?? text : undefined;
  }

  get expressions(): string[] {
    return this.slots.map(({ expression }) => expression);
  }

  /** The text with `value` for every expression, to check the rest of it. */
  sample(value: string): string {
    return this.texts.join(value);
  }

  /** Throws EvaluationError. */
  render(context: EvaluationContext, rule: ValueRule): string {
    let text = this.texts[0] ?? "";
    for (const [i, slot] of this.slots.entries()) {
      text += valueOf(slot, context, rule) + this.texts[i + 1];
    }
    return this.otherNames?.get(text) ?? text;
  }

  /** Whether an expression returns null or an empty string. Throws EvaluationError. */
  hasEmptyValue(context: EvaluationContext): boolean {
    return this.slots.some(({ evaluate }) => /^(null|"")$/.test(evaluate(context)));
  }

  /** Returns a template with other texts around the same expressions. */
  mapTexts(change: (text: string) => string): Template {
    return new Template(
      this.source,
      this.texts.map(change),
      this.slots,
      this.error,
      this.otherNames,
    );
  }

  /** Returns a template that gives the values of `names` in place of its keys. */
  withOtherNames(names: ReadonlyMap<string, string>): Template {
    return new Template(this.source, this.texts, this.slots, this.error, names);
  }
}

function valueOf(
  { expression, literals, evaluate }: Slot,
  context: EvaluationContext,
  rule: ValueRule,
) {
  const json = evaluate(context);
  const value: string = json.startsWith('"') ? JSON.parse(json) : json;
  const reason = /^(null$|""$|[[{])/.test(json)
    ? "is not a name; return a string or a number"
    : value.isWellFormed()
    ? rule.refuse(value, literals)
    : "is not valid Unicode";
  if (reason === undefined) return rule.encode?.(value) ?? value;
  const shown = json.length > SHOWN_CHARS ? `${json.slice(0, SHOWN_CHARS)}…` : json;
  throw new EvaluationError(`\${${expression}} is ${shown}, which ${reason}`);
}

export function parseTemplate(source: string): Template {
  return parseTemplateWith(source, (text, budget) => compileJson(text, budget, "key"));
}

export function parseTemplateWith(source: string, compile: typeof compileJson): Template {
  const invalid = (error: string) => new Template(source, [source], [], error);
  const budget = { instructions: PIPELINE_LIMITS.patternInstructions };
  const [texts, slots]: [string[], Slot[]] = [[], []];
  let [text, at] = ["", 0];
  for (let start; (start = source.indexOf("${", at)) >= 0;) {
    const end = closingBrace(source, start + 2);
    if (end === undefined) return invalid(`the \${ at character ${start + 1} has no closing }`);
    const expression = source.slice(start + 2, end);
    text += source.slice(at, start);
    at = end + 1;
    if (DOLLAR.test(expression)) {
      text += "$";
      continue;
    }
    const compiled = compile(expression, budget);
    if (!compiled.ok) return invalid(`\${${expression}} ${compiled.error}`);
    slots.push({
      expression,
      literals: expression.match(TOKEN)?.join("") ?? "",
      evaluate: compiled.value,
    });
    texts.push(text);
    text = "";
  }
  return new Template(source, [...texts, text + source.slice(at)], slots);
}

export function closingBrace(source: string, from: number): number | undefined {
  let depth = 1;
  for (const { 0: token, index } of source.slice(from).matchAll(TOKEN)) {
    if (token === "{") depth++;
    if (token === "}" && --depth === 0) return from + index;
  }
  return undefined;
}

export function template(): z.ZodType<Template, string> {
  return z.string().min(1).transform(parseTemplate).meta({ holds: "template" });
}

/** `written` is the value of `option`, or a reference. */
export function checkTemplate(option: string, written: unknown): Finding[] {
  if (typeof written !== "string") return [];
  const { error, expressions } = parseTemplate(written);
  if (error === undefined) return expressions.flatMap((one) => checkExpression(option, one));
  const message = `${error}; for a literal \${ write \${"$"}{`;
  return [{ severity: "error", path: option, message }];
}

/** By position in the call: the target of each record, or a result for one without. */
export type Targeted = {
  readonly targetAt: (position: number) => string;
  readonly results: (StepResult | undefined)[];
};

export function* findTargets(
  records: RecordList,
  template: Template,
  rule: ValueRule,
  { clock, status }: Pick<StepContext, "clock" | "status">,
): Work<Targeted> {
  const results = new Array<StepResult | undefined>(records.length).fill(undefined);
  const [{ fixed }, nowMs] = [template, clock.wall()];
  if (fixed !== undefined) return { targetAt: () => fixed, results };
  const warn = warnOnce(status, clock);
  const targets = new Array<string>(records.length).fill("");
  for (let i = 0; i < records.length; i++) {
    yield;
    try {
      targets[i] = template.render(new EvaluationContext(records.at(i), nowMs, warn), rule);
    } catch (error) {
      if (!(error instanceof EvaluationError)) throw error;
      results[i] = rejected(error.message);
    }
  }
  return { targetAt: (position) => targets[position] as string, results };
}
