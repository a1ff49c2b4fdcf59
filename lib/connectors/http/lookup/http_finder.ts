/** Asks an API for the URLs of a batch, and decides whether a failure is that of a URL or of the service. */
import { forEachAtOnce } from "../../../base/concurrency.ts";
import { type EvaluationContext, EvaluationError } from "../../../model/expressions/mod.ts";
import type { Answer, Finder } from "../../../transforms/lookup_systems/system.ts";
import type { Template } from "../../../steps/options/template.ts";
import { type StepContext, StepUnavailableError } from "../../../steps/step.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";
import type { ServiceOptions } from "../send/paced_http_client.ts";
import { URL_SEGMENT } from "../url_template.ts";
import { type Doubt, JsonApi } from "./json_api.ts";

export type Options = ServiceOptions & { readonly url: Template; readonly concurrency: number };

/** A service that fails at random rarely refuses the same URL three times in a row. */
const REPEATS = 2;

export class HttpFinder implements Finder {
  readonly #api: JsonApi;
  /** The URL that was last answered. It outlives this instance, which is replaced after every failure. */
  readonly #witness: { url: string | undefined };

  constructor(private readonly options: Options, context: StepContext) {
    this.#api = new JsonApi(options, context);
    const { source } = options.url;
    // A new value of a referenced URL can name another host, to which the old one says nothing.
    this.#witness = context.keep(`witness of ${source}`, () => ({ url: undefined }));
  }

  keyOf(values: EvaluationContext): string | undefined {
    const { url } = this.options;
    try {
      return url.render(values, URL_SEGMENT);
    } catch (error) {
      if (error instanceof EvaluationError && url.hasEmptyValue(values)) return undefined;
      throw error;
    }
  }

  describeMiss(url: string | undefined): string {
    return url === undefined
      ? "a value in url is null or empty, so it has no answer; set missing to null"
      : `${url} was not found; add it, or set missing to null`;
  }

  async find(
    urls: readonly string[],
    take: (url: string, answer: Answer) => void,
    signal: AbortSignal,
  ): Promise<void> {
    const { concurrency } = this.options;
    // These URLs have failed before the service has answered any.
    const early: (readonly [string, Doubt])[] = [];
    await forEachAtOnce(urls, concurrency, async (url) => {
      const outcome = await this.#get(url, signal);
      if (outcome.kind !== "doubt") take(url, outcome);
      else if (this.#witness.url !== undefined) take(url, await this.#judge(url, outcome, signal));
      else if (early.push([url, outcome]) >= HTTP_STEP_LIMITS.failingUrls) throw outcome.error;
    });
    await forEachAtOnce(early, concurrency, async ([url, doubt]) => {
      take(url, await this.#judge(url, doubt, signal));
    });
  }

  /** Without a URL that is known to work, only the next call can tell. */
  async probe(signal: AbortSignal): Promise<void> {
    const { url } = this.#witness;
    const outcome = url === undefined ? undefined : await this.#api.get(url, signal);
    // The same request has worked before, so the error is not permanent.
    if (outcome?.kind === "doubt") throw new StepUnavailableError(outcome.error.message);
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  async #get(url: string, signal: AbortSignal): Promise<Answer | Doubt> {
    const outcome = await this.#api.get(url, signal);
    // A gateway can answer 404 by itself, so a URL that was found says more.
    if (outcome.kind === "found") this.#witness.url = url;
    else if (outcome.kind === "missing") this.#witness.url ??= url;
    return outcome;
  }

  /** A URL is at fault if it keeps failing while the service answers another one in between. Otherwise this throws. */
  async #judge(url: string, doubt: Doubt, signal: AbortSignal): Promise<Answer> {
    if (this.#witness.url === undefined) throw doubt.error;
    for (let repeats = 1;; repeats++) {
      await this.probe(signal);
      const again = await this.#get(url, signal);
      if (again.kind !== "doubt") return again;
      if (repeats < REPEATS) continue;
      return { kind: "failed", error: again.error.message, isRetryable: again.isRetryable };
    }
  }
}
