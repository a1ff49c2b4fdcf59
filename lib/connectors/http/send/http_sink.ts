import { Semaphore } from "../../../base/concurrency.ts";
import { DELIVERY_LIMITS } from "../../../base/mod.ts";
import type { RecordList, StepRecord, UnansweredRequest } from "../../../model/record/mod.ts";
import { NoResponseError, toStatusError } from "../../../steps/http_request.ts";
import { inSlices } from "../../../steps/in_slices.ts";
import { findTargets } from "../../../steps/options/template.ts";
import {
  DONE,
  PermanentError,
  rejected,
  type SinkContext,
  type Step,
  type StepResult,
  StepUnavailableError,
} from "../../../steps/step.ts";
import { WholeWriteError, WriteError, writeRecords } from "../../../steps/write_records.ts";
import { mergeHeaders } from "../headers.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";
import { URL_SEGMENT } from "../url_template.ts";
import { idempotencyKey } from "./idempotency_key.ts";
import type { Options } from "./options.ts";
import { findRefusal, isWebPage } from "./refusal_signs.ts";
import { type Part, RequestBodies } from "./request_bodies.ts";
import { judgeError, judgeSuccess, type Verdict } from "./response_rules.ts";
import { countRecords } from "./sink_warnings.ts";
import { isSuccess, StatusErrors } from "./statuses.ts";
import { addRequests, Unanswered } from "./unanswered.ts";
import { PacedHttpClient, readResponse, type Reply } from "./paced_http_client.ts";

const CONFLICT = 409;
const TOO_LARGE = 413;
const INTERNAL_ERROR = 500;
/** A gateway has got no response. */
const GATEWAY_ERRORS: readonly number[] = [502, 504];

const ACCEPT_ALL = "`response: { success: true }`";
const decoder = new TextDecoder();

/** What outlives an instance of the sink, which is replaced after every failure. */
type History = {
  readonly unanswered: Unanswered;
  readonly errors: StatusErrors;
  /** Bounds the requests of overlapping calls together. */
  readonly turns: Semaphore;
  /** Why nothing is sent any more. A service that confirms with a page would store each retry. */
  webPage?: string;
};

type Call = {
  readonly parts: readonly (Part | undefined)[];
  readonly results: (StepResult | undefined)[];
  /** Requests of batches whose outcome is unknown. */
  readonly unanswered: UnansweredRequest[];
  /** Positions of the records whose request was repeated after status 500. */
  readonly repeated: Set<number>;
  /** Positions of the records that were counted as halved. */
  readonly halved: Set<number>;
  readonly signal: AbortSignal;
};

type Sent = Reply & {
  /** The outcome of the request is unknown despite its response. */
  readonly markUnanswered: () => void;
  /** Tells only the engine, which repeats the request after a stop or warns that it cannot. */
  readonly keepOpen: () => void;
};

/** Turns the records of a call into requests, and their responses into results. */
export class HttpSink implements Step {
  readonly #history: History;
  readonly #service: PacedHttpClient;
  readonly #bodies: RequestBodies;
  readonly #isOrdered: boolean;
  /** Requests of one call at the same time. */
  readonly #concurrency: number;

