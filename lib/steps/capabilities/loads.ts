import type { Written } from "../options/written.ts";

/** A job does not run the source. The source offers its files or tables, and the job reads them. */
export type Loads = {
  /**
   * Returns what the source offers; undefined if these options make it a stream, as for a log. A job with a data
   * directory keeps a list of loads of all but `spooled` files, which no later run can read.
   */
  traits: (written: Written) => "files" | "spooled" | "table" | "tables" | undefined;
  methods: {
    /** The offer is valid until `cleanUp` is disposed. */
    offer(signal: AbortSignal, cleanUp: AsyncDisposableStack): Promise<Offer>;
  };
};

/** `FileOffer` in `formats` and `TableOffer` in `databases` have the other fields. */
export type Offer = { readonly kind: "files" | "tables" };
