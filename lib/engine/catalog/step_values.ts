/** The variables and the period in the options of one built-in step. */
import { ConveyorError, type FieldError } from "../../base/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import {
  checkVariableName,
  type Config,
  fillPlaceholders,
  type Finding,
  findSecrets,
  formatPeriodOption,
  fromStageConfig,
  listPlaceholders,
  type Period,
  type Placeholder,
  readVariable,
  renderPeriod,
  type StepKind,
} from "../../steps/mod.ts";
import { findStep } from "./steps.ts";

export type StepUse = Pick<Stage, "stageType" | "builtin" | "config">;

export type StepValues = {
  readonly readVariable: (name: string) => string;
  readonly period: Period | undefined;
};

/** An option that a job must fill in. */
export type OpenOption = { readonly option: string; readonly needs: Placeholder["kind"] };

/** A config with values, and an error for each option that has got none. Paths are names of options. */
export type Bound = { readonly config: Config; readonly errors: readonly FieldError[] };

export const SAMPLE_PERIOD: Period = {
  start: Date.UTC(2026, 0, 1),
  end: Date.UTC(2026, 0, 2),
  timeZone: "UTC",
};

const SAMPLES: StepValues = {
  readVariable(name) {
    checkVariableName(name);
    return "x";
  },
  period: SAMPLE_PERIOD,
};

/** Replaces the value of an option whose text is not known yet. Every check accepts a reference. */
const UNKNOWN_VALUE = JSON.stringify({ env: "X" });
export const NO_PERIOD = "uses a period, which only a `kind: Job` with a schedule has";

export function listOpenOptions({ stageType, builtin, config }: StepUse): OpenOption[] {
  const kind = findStep(stageType, builtin);
  if (kind === undefined) return [];
  const open = [...config].flatMap(([option, value]) =>
    listPlaceholders(value).map(({ kind }): OpenOption => ({ option, needs: kind }))
  );
  const option = findUnboundSql(kind, config);
  return option === undefined ? open : [...open, { option, needs: "period" }];
}

export function valuesFrom(
  env: (name: string) => string | undefined,
  period: Period | undefined,
): StepValues {
  return { readVariable: (name) => readVariable(name, env), period };
}

export function bindStep(kind: StepKind, given: Config, values: StepValues): Bound {
  const config = new Map(given);
  const errors: FieldError[] = [];
  for (const [option, value] of given) {
    try {
      config.set(option, bindOption(option, value, values));
    } catch (error) {
      if (!(error instanceof ConveyorError)) throw error;
      errors.push({ path: option, message: error.message });
    }
  }
  const sqlOption = findUnboundSql(kind, given);
  if (sqlOption === undefined) return { config, errors };
  if (values.period === undefined) errors.push({ path: sqlOption, message: NO_PERIOD });
  else config.set("period", formatPeriodOption(values.period));
  return { config, errors };
}

/** Runs `check` on options whose values are not known yet. */
export function checkWithoutValues(
  kind: StepKind,
  given: Config,
  check: (config: Config) => readonly Finding[],
): readonly Finding[] {
  const open = [...given].filter(([, value]) => listPlaceholders(value).length > 0);
  if (open.length === 0) return check(given);
  const { config: sampled, errors } = bindStep(kind, given, SAMPLES);
  const refusals = errors.length > 0 ? errors : findSecrets(kind, fromStageConfig(sampled));
  if (refusals.length > 0) return refusals.map((it) => ({ ...it, severity: "error" }));
  const findings = check(sampled);
  if (findings.every(({ severity }) => severity !== "error")) return findings;
  // The sample of a variable can be at fault, as at the start of a URL.
  const config = new Map(sampled);
  for (const [option, value] of open) {
    const hasVariable = listPlaceholders(value).some(({ kind }) => kind === "variable");
    if (hasVariable) config.set(option, UNKNOWN_VALUE);
  }
  return check(config);
}

function findUnboundSql(kind: StepKind, config: Config): string | undefined {
  return config.has("period") ? undefined : kind.findPeriodSql?.(config);
}

function bindOption(option: string, value: string, { readVariable, period }: StepValues): string {
  const bound = fillPlaceholders(value, (placeholder) => {
    if (placeholder.kind === "variable") return readVariable(placeholder.name);
    if (period === undefined) throw new ConveyorError("invalid_argument", NO_PERIOD);
    const text = renderPeriod(placeholder.expression, period);
    // The slashes of a format such as `%Y/%m` are meant as those of a path.
    return option === "url" ? encodeURIComponent(text).replaceAll("%2F", "/") : text;
  });
  if (bound === value || isReference(value) || !isReference(bound)) return bound;
  throw new ConveyorError(
    "invalid_argument",
    "would become a reference, but a variable is never evaluated; write that in the manifest",
  );
}

function isReference(value: string): boolean {
  return typeof fromStageConfig(new Map([["value", value]])).value !== "string";
}
