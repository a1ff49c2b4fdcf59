/** One transaction for all writes of a job, in a database that can also take back changes of tables. */
import { Semaphore } from "../../../base/concurrency.ts";
import { messageOf } from "../../../base/mod.ts";
import { PermanentError, StepUnavailableError } from "../../../steps/step.ts";

/** Commits unless `body` throws. */
export type Begin<S> = (body: (session: S) => Promise<void>) => Promise<void>;

type Savepoints<S> = { attempt<T>(body: (session: S) => Promise<T>): Promise<T> };

type Open<S> = {
  readonly session: S;
  /** Returns when the transaction has ended. */
  readonly end: (commits: boolean) => Promise<void>;
};

export class HeldTransaction<S extends Savepoints<S>> {
  readonly #turn = new Semaphore(1);
  #open: Open<S> | undefined;
  #hasWritten = false;
  /** Set when writes are lost whose records count as delivered. */
  #loss: PermanentError | undefined;

  constructor(private readonly begin: Begin<S>) {}

  /** Runs `body` behind a savepoint. */
  run<T>(body: (session: S) => Promise<T>): Promise<T> {
    return this.#turn.run(async () => {
      if (this.#loss !== undefined) throw this.#loss;
      const { session } = this.#open ??= await this.#start();
      let refusal: unknown;
      try {
        const result = await session.attempt((inner) =>
          body(inner).catch((error: unknown) => Promise.reject(refusal = error))
        );
        this.#hasWritten = true;
        return result;
      } catch (error) {
        const isOutage = error instanceof StepUnavailableError &&
          !(error instanceof PermanentError);
        if (error === refusal && !isOutage) throw error;
        await this.#end(false);
        if (!this.#hasWritten) throw error;
        throw this.#loss = new PermanentError(
          `${messageOf(error)}; that has ended the transaction of replace, so run the job again`,
        );
      }
    });
  }

  commit(): Promise<void> {
    return this.#turn.run(() => this.#loss ? Promise.reject(this.#loss) : this.#end(true));
  }

  /** Takes back what is not committed. */
  close(): Promise<void> {
    return this.#turn.run(() => this.#end(false));
  }

  #start(): Promise<Open<S>> {
    const started = Promise.withResolvers<Open<S>>();
    const decided = Promise.withResolvers<boolean>();
    const end = (commits: boolean): Promise<void> => {
      decided.resolve(commits);
      return commits ? ended : ended.catch(() => {});
    };
    const ended = this.begin(async (session) => {
      started.resolve({ session, end });
      if (!await decided.promise) throw new Error("the job has not succeeded");
    });
    ended.catch(started.reject);
    return started.promise;
  }

  async #end(commits: boolean): Promise<void> {
    const open = this.#open;
    this.#open = undefined;
    await open?.end(commits);
  }
}
