/** The one check that all ways into a node pass. */
export interface Admission {
  /** Why the node takes no new work; undefined if it does. */
  overloadReason(): string | undefined;
  /**
   * Reserves memory, if `laterBytes` would fit as well. A request that cannot finish is then refused early, and a
   * slow client holds only what it has sent. Throws ConveyorError `resource_exhausted`.
   */
  reserve(bytes: number, laterBytes?: number): void;
  /** Returns the most that one request could reserve on the idle node. */
  capacityBytes(): number;
  release(bytes: number): void;
  /** Reports garbage, such as a refused body. */
  discard(bytes: number): void;
}

export const ADMIT_ALL: Admission = {
  overloadReason: () => undefined,
  reserve: () => {},
  capacityBytes: () => Infinity,
  release: () => {},
  discard: () => {},
};
