/** Asks an API for the URLs of a batch, and decides whether a failure is that of a URL or of the service. */
import { forEachAtOnce } from "../../../base/concurrency.ts";
import {
  type EvaluationContext,
  EvaluationError,
  type JsonEvaluator,
} from "../../../model/expressions/mod.ts";
import type { Answer, Finder } from "../../../transforms/lookup_systems/system.ts";
import { shortValue } from "../../../steps/short_value.ts";
import type { Template } from "../../../steps/options/template.ts";
import { type StepContext, StepUnavailableError } from "../../../steps/step.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";
import { URL_SEGMENT } from "../url_template.ts";
import { type ApiOptions, type Doubt, JsonApi } from "./json_api.ts";
import { toKey, toQuestion } from "./question.ts";

export type Options = ApiOptions & {
  readonly url: Template;
  readonly body?: JsonEvaluator | undefined;
  readonly concurrency: number;
};

/** A service that fails at random rarely refuses the same URL three times in a row. */
const REPEATS = 2;

export class HttpFinder implements Finder {
  readonly #api: JsonApi;
  /** The request that was last answered. It outlives this instance, which is replaced after every failure. */
  readonly #witness: { key: string | undefined };

  constructor(private readonly options: Options, context: StepContext) {
    this.#api = new JsonApi(options, context);
    const { source } = options.url;
    // A new value of a referenced URL can name another host, to which the old one says nothing.
    this.#witness = context.keep(`witness of ${source}`, () => ({ key: undefined }));
  }

  keyOf(values: EvaluationContext): string | undefined {
    const { url, body } = this.options;
    try {
      return toKey({ url: url.render(values, URL_SEGMENT), body: body?.(values) ?? "" });
    } catch (error) {
      if (error instanceof EvaluationError && url.hasEmptyValue(values)) return undefined;
      throw error;
    }
  }

  describeMiss(key: string | undefined): string {
    if (key === undefined) {
      return "a value in url is null or empty, so it has no answer; set missing to null";
    }
    const { url, body } = toQuestion(key);
    return `${url}${
      body && ` with ${shortValue(body)}`
    } was not found; add it, or set missing to null`;
  }

  async find(
    keys: readonly string[],
    take: (key: string, answer: Answer) => void,
    signal: AbortSignal,
  ): Promise<void> {
    const { concurrency } = this.options;
    // These requests have failed before the service has answered any.
    const early: (readonly [string, Doubt])[] = [];
    await forEachAtOnce(keys, concurrency, async (key) => {
      const outcome = await this.#get(key, signal);
      if (outcome.kind !== "doubt") take(key, outcome);
      else if (this.#witness.key !== undefined) take(key, await this.#judge(key, outcome, signal));
      else if (early.push([key, outcome]) >= HTTP_STEP_LIMITS.failingUrls) throw outcome.error;
    });
    await forEachAtOnce(early, concurrency, async ([key, doubt]) => {
      take(key, await this.#judge(key, doubt, signal));
    });
  }

  /** Without a request that is known to work, only the next call can tell. */
  async probe(signal: AbortSignal): Promise<void> {
    const { key } = this.#witness;
    const outcome = key === undefined ? undefined : await this.#api.get(toQuestion(key), signal);
    // The same request has worked before, so the error is not permanent.
    if (outcome?.kind === "doubt") throw new StepUnavailableError(outcome.error.message);
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  async #get(key: string, signal: AbortSignal): Promise<Answer | Doubt> {
    const outcome = await this.#api.get(toQuestion(key), signal);
    // A gateway can answer 404 by itself, so a request that was found says more.
    if (outcome.kind === "found") this.#witness.key = key;
    else if (outcome.kind === "missing") this.#witness.key ??= key;
    return outcome;
  }

  /** A request is at fault if it keeps failing while the service answers another one in between. Otherwise this throws. */
  async #judge(key: string, doubt: Doubt, signal: AbortSignal): Promise<Answer> {
    if (this.#witness.key === undefined) throw doubt.error;
    for (let repeats = 1;; repeats++) {
      await this.probe(signal);
      const again = await this.#get(key, signal);
      if (again.kind !== "doubt") return again;
      if (repeats < REPEATS) continue;
      return { kind: "failed", error: again.error.message, isRetryable: again.isRetryable };
    }
  }
}
