/**
 * Opens the steps of stages. Options are resolved when a step is first used, and again after it has
 * failed or a referenced file has changed, so that a new password takes effect by itself.
 */
import {
  ConveyorError,
  findMessage,
  type Message,
  messageOf,
  NO_BYTES,
  STEP_LIMITS,
} from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { SourceBatch, type SourceRecords } from "../../model/record/mod.ts";
import {
  DecisionError,
  findFailureKind,
  type FullContext,
  type HostContext,
  keepState,
  literalPasswords,
  type LoadPlan,
  NO_PLAN,
  ONLY_PARTITION,
  OptionsError,
  type OutputStream,
  type PassStep,
  PermanentError,
  type Progress,
  type Push,
  Redactor,
  ReferencedValues,
  resolveOptions,
  type SinkKind,
  type SinkMethods,
  type SourceKind,
  type SourceMethods,
  type SourceRecord,
  type SourceStep,
  type Step,
  type StepKind,
  type StepResult,
  StepUnavailableError,
  type TargetMethods,
  type TransformKind,
} from "../../steps/mod.ts";

/** Runs `task` with the current step. The caller has checked that its kind declares the methods that `task` calls. */
type Use<Methods> = { use<R>(task: (step: Methods) => Promise<R>): Promise<R> };

export type OpenStep =
  & Required<Omit<PassStep, "retire">>
  & TargetMethods
  & Use<SinkMethods>
  & Pick<SinkMethods, "withReplica">;
export type OpenSource = Required<SourceStep> & Use<SourceMethods> & {
  /** Removes the values of references from the errors of records. `run` does so by itself. */
  redact(records: SourceRecords): SourceRecords;
};

/** `options` are valid, with references in place of secrets. Their values never leave the step. */
export function openStep(
  kind: TransformKind | SinkKind,
  options: unknown,
  context: HostContext,
): OpenStep {
  const opener = new Opener<PassStep & SinkMethods>(kind, options, context);
  return {
    call: (records, signal) =>
      opener.use(async (step) => {
        const results = await step.call(records, signal);
        return results.map((result) => opener.redactResult(result));
      }),
    join: (count, signal, pass) =>
      opener.use((step) =>
        step.join(count, signal, (each) =>
          pass((it, work) => {
            const result = each(it, work);
            return "next" in result ? opener.redactStream(result) : opener.redactResult(result);
          }))
      ),
    probe: (signal) => opener.use((step) => step.probe?.(signal) ?? Promise.resolve()),
    plan: (input, signal) =>
      opener.use(async (step) => opener.redactPlan(await step.plan?.(input, signal) ?? NO_PLAN)),
    expect: (tables, signal) => opener.use(async (step) => await step.expect?.(tables, signal)),
    measure: (name, signal) => opener.use(async (step) => await step.measure?.(name, signal)),
    withLoads: (task, signal) => opener.use(async (step) => await step.withLoads?.(task, signal)),
    hold: (names, signal) => opener.use(async (step) => await step.hold?.(names, signal) ?? []),
    listTargets: (signal) => opener.use(async (step) => await step.listTargets?.(signal) ?? []),
    withReplica: (task) => opener.use((step) => step.withReplica(task)),
    use: (task) => opener.use(task),
    close: () => opener.close().finally(() => opener.last?.retire?.()),
  };
}

export function openSource(
  kind: SourceKind,
  options: unknown,
  context: HostContext,
): OpenSource {
  const opener = new Opener<SourceStep & SourceMethods>(kind, options, context);
  const redact: OpenSource["redact"] = (records) =>
    records instanceof SourceBatch && records.parts.failed.size === 0
      ? records
      : Array.from(records, (it) => opener.redactRecord(it));
  return {
    redact,
    partitions: (signal) =>
      opener.use(async (it) => await it.partitions?.(signal) ?? ONLY_PARTITION),
    async run({ from, push, signal, progress, ...rest }) {
      // A run with new options continues after what the previous one has pushed.
      let point = from;
      const pushAndNote: Push = async (records, sender) => {
        const { sequence = 0n, position = NO_BYTES } = records.at(-1) ?? {};
        const outcome = await push(redact(records), sender);
        if (sequence > 0n) point = { sequence, position };
        return outcome;
      };
      const markAndNote: Progress | undefined = progress && {
        ...progress,
        mark(position) {
          progress.mark(position);
          point = { sequence: point?.sequence ?? 0n, position };
        },
      };
      try {
        const read = { ...rest, push: pushAndNote, progress: markAndNote };
        await opener.keepRunning(signal, (it, signal) => it.run({ ...read, from: point, signal }));
      } catch (error) {
        // Waits are cancelled by an error.
        if (!signal.aborted) throw error;
      }
    },
    use: (task) => opener.use(task),
  };
}

