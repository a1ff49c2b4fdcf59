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
    return this.#runner?.blockage;
  }

  update(
    state: ReplicatedState,
    config: DeadLetterConfig | undefined,
    policy: RetryPolicy,
  ): void {
    // Without a service the configuration only says how to retry.
    if (config === undefined || (config.serviceName === "" && config.endpoint === undefined)) {
      this.#runner = undefined;
      return;
    }
    this.#keepsCopies = config.keep;
    this.#runner ??= new StageRunner(this.pipelineId, config.serviceName, this.context, () => {});
    this.#runner.update(state, sinkOf(config), policy);
  }

  /** Returns the dead letters that have to be stored on this node. */
  async send(letters: readonly DeadLetter[]): Promise<readonly DeadLetter[]> {
    const runner = this.#runner;
    if (runner === undefined) return letters;
    const results = await runner.deliver(letters.map(({ record, stageId, error, attempts }) => {
      const bytes = addFailureMetadata(record.bytes, this.pipelineId, stageId, error, attempts);
      return new PipelineRecord(bytes, record.index);
    }));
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
