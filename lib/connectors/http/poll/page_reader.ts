/** Reads pages at the rate that the API allows, and retries what can succeed later. */
import { backoffPause, type Millis, STEP_LIMITS, type Work } from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import {
  endsWithInput,
  findFailureKind,
  PermanentError,
  type StepContext,
  StepUnavailableError,
} from "../../../steps/step.ts";
import { noticesFor } from "../../../formats/read_options.ts";
import { HttpClient } from "../../../steps/http_client.ts";
import { Slices } from "../../../steps/in_slices.ts";
import { AccessTokens } from "../access_tokens.ts";
import { findItemLimit, unpackPage } from "./page_content.ts";
import { fetchPage, PageError, type PageResponse } from "./page_fetch.ts";
import type { PageMemory } from "./page_memory.ts";
import type { PageCursor, PageRequest } from "./page_request.ts";
import type { PollOptions } from "./poll_options.ts";

const [MIN_RETRY_MS, MAX_RETRY_MS] = [500, 60_000];
/** Requests after which a job gives up on a response that is no page. */
const DOUBTFUL_TRIES = 3;
/** An API that refuses a younger cursor at once has not let it expire: the request is wrong. */
const FRESH_MS: Millis = 10_000;
/** Statuses with which APIs refuse a cursor that has expired, or a page past the last. */
const NO_SUCH_PAGE: readonly number[] = [400, 404, 410, 416, 422];

export class PageReader {
  /** On the monotonic clock. */
  #pausedUntil: Millis = 0;
  /** When the latest page has arrived. */
  #readAt: Millis = -Infinity;
  /** Requests for the latest page. */
  tryCount = 0;
  readonly #client: HttpClient;
  readonly #tokens: AccessTokens | undefined;

  constructor(
    private readonly options: PollOptions,
    private readonly context: StepContext,
    private readonly signal: AbortSignal,
    private readonly memory: PageMemory,
  ) {
    this.#client = new HttpClient(options);
    this.#tokens = options.oauth2 && new AccessTokens(options.oauth2, options, context);
  }

  /**
   * Retries until `parse` accepts the response. A job gets a PermanentError if no retry can help. A node
   * retries here: a run that fails starts again within seconds, whatever the API asks for.
   */
  read<T>(
    place: PageCursor,
    request: PageRequest,
    parse: (it: PageResponse) => Work<T>,
  ): Promise<T> {
    return this.#retry(place, false, () => this.readOnce(request, parse));
  }

  /** The same, but undefined if the cursor has expired. `isStored`: it comes from an earlier poll. */
  readUnlessExpired<T>(
    place: PageCursor,
    request: PageRequest,
    parse: (it: PageResponse) => Work<T>,
    isStored: boolean,
  ): Promise<T | undefined> {
    const sentAt = Math.max(this.context.clock.monotonic(), this.#pausedUntil);
    const isOld = isStored || sentAt - this.#readAt >= FRESH_MS;
    let isWrong = false;
    return this.#retry(place, true, () =>
      this.readOnce(request, parse).catch((error: unknown) => {
        if (!(error instanceof PageError && NO_SUCH_PAGE.includes(error.status))) throw error;
        isWrong ||= !isOld && this.tryCount === 1;
        if (isWrong) throw error;
        return undefined;
      }));
  }

  /** `canRestart`: whether a new run recovers from a cursor that has expired. */
  async #retry<T>(place: PageCursor, canRestart: boolean, attempt: () => Promise<T>): Promise<T> {
    const { clock, status, mode } = this.context;
    let doubtfulCount = 0;
    this.tryCount = 0;
    for (let attempts = 1;; attempts++) {
      try {
        this.tryCount++;
        return await attempt();
      } catch (error) {
        if (this.signal.aborted || !(error instanceof StepUnavailableError)) throw error;
        const message = error.message + this.#hintFor(error, place, canRestart);
        const prospect = error instanceof PageError ? error.prospect : "likely";
        const failureKind = findFailureKind(error);
        if (prospect === "doubtful") doubtfulCount++;
        if (endsWithInput(mode) && (prospect === "none" || doubtfulCount >= DOUBTFUL_TRIES)) {
          throw new PermanentError({ text: message, failureKind });
        }
        const retryMs = backoffPause({ initial: MIN_RETRY_MS, max: MAX_RETRY_MS }, attempts);
        const ownMs = Math.min(retryMs, Math.max(this.options.interval, 10 * MIN_RETRY_MS));
        this.#pausedUntil = Math.max(this.#pausedUntil, clock.monotonic() + ownMs);
        status.report({ kind: "wait", key: "request", text: message, failureKind });
      }
    }
  }

  /** Throws StepUnavailableError. */
  async readOnce<T>(request: PageRequest, parse: (it: PageResponse) => Work<T>): Promise<T> {
    const { options: { url, timeout }, context, signal, memory } = this;
    const { clock, timers, status } = context;
    const { host, origin } = new URL(url);
    await memory.free();
    for (let leftMs; (leftMs = this.#pausedUntil - clock.monotonic()) > 0;) {
      status.report({
        kind: "wait",
        key: "pause",
        text: `waiting ${Math.ceil(leftMs / 1_000)} s for the rate limit of ${host}`,
      });
      await sleep(timers, leftMs, signal).finally(() =>
        status.report({ kind: "wait", key: "pause", text: undefined })
      );
    }
    await memory.startRequest();
    const api = { origin, client: this.#client, tokens: this.#tokens, memory };
    const response = await fetchPage(request, api, context, { signal, limitMs: timeout })
      .catch((error: unknown) => {
        if (error instanceof PageError) this.#pausedUntil = clock.monotonic() + error.pauseMs;
        throw error instanceof PermanentError ? new PageError(error.message, "none") : error;
      });
    this.#pausedUntil = clock.monotonic() + response.pauseMs;
    const notices = noticesFor(status, `the response of ${response.url.host}`);
    const slices = new Slices(context);
    const maxItems = findItemLimit(context.freeMemoryBytes?.(), memory.mostBytes);
    const unpacked = await unpackPage(
      response,
      { ...this.options, notices, maxItems },
      slices,
      (bytes) => memory.reserveGrowing(bytes),
    );
    const reason = memory.whyTooLarge(unpacked.bytes.length);
    if (reason !== undefined) throw new PageError(`the response of ${host} ${reason}`, "none");
    await memory.reserveItems(unpacked.bytes, unpacked.records?.length);
    if (unpacked.bytes.length > STEP_LIMITS.unpausedParseChars) await slices.pause();
    const page = await slices.run(parse(unpacked));
    status.report({ kind: "wait", key: "request", text: undefined });
    this.#readAt = clock.monotonic();
    return page;
  }

  #hintFor(error: StepUnavailableError, place: PageCursor, canRestart: boolean): string {
    if (!(error instanceof PageError)) return "";
    if (error.pauseMs > 0) return `; waiting ${Math.ceil(error.pauseMs / 1_000)} s, as it asks`;
    if (!NO_SUCH_PAGE.includes(error.status) || place.kind === "first") return "";
    if (this.options.page ?? this.options.offset) {
      return "; if that is its answer past the last page, set total or more";
    }
    const { pipelineId, stageId, mode } = this.context;
    if (mode.kind === "whole_job") return "";
    if (canRestart) {
      const action = mode.job ? "run the job again" : "disable and enable the pipeline";
      return `; if the page has expired, ${action}, and the poll starts again`;
    }
    const command = mode.job ? "once --from-start" : `offsets delete ${pipelineId}/${stageId}`;
    return `; if the page has expired, start from the first with "${command}"`;
  }
}