  constructor(
    private readonly options: Options,
    private readonly context: SinkContext<"identifiesRequests">,
  ) {
    const { ordering, parallelism } = context.stage ?? {};
    this.#isOrdered = ordering !== "none";
    this.#concurrency = this.#isOrdered ? 1 : parallelism || HTTP_STEP_LIMITS.requestsAtOnce;
    this.#service = new PacedHttpClient(options, context, options.response && readResponse);
    this.#bodies = new RequestBodies(options, context);
    this.#history = context.keep<History>("history", () => ({
      unanswered: new Unanswered(context.clock),
      errors: new StatusErrors(context.clock, options.url.fixed === undefined),
      turns: new Semaphore(this.#isOrdered ? Infinity : this.#concurrency),
    }));
  }

  async call(records: RecordList, signal: AbortSignal): Promise<readonly StepResult[]> {
    const { options: { batch, url }, context } = this;
    const found = await inSlices(context, findTargets(records, url, URL_SEGMENT, context));
    await this.#bodies.load();
    const parts = await inSlices(context, this.#bodies.toParts(records, found));
    const call: Call = {
      parts,
      results: found.results,
      unanswered: [],
      repeated: new Set(),
      halved: new Set(),
      signal,
    };
    const isRouted = url.fixed === undefined;
    // While a URL fails, a call can have more records than a batch.
    const batchRecords = isRouted
      ? context.stage?.batch?.maxRecords || DELIVERY_LIMITS.batchRecords
      : parts.length;
    try {
      const results = await writeRecords(call.results, {
        write: (positions) => this.#history.turns.run(() => this.#write(call, positions)),
        concurrency: this.#concurrency,
        maxItems: batch === "none" ? 1 : batchRecords,
        targets: isRouted
          ? {
            of: found.targetAt,
            areSeparate: batch !== "none",
            maxFailing: HTTP_STEP_LIMITS.failingUrls,
          }
          : undefined,
        isOrdered: this.#isOrdered,
        isStopping: context.isStopping,
      });
      return addRequests(results, call.unanswered);
    } catch (error) {
      if (error instanceof StepUnavailableError) error.unanswered = call.unanswered;
      throw error;
    }
  }

  async #write(call: Call, positions: readonly number[]): Promise<void> {
    const { unanswered, errors, webPage } = this.#history;
    if (webPage !== undefined) throw new PermanentError(webPage);
    const parts = positions.map((i) => call.parts[i] as Part);
    const records = parts.map(({ record }) => record);
    const { url } = parts[0] as Part;
    const reply = await this.#send(call, positions, parts, records);
    const { status, message } = reply;
    if (!isSuccess(status)) {
      const error = await this.#toError(url, records, reply);
      if (!this.#repeatsAtOnce(error, reply, call, positions)) {
        throw this.#limitHalving(error, status, call, positions);
      }
      for (const position of positions) call.repeated.add(position);
      return await this.#write(call, positions);
    }
    unanswered.delete(records);
    errors.onSuccess(url);
    const rules = this.options.response;
    if (rules === undefined) return await this.#checkBody(call, positions, reply);
    const verdict = judgeSuccess(rules, status, await reply.text, parts.length);
    if (!("kind" in verdict)) return this.#setResults(call, positions, verdict, message);
    if (verdict.kind === "dead") {
      const error = new WriteError(`${message}: ${verdict.reason}`, "record");
      throw this.#limitHalving(error, status, call, positions);
    }
    this.#setResults(call, positions, positions.map(() => verdict), message);
  }

  /** Without `response`, a 2xx counts as delivered unless its body is a sign against that. */
  async #checkBody(call: Call, positions: readonly number[], reply: Sent): Promise<void> {
    const { status, message } = reply;
    const text = await reply.text ?? "";
    if (isWebPage(text)) {
      reply.markUnanswered();
      this.#history.webPage =
        `${message} and an HTML page, as for a login; correct url or headers, ` +
        `or if that page confirms the records, set ${ACCEPT_ALL}`;
      throw new PermanentError(this.#history.webPage);
    }
    const readSent = () => positions.map((i) => decoder.decode(call.parts[i]?.record.payload));
    const sign = findRefusal(status, text, readSent);
    if (sign === undefined) return;
    const reason =
      `outcome unknown, since the response looks like a refusal: ${sign || "empty"}; ` +
      `set response to read the results, or ${ACCEPT_ALL} to ignore them`;
    this.#setResults(
      call,
      positions,
      positions.map(() => ({ kind: "unreadable", reason })),
      message,
    );
  }

  /** Records are blamed for a request without a response only if the service has just answered a probe. */
  async #send(
    call: Call,
    positions: readonly number[],
    parts: readonly Part[],
    records: readonly StepRecord[],
  ): Promise<Sent> {
    const { options, context } = this;
    const { unanswered } = this.#history;
    const { url } = parts[0] as Part;
    const { signal } = call;
    const isSuspect = unanswered.hasSuspect(records);
    if (isSuspect) await this.#service.probe(url, signal);
    const joined = this.#bodies.join(parts);
    const target = options.url.fixed === undefined ? url : "";
    const key = idempotencyKey({ records, target, body: joined }, context.requestScope?.());
    const defaults = { ...this.#bodies.headers, ...key && { "idempotency-key": key } };
    const headers = mergeHeaders(defaults, options.headers);
    const body = await this.#bodies.encode(parts, joined);
    const keepOpen = (): void => {
      if (key !== undefined && options.batch !== "none") call.unanswered.push({ key, positions });
    };
    const onUnanswered = (isSilent: boolean): void => {
      unanswered.add(records, isSilent, key);
      context.status.report({ kind: "unanswered" });
      keepOpen();
    };
    countRecords(this.context.status, "rekeyed", unanswered.countRekeyed(records, key));
    try {
      const init = { method: options.method, headers, body };
      const reply = await this.#service.request(url, init, signal, (status) => {
        if (GATEWAY_ERRORS.includes(status)) onUnanswered(false);
      });
      return { ...reply, keepOpen, markUnanswered: () => onUnanswered(false) };
    } catch (error) {
      if (!(error instanceof NoResponseError)) throw error;
      onUnanswered(!signal.aborted);
      throw isSuspect && !signal.aborted ? new WriteError(error.message, "transient") : error;
    }
  }

  async #toError(url: string, records: readonly StepRecord[], reply: Reply): Promise<Error> {
    const { unanswered, errors } = this.#history;
    const { status, message } = reply;
    if (status === CONFLICT && unanswered.mayBeInProgress(records)) {
      return new StepUnavailableError(`${message}; an earlier request may still be in progress`);
    }
    const rules = this.options.response;
    const verdict = rules && judgeError(rules, status, await reply.text ?? "");
    if (verdict === undefined) return errors.toError(url, status, message);
    return verdict === "dead" ? new WriteError(message, "record") : toStatusError(status, message);
  }

  /** The service may have stored a batch before it failed, and would not recognize the keys of its halves. */
  #repeatsAtOnce(error: Error, reply: Sent, call: Call, positions: readonly number[]): boolean {
    if (reply.status !== INTERNAL_ERROR || this.options.batch === "none") return false;
    if (error.cause === "record") return false;
    if (error instanceof WriteError && this.options.halve !== false) {
      // With `halve: true`, the service needs no key to avoid duplicates.
      if (this.options.halve === undefined) reply.keepOpen();
      return positions.length > 1 && !call.repeated.has(positions[0] as number);
    }
    reply.markUnanswered();
    return false;
  }

  /** A service can store a part of a batch that it refuses, unless that is too large. */
  #limitHalving(error: Error, status: number, call: Call, positions: readonly number[]): Error {
    const { halve } = this.options;
    if (!(error instanceof WriteError) || positions.length === 1 || status === TOO_LARGE) {
      return error;
    }
    if (halve === false) {
      const note = `the service may have stored others of these ${positions.length} records`;
      return new WholeWriteError(`${error.message}; ${note}`, error.cause);
    }
    if (halve === undefined && error.cause !== "unknown") {
      const added = positions.filter((i) => !call.halved.has(i));
      for (const position of added) call.halved.add(position);
      countRecords(this.context.status, "halved", added.length, error.message);
    }
    return error;
  }

  /** Throws StepUnavailableError if records have to be sent again. */
  #setResults(
    { results }: Call,
    positions: readonly number[],
    verdicts: readonly Verdict[],
    message: string,
  ): void {
    let firstRetry: string | undefined;
    let retryCount = 0;
    let overtakenCount = 0;
    for (const [i, verdict] of verdicts.entries()) {
      const position = positions[i] as number;
      if (verdict.kind === "success") {
        results[position] = DONE;
        overtakenCount = retryCount;
      } else if (verdict.kind === "retry") {
        firstRetry ??= verdict.reason;
        retryCount++;
      } else results[position] = rejected(`${message}: ${verdict.reason}`);
    }
    if (this.#isOrdered) countRecords(this.context.status, "overtaken", overtakenCount);
    if (firstRetry !== undefined) throw new StepUnavailableError(`${message}: ${firstRetry}`);
  }
}
