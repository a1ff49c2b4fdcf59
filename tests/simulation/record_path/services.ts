import { Buffer } from "node:buffer";
import { status as Code } from "@grpc/grpc-js";
import type { Millis } from "../../../lib/base/mod.ts";
import { type Connect, ServiceCallError } from "../../../lib/engine/mod.ts";
import type { NodeProcess } from "../machine.ts";
import type { Write } from "../orderly/repeats.ts";
import type { Random } from "../random.ts";
import type { World } from "../world.ts";
import { DEAD_LETTER_SINK, kindOf, outputsOf } from "./graph.ts";
import { type Item, itemKey, lotOf, recordKey } from "./item.ts";
import type { History } from "./oracle/history.ts";
import { Promises } from "./oracle/promises.ts";
import { Retries } from "./oracle/retries.ts";
import type { Scenario } from "./scenario.ts";
import { decodeRequest, encodeProcessed, encodeWritten, type Verdict } from "./wire.ts";

export const CALL_TIMEOUT_MS: Millis = 600;

export type OutageKind = "is unreachable" | "denies access" | "hangs";

/** `timeout`: no response comes. */
type Response = Buffer | Code | "timeout";

/** The transforms, sinks and dead-letter sinks of all pipelines. */
export class Services {
  /** Whether no record is refused any more. */
  areMended = false;
  /** By host. */
  readonly #outages = new Map<string, { readonly kind: OutageKind; until: Millis }>();
  readonly #random: Random;
  readonly #retries: Retries;
  /** Share of the records that a stage refuses. */
  readonly #badShare: number;

  constructor(readonly world: World, readonly scenario: Scenario, readonly history: History) {
    this.#retries = new Retries(() => world.now);
    this.#random = world.random("services");
    this.#badShare = this.#random.pick([0.02, 0.05, 0.2]);
  }

  startOutage(pipelineId: string, stageId: string, kind: OutageKind, span: Millis): void {
    this.#outages.set(`${pipelineId}.${stageId}`, { kind, until: this.world.now + span });
    this.world.trace.note(`service ${pipelineId}.${stageId} ${kind} for ${span.toFixed(0)} ms`);
    this.world.coverage.count(`service ${kind}`);
  }

  /** Makes the current outages end at this time. */
  endOutagesAt(until: Millis): void {
    for (const outage of this.#outages.values()) {
      if (outage.until > this.world.now) outage.until = until;
    }
  }

  /** Whether the service is out now, or was within `span`. */
  wasOut(pipelineId: string, stageId: string, span: Millis): boolean {
    const until = this.#outages.get(`${pipelineId}.${stageId}`)?.until ?? -Infinity;
    return until > this.world.now - span;
  }

  connect(process: NodeProcess): Connect {
    const { time, repeats } = this.world;
    return ({ host }) => ({
      close: () => {},
      call: (path, request, signal) =>
        new Promise((resolve, reject) => {
          const startedAt = this.world.now;
          const writes: Write[] = [];
          const end = (response: Buffer | Code) => {
            signal.removeEventListener("abort", cancel);
            const isConfirmed = typeof response !== "number" ||
              (signal.aborted && repeats.isCutShort(process, startedAt));
            for (const write of writes.splice(0)) {
              if (isConfirmed) repeats.onWritten(process, write);
            }
            if (typeof response !== "number") process.run(() => resolve(response));
            else process.run(() => reject(new ServiceCallError(response, "simulated")));
          };
          const cancel = () => end(Code.CANCELLED);
          if (signal.aborted) return cancel();
          signal.addEventListener("abort", cancel);
          time.after(this.#latency(), () => {
            // A call that arrives after its node has given up is the documented exception from order.
            if (signal.aborted || !process.isAlive) return;
            const response = this.#respond(process, host, path, request, writes);
            if (response !== "timeout") time.after(this.#latency(), () => end(response));
            else time.after(CALL_TIMEOUT_MS, () => end(Code.DEADLINE_EXCEEDED));
          });
        }),
    });
  }

