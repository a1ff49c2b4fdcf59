import type { Written } from "../options/written.ts";

/** The source takes part in reading the sample files of `test`. */
export type Samples = {
  traits: {
    /** Returns the options that read a sample file. Exactly one source declares this, and reads all samples. */
    readonly options?: (path: string) => Written;
    /** Splits a sample into records, for a source whose samples can be whole responses. */
    readonly items?: (json: string, written: Written) => SampleItems;
  };
};

type SampleItems = { readonly items: readonly string[]; readonly warning?: string };
