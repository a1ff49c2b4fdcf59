import { type Clock, type Millis, STEP_LIMITS } from "../../base/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import {
  Redactor,
  type Reference,
  resolveReference,
  StepUnavailableError,
} from "../../steps/mod.ts";
import { fillReferences, type ReferenceAccess, referencesOf } from "../catalog/mod.ts";

/** The `config` that a transform receives, with the values of its references. */
export class ServiceSettings {
  readonly #references: ReadonlyMap<string, Reference>;
  readonly #values = new Map<string, string>();
  readonly #redactor = new Redactor();
  #config: ReadonlyMap<string, string> = new Map();
  #readAt: Millis = -Infinity;

  constructor(
    private readonly stage: Stage,
    private readonly access: ReferenceAccess,
    private readonly clock: Clock,
  ) {
    this.#references = referencesOf(stage);
  }

  get hasReferences(): boolean {
    return this.#references.size > 0;
  }

  /** Throws StepUnavailableError if a reference has never had a value. */
  async resolve(): Promise<ReadonlyMap<string, string>> {
    const now = this.clock.monotonic();
    if (now - this.#readAt >= STEP_LIMITS.secretCheckMs) {
      for (const [written, reference] of this.#references) await this.#read(written, reference);
      this.#config = new Map(
        Array.from(this.stage.config, ([name, text]) => [name, fillReferences(text, this.#values)]),
      );
      this.#readAt = now;
    }
    return this.#config;
  }

  /** Removes the values of the references from an error of the service. */
  redact(message: string): string {
    return this.#redactor.redact(message);
  }

  /** A file that is being replaced can be missing or empty. The previous value then stays. */
  async #read(written: string, reference: Reference): Promise<void> {
    const hasValue = this.#values.has(written);
    try {
      const value = await resolveReference(reference, this.access);
      if (value === "" && hasValue) return;
      this.#values.set(written, value);
      this.#redactor.add(value);
    } catch (error) {
      if (!hasValue || !(error instanceof StepUnavailableError)) throw error;
    }
  }
}
