import { ConveyorError } from "../../base/mod.ts";
import { type DeadLetterConfig, type Stage, STAGE_DEFAULTS } from "../../pipeline/mod.ts";
import type { ReplicatedState } from "../../state/mod.ts";
import { addFailureMetadata, truncateError } from "../store/dead_letter_info.ts";
import type { DeadLetter } from "./batch_run.ts";
import { PipelineRecord } from "./pipeline_record.ts";
import type { RetryPolicy } from "./retry_policy.ts";
import { type Blockage, type DeliveryContext, StageRunner } from "./stage_runner.ts";

/** Sends dead letters to the pipeline's dead-letter service, like records to a sink. */
export class DeadLetterStage {
  #runner: StageRunner | undefined;
  #keepsCopies = false;

  constructor(private readonly pipelineId: string, private readonly context: DeliveryContext) {}

  /** Why dead letters, and with them their stages, wait. */
  get blockage(): Blockage | undefined {
    const blockage = this.#runner?.blockage;
    return blockage && { ...blockage, reason: `cannot send dead letters: ${blockage.reason}` };
  }

  update(
    state: ReplicatedState,
    config: DeadLetterConfig | undefined,
    policy: RetryPolicy,
  ): void {
    // Without a service the configuration only says how to retry.
    if (config === undefined || (config.serviceName === "" && config.endpoint === undefined)) {
      this.close(new ConveyorError("aborted", "the dead-letter service was removed"));
      this.#runner = undefined;
      return;
    }
    this.#keepsCopies = config.keep;
    this.#runner ??= new StageRunner(this.pipelineId, config.serviceName, this.context, () => {});
    this.#runner.update(state, sinkOf(config), policy);
  }

  /** Fails the dead letters that wait. */
  close(error: ConveyorError): void {
    this.#runner?.close(error);
  }

  /** Returns the dead letters that have to be stored on this node. */
  async send(letters: readonly DeadLetter[]): Promise<readonly DeadLetter[]> {
    const runner = this.#runner;
    if (runner === undefined) return letters;
    const records = letters.map(({ record, stageId, error, attempts }) => {
      const bytes = addFailureMetadata(record.bytes, this.pipelineId, stageId, error, attempts);
      return new PipelineRecord(bytes, record.index);
    });
    runner.count(records, 1);
    const results = await runner.deliver(records).catch((error) => {
      if (runner === this.#runner) throw error;
    }).finally(() => runner.count(records, -1));
    // The pipeline no longer has that service.
    if (results === undefined) return await this.send(letters);
    return letters.flatMap((letter, i) => {
      const result = results[i];
      if (result?.kind !== "dead") return this.#keepsCopies ? [letter] : [];
      const error = `${truncateError(letter.error)}; dead-letter service: ${result.error}`;
      return [{ ...letter, error }];
    });
  }
}

function sinkOf({ serviceName, endpoint, builtIn }: DeadLetterConfig): Stage {
  return {
    ...STAGE_DEFAULTS,
    id: serviceName,
    name: "",
    stageType: "sink",
    selector: { serviceName, groupId: "", labels: new Map(), loadBalance: "round_robin" },
    routingRules: [],
    parallelism: 0,
    config: new Map(),
    endpoint,
    ...builtIn,
  };
}
