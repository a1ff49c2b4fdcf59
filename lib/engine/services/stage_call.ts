import { type Clock, messageOf, NO_BYTES } from "../../base/mod.ts";
import type { CallFailure, CallKind, CallOutcome, Deferral } from "../dispatch/core/mod.ts";
import type { RecordList, StepRecord } from "../../model/record/mod.ts";
import { findFailureKind, type StepResult, StepUnavailableError } from "../../steps/mod.ts";
import type { InFlightRecords } from "./in_flight_records.ts";
import { ServiceCallError } from "./service_call_error.ts";
import type { StageService, StageServices } from "./stage_service.ts";
import { Code } from "./status_code.ts";

export type StageCallOptions = {
  readonly clock: Clock;
  readonly inFlight: InFlightRecords;
  /** Aborted when the node must not deliver records any more. */
  readonly signal: AbortSignal;
};

type Outcome = CallOutcome<StepRecord>;

/** Starts a call to the services of a stage, unless they accept none now. The promise never fails. */
export function callStage(
  services: StageServices,
  kind: CallKind,
  records: RecordList,
  options: StageCallOptions,
): Promise<Outcome> | Deferral {
  const now = options.clock.monotonic();
  const call = (service: StageService, some: RecordList) =>
    callService(service, services.name, kind, some, options);
  if (!services.isKeyed || records.length === 0) {
    const choice = services.choose(now, NO_BYTES);
    return "until" in choice ? choice : call(choice, records);
  }
  // With consistent hashing, records of one call can belong to several services.
  const groups = new Map<StageService, number[]>();
  for (let index = 0; index < records.length; index++) {
    const choice = services.choose(now, records.at(index).key);
    if ("until" in choice) return choice;
    const group = groups.get(choice);
    if (group === undefined) groups.set(choice, [index]);
    else group.push(index);
  }
  const verdicts = new Array<StepResult | undefined>(records.length);
  return Promise.all(Array.from(groups, async ([service, indexes]) => {
    const outcome = await call(service, records.pick(indexes));
    indexes.forEach((index, i) => verdicts[index] = outcome.verdicts[i]);
    return outcome;
  })).then((outcomes) => {
    // Records that broke a service cannot wait for another one.
    const worst = outcomes.find(({ failure }) => failure && failure.kind !== "unreachable") ??
      outcomes.find(({ failure }) => failure) ?? outcomes.find(({ warning }) => warning);
    return { ...worst, verdicts };
  });
}

async function callService(
  service: StageService,
  name: string,
  kind: CallKind,
  records: RecordList,
  { inFlight, signal }: StageCallOptions,
): Promise<Outcome> {
  inFlight.add(service.serviceId, records.length);
  try {
    if (kind === "probe") return await service.probe(signal).then(() => ({ verdicts: [] }));
    const { results: verdicts, unmatchedCount } = await service.call(records, signal);
    if (unmatchedCount === 0) return { verdicts };
    const warning = `the response has results for ${unmatchedCount} records that were not sent`;
    return { verdicts, warning };
  } catch (error) {
    const results = error instanceof StepUnavailableError ? error.results : [];
    const verdicts = results.map((it) => isOfTarget(it) ? undefined : it);
    const unanswered = error instanceof StepUnavailableError ? error.unanswered : undefined;
    return { verdicts, unanswered, failure: failureOf(error, name, signal) };
  } finally {
    inFlight.add(service.serviceId, -records.length);
  }
}

export function failureOf(error: unknown, name: string, { aborted }: AbortSignal): CallFailure {
  if (!(error instanceof ServiceCallError)) {
    const isUnavailable = error instanceof StepUnavailableError;
    return {
      kind: isUnavailable || aborted ? "unreachable" : "broken",
      error: messageOf(error),
      reason: messageOf(error),
      failureKind: findFailureKind(error),
      isTooLarge: false,
      isTimeout: false,
      isOfTargets: isUnavailable && error.results.some(isOfTarget),
    };
  }
  return {
    kind: error.isUnavailable || aborted ? "unreachable" : error.isRetryable ? "broken" : "refused",
    error: error.description,
    reason: error.describe(name),
    failureKind: error.failureKind,
    isTooLarge: error.code === Code.RESOURCE_EXHAUSTED,
    isTimeout: error.code === Code.DEADLINE_EXCEEDED,
  };
}

function isOfTarget(result: StepResult | undefined): boolean {
  return result?.kind === "failed" && result.isOfTarget === true;
}