/** Runs `inspect` of a step in place of `create`. Throws what that throws, without the values of references. */
export async function inspectStep(
  kind: StepKind,
  options: unknown,
  context: HostContext,
  signal: AbortSignal,
): Promise<void> {
  const create = async (resolved: unknown, full: FullContext): Promise<object> => {
    await kind.inspect?.(resolved, full, signal);
    return {};
  };
  await new Opener({ ...kind, create } as StepKind, options, context).use(() => Promise.resolve());
}

/** A step with the values that its references had when it was created. */
type Instance<T> = {
  readonly step: Promise<T>;
  readonly values: ReferencedValues;
  /** Aborted when a step with newer values is ready. */
  readonly replaced: AbortController;
  openUses: number;
  check?: Promise<void> | undefined;
  /** Shared by the partitions of a source. */
  watch?: { readonly abort: AbortController; runCount: number } | undefined;
};

class Opener<T extends Step | SourceStep> {
  readonly #redactor = new Redactor();
  readonly #context: FullContext;
  readonly #whyRefused: HostContext["whyRefused"];
  #current: Instance<T> | undefined;
  /** The newest step that was created. */
  last: T | undefined;

  constructor(
    private readonly kind: StepKind,
    private readonly options: unknown,
    context: HostContext,
  ) {
    for (const password of literalPasswords(options)) this.#redactor.add(password);
    this.#whyRefused = context.whyRefused;
    const status = this.#redactor.wrapStatus(context.status);
    this.#context = {
      ...context,
      keep: keepState(),
      logger: this.#redactor.wrap(context.logger),
      status: { ...status, report: (it) => status.report(context.conceal?.(it) ?? it) },
      redact: (text) => this.#redactor.redact(text),
      addSecret: (value) => this.#redactor.addIssued(value),
      refresh: () => this.use(() => Promise.resolve()),
    };
  }

  async use<R>(task: (step: T) => Promise<R>): Promise<R> {
    const current = this.#current;
    if (current?.check || current?.values.isCheckDue) await this.#check(current);
    return await this.#useCurrent(task);
  }

  /** Runs `task` to its end. When the step is replaced, it is aborted and starts again with the new one. */
  async keepRunning(
    signal: AbortSignal,
    task: (step: T, signal: AbortSignal) => Promise<void>,
  ): Promise<void> {
    for (let isReplaced = true; isReplaced && !signal.aborted;) {
      isReplaced = await this.#useCurrent(async (step, instance) => {
        const { values, replaced } = instance;
        if (!values.hasFiles) return await task(step, signal).then(() => false);
        const stopWatch = this.#startWatch(instance);
        try {
          await task(step, AbortSignal.any([signal, replaced.signal]));
        } catch (error) {
          if (!replaced.signal.aborted) throw error;
        } finally {
          stopWatch();
        }
        return replaced.signal.aborted;
      });
    }
  }

  redactResult(result: StepResult): StepResult {
    if (result.kind !== "failed") return result;
    const { error: text, options } = result;
    if (options !== undefined) this.#context.status.report({ kind: "error", text, options });
    return { ...result, error: this.#redactor.redact(text) };
  }

  *redactStream(outputs: OutputStream): OutputStream {
    const error = yield* outputs;
    return typeof error === "string" ? this.#redactor.redact(error) : undefined;
  }

  redactPlan({ tables, refusals, warnings, notes }: LoadPlan): LoadPlan {
    const redact = <M extends Message>(messages: readonly M[]): M[] =>
      messages.map((it) => this.#redactor.redactMessage(it));
    return { tables, refusals: redact(refusals), warnings: redact(warnings), notes: redact(notes) };
  }

  redactRecord(record: SourceRecord): SourceRecord {
    if (record.error === undefined) return record;
    const { metadata } = record;
    return {
      ...record,
      // It can be a getter.
      position: record.position,
      error: this.#redactor.redact(record.error),
      ...metadata && {
        metadata: new Map([...metadata].map(([name, it]) => [name, this.#redactor.redact(it)])),
      },
    };
  }

  async close(): Promise<void> {
    const current = this.#current;
    this.#current = undefined;
    if (current !== undefined) await closeStep(await current.step);
  }

  async #useCurrent<R>(task: (step: T, instance: Instance<T>) => Promise<R>): Promise<R> {
    const instance = this.#current ??= this.#open();
    instance.openUses++;
    try {
      return await task(await instance.step, instance);
    } catch (error) {
      if (this.#current === instance) {
        this.#current = undefined;
        this.#close(instance);
      }
      throw this.#redactError(error);
    } finally {
      if (--instance.openUses === 0 && instance.replaced.signal.aborted) this.#close(instance);
    }
  }

  #check(instance: Instance<T>): Promise<void> {
    return instance.check ??= this.#replaceIfChanged(instance)
      .finally(() => instance.check = undefined);
  }

  /** `old` need not be the current one: a partition keeps running when another one fails. */
  async #replaceIfChanged(old: Instance<T>): Promise<void> {
    if (old.replaced.signal.aborted || !await old.values.haveChanged()) return;
    const isCurrent = this.#current === old;
    // The old one serves meanwhile, so that the path of an `http` source is never missing.
    if (isCurrent) await (this.#current = this.#open()).step.catch(() => {});
    this.#context.logger.info("a referenced file has changed; the step uses the new value", {
      pipeline: this.#context.pipelineId,
      stage: this.#context.stageId,
    });
    old.replaced.abort();
    if (isCurrent && old.openUses === 0) this.#close(old);
  }

  /** Returns a function that stops it. */
  #startWatch(instance: Instance<T>): () => void {
    const watch = instance.watch ??= { abort: new AbortController(), runCount: 0 };
    const run = async () => {
      for (;;) {
        await sleep(this.#context.timers, STEP_LIMITS.secretCheckMs, watch.abort.signal);
        await this.#check(instance);
      }
    };
    if (watch.runCount++ === 0) run().catch(() => {});
    return () => {
      if (--watch.runCount > 0) return;
      watch.abort.abort();
      instance.watch = undefined;
    };
  }

  #open(): Instance<T> {
    const values = new ReferencedValues(this.#context);
    const step = resolveOptions(this.kind, this.options, async (reference, path) => {
      const text = await values.resolve(reference, path);
      // Certificates are public, and a bundle of them would fill the redactor.
      if (/tls\.ca$/.test(path) && /BEGIN CERTIFICATE/.test(text) && !/PRIVATE KEY/.test(text)) {
        return text;
      }
      const namesFile = (path === "path" || path === "file") && "env" in reference;
      this.#redactor.add(text, namesFile ? `$${reference.env}` : undefined);
      return text;
    }).then(async (options) => {
      const refusal = this.#whyRefused?.();
      if (refusal !== undefined) throw new DecisionError(refusal);
      // The schema of the kind has validated the options.
      const step = await this.kind.create(options, this.#context);
      return this.last = step as T;
    });
    return { step, values, replaced: new AbortController(), openUses: 0 };
  }

  #close({ step }: Instance<T>): void {
    // A step that failed may also fail to close.
    step.then(closeStep).catch(() => {});
  }

  #redactError(error: unknown): Error {
    const failureKind = findFailureKind(error);
    const data = findMessage(error) ?? (failureKind && { text: messageOf(error) });
    if (data !== undefined) this.#context.status.report({ kind: "error", ...data, failureKind });
    const message = this.#redactor.redact(messageOf(error));
    if (error instanceof StepUnavailableError) {
      const Kind = [DecisionError, PermanentError].find((it) => error instanceof it);
      const redacted = new (Kind ?? StepUnavailableError)(
        { text: message, failureKind, cause: data?.cause },
        error.results.map((it) => it && this.redactResult(it)),
        error.address,
      );
      redacted.unanswered = error.unanswered;
      return redacted;
    }
    if (error instanceof OptionsError) return new PermanentError(message);
    if (error instanceof ConveyorError) return new ConveyorError(error.code, message);
    return new Error(message);
  }
}

async function closeStep(step: Step | SourceStep): Promise<void> {
  if ("close" in step) await step.close?.();
}
