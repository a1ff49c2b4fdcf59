/** The sink gives each request an idempotency key. The engine then sets the `branch` of its records. */
export type IdentifiesRequests = {
  context: {
    /**
     * Returns a name that tells the requests of this sink from others with the same record ids. It changes when the
     * pipeline is deleted and applied again, but not with an edit of other stages.
     */
    readonly requestScope?: () => string | undefined;
  };
};