  #latency(): Millis {
    return this.#random.exponential(this.#random.chance(0.1) ? 40 : 3);
  }

  /** Adds what a sink writes to `writes`. */
  #respond(
    process: NodeProcess,
    host: string,
    path: string,
    request: Uint8Array,
    writes: Write[],
  ): Response {
    const { world, scenario: { features } } = this;
    const [pipelineId = "", stageId = ""] = host.split(".");
    const outage = this.wasOut(pipelineId, stageId, 0) ? this.#outages.get(host)?.kind : undefined;
    if (outage === "is unreachable") return Code.UNAVAILABLE;
    if (outage === "denies access") return Code.PERMISSION_DENIED;
    if (!path.endsWith("Batch")) return outage === "hangs" ? "timeout" : Buffer.alloc(0);
    const records = decodeRequest(request);
    const items = records.map(({ item }) => item);
    const pipeline = this.history.pipeline(pipelineId);
    const note = (what: string) =>
      world.trace.note(`${process.name} calls ${host} with ${items.map(itemKey)}: ${what}`);
    this.#retries.onCall(host, items);
    const withoutAnswer = (response: Code | "timeout") => {
      if (items.length === 1) this.#retries.onFailed(host, items[0]!);
      note(response === "timeout" ? response : Code[response]);
      if (items.length === 1) pipeline.onFailed(stageId, items[0]!);
      return response;
    };
    if (outage === "hangs") return withoutAnswer("timeout");
    if (items.some((item) => this.#flawOf(stageId, item) === "breaks")) {
      world.coverage.count("calls broken by a record");
      pipeline.onActivity();
      return withoutAnswer(Code.INTERNAL);
    }
    const verdicts = items.map((item) => this.#verdictOf(stageId, item));
    note(verdicts.map(({ type }) => type).join());
    records.forEach(({ item, metadata }, i) => {
      const verdict = verdicts[i]!;
      if (verdict.type === "refused") {
        if (verdict.isRetryable) this.#retries.onFailed(host, item);
        return pipeline.onFailed(stageId, item);
      }
      if (world.repeats.isActive && kindOf(stageId) === "sink") {
        const origin = metadata.get("conveyor.stage") ?? stageId;
        const promises = new Promises(this.history, pipeline);
        writes.push({
          sink: origin === stageId ? stageId : `${stageId} for ${origin}`,
          pipelineId,
          record: `${pipelineId} ${recordKey(item)}`,
          part: item.part,
          copies: promises.maxArrivals(item, origin, origin !== stageId),
          retriedAt: promises.mayBeOrdered(stageId)
            ? this.#retries.lastBefore(host, item)
            : undefined,
        });
      }
      if (stageId !== DEAD_LETTER_SINK) return pipeline.onProcessed(stageId, item);
      const [failedIn = "", error = ""] = ["stage", "error"]
        .map((name) => metadata.get(`conveyor.${name}`));
      pipeline.sentLetters.push({ stageId: failedIn, error, item });
    });
    pipeline.onActivity();
    if (features.has("hangs") && !world.isHealed && this.#random.chance(0.01)) {
      return withoutAnswer("timeout");
    }
    return (kindOf(stageId) === "sink" ? encodeWritten : encodeProcessed)(records, verdicts);
  }

  #verdictOf(stageId: string, item: Item): Verdict {
    const flaw = this.#flawOf(stageId, item);
    if (flaw === "refused" || (flaw === "flaky" && this.#random.chance(0.5))) {
      this.world.coverage.count("records refused");
      return { type: "refused", isRetryable: flaw === "flaky" };
    }
    this.world.coverage.count("records processed");
    return { type: "done", outputs: outputsOf(stageId, item) ?? [] };
  }

  #flawOf(stageId: string, item: Item): "refused" | "flaky" | "breaks" | undefined {
    if (this.areMended || item.isCorrected) return undefined;
    const { features } = this.scenario;
    // Bad records come in runs of three, and with all their parts.
    const lot = lotOf(stageId, { ...item, n: Math.floor(item.n / 3), part: 0 }) / this.#badShare;
    if (lot < 1) return features.has("refusals") ? "refused" : undefined;
    if (lot < 1.5) return features.has("refusals") ? "flaky" : undefined;
    // Ten in a row are an outage, and the sink of dead letters gets a record from several branches.
    const breakingRecords = stageId === DEAD_LETTER_SINK ? 1 : 3;
    const breaks = item.n % 12 < breakingRecords && item.part < 2 && lot < 3;
    return breaks && features.has("broken calls") ? "breaks" : undefined;
  }
}
