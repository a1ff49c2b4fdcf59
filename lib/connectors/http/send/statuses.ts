/** What the status of a response says about the records of its request. */
import type { Clock, Millis } from "../../../base/mod.ts";
import { OpenTargets } from "../../../steps/options/open_targets.ts";
import { StepUnavailableError } from "../../../steps/step.ts";
import { TargetError, WriteError } from "../../../steps/write_records.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";

/** The request is refused, whatever it contains. */
const REFUSED: readonly number[] = [401, 402, 403, 404, 405, 407, 408, 421, 425, 426, 429, 451];
/** The content of the request is refused. */
const INVALID: readonly number[] = [400, 409, 413, 422];

export function isSuccess(status: number): boolean {
  return status >= 200 && status < 300;
}

export function isOutage(status: number): boolean {
  return status < 400 || status > 500 || REFUSED.includes(status);
}

export class StatusErrors {
  /** Since when each URL has had errors that usually pass, on the monotonic clock. */
  readonly #failing: OpenTargets<Millis>;

  /** `isRouted`: the URL depends on the record. */
  constructor(private readonly clock: Clock, private readonly isRouted: boolean) {
    this.#failing = new OpenTargets(() => clock.monotonic());
  }

  onSuccess(url: string): void {
    this.#failing.delete(url);
  }

  /** For a status other than 2xx. */
  toError(url: string, status: number, message: string): Error {
    if (status === 500) return new WriteError(message, "transient");
    // The value of one record may name something that does not exist.
    const isOwnUrl = status === 404 && this.isRouted;
    if (!isOutage(status) || isOwnUrl) {
      return new WriteError(message, INVALID.includes(status) ? "record" : "unknown");
    }
    return new (this.#mayBeOfUrl(url, status) ? TargetError : StepUnavailableError)({
      text: message,
      failureKind: `http_${status}`,
    });
  }

  /** An overloaded service fails at random, and a rate limit lets some requests pass. */
  #mayBeOfUrl(url: string, status: number): boolean {
    if (status === 429) return false;
    if (status < 500 && status !== 408 && status !== 425) return true;
    if (!this.isRouted) return false;
    const since = this.#failing.get(url);
    return this.clock.monotonic() - since >= HTTP_STEP_LIMITS.failingUrlMs;
  }
}
