import { Buffer } from "node:buffer";
import type { Stage } from "../../model/pipeline/mod.ts";
import type { RecordList } from "../../model/record/mod.ts";
import { PATHS } from "../wire/service_messages.ts";
import type { Channel } from "./channel.ts";
import { ServiceCallError } from "./service_call_error.ts";
import { type CallContext, callSink, callTransform } from "./service_calls.ts";
import type { ServiceResults } from "./service_results.ts";
import type { ServiceSettings } from "./service_settings.ts";
import type { StageResults, StageService } from "./stage_service.ts";
import { Code } from "./status_code.ts";

export type CallOptions = {
  readonly timeoutMs: number;
  /** Unique per call. */
  readonly nextBatchId: () => string;
  readonly settings: ServiceSettings;
};

/** A transform or sink that is reached by gRPC. */
export class GrpcStageService implements StageService {
  constructor(
    readonly serviceId: string,
    private readonly getChannel: () => Channel,
    private readonly stage: Stage,
    private readonly options: CallOptions,
    /** The services that may answer; see `ServiceConnection.call`. */
    private readonly addressees: readonly string[] = [],
  ) {}

  async call(records: RecordList, signal: AbortSignal): Promise<StageResults> {
    const { timeoutMs, nextBatchId } = this.options;
    const channel = this.getChannel();
    if (this.serviceId !== "" && channel.mayHaveNewListener) {
      await this.probe(signal);
      await channel.awaitRegistration(signal);
      // The next call chooses among the services of that time.
      throw new ServiceCallError(Code.UNAVAILABLE, "its address accepts connections again");
    }
    const call = channel.openSession(signal, this.addressees);
    const context = { call, batchId: nextBatchId(), timeoutMs };
    const { results, unmatchedCount } = this.stage.stageType === "sink"
      ? await callSink(this.stage.id, records, context)
      : await this.#transform(records, context);
    if (this.serviceId !== "") {
      const { takenCounts } = channel;
      takenCounts.set(this.serviceId, (takenCounts.get(this.serviceId) ?? 0) + records.length);
    }
    return {
      results: results.map((result, i) => {
        if (result.kind !== "outputs") return result;
        const outputs = result.records.map((bytes, at, { length }) =>
          records.at(i).withBytes(bytes, length > 1 ? `/${at + 1}` : "")
        );
        return { kind: "outputs", records: outputs };
      }),
      unmatchedCount,
    };
  }

  async #transform(records: RecordList, context: CallContext): Promise<ServiceResults> {
    const { settings } = this.options;
    if (!settings.hasReferences) return await callTransform(this.stage, records, context);
    const stage = { ...this.stage, config: await settings.resolve() };
    const response = await callTransform(stage, records, context).catch((error: unknown) => {
      if (error instanceof ServiceCallError) error.message = settings.redact(error.message);
      throw error;
    });
    const results = response.results.map((result) =>
      result.kind === "failed" ? { ...result, error: settings.redact(result.error) } : result
    );
    return { ...response, results };
  }

  async probe(signal: AbortSignal): Promise<void> {
    const path = this.stage.stageType === "sink" ? PATHS.getCapacity : PATHS.getCapabilities;
    try {
      await this.getChannel().openSession(signal, this.addressees)(path, Buffer.alloc(0));
    } catch (error) {
      // The method is optional; any answer of the service will do.
      if (error instanceof ServiceCallError && error.code === Code.UNIMPLEMENTED) return;
      throw error;
    }
  }
}
