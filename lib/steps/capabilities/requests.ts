import type { StepRecord } from "../../model/record/mod.ts";

/** The sink gives each request an idempotency key. The engine then sets the `branch` of its records. */
export type IdentifiesRequests = {
  context: { readonly requestScope?: () => RequestScope | undefined };
};

/** Tells the requests of a sink from others with the same record ids. An edit of other stages does not change it. */
export type RequestScope = {
  /** The name differs between sinks, and after the pipeline is deleted and applied again. */
  readonly name: string;
  /** Whether a node before feature version 6 may have sent the record, or may send it again. */
  readonly mayPredateContentKeys: (record: StepRecord) => boolean;
};
