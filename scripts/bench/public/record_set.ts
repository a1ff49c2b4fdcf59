/** A set of public records, and the same three jobs in the languages of the compared programs. */

export const JOB_KINDS = ["filter", "keep", "edit"] as const;

export type JobKind = typeof JOB_KINDS[number];

export type Work<Parsed> = {
  readonly steps: readonly object[];
  /** Bento's Bloblang. */
  readonly mapping: string;
  /** The step of the plain script. It returns undefined to drop the record. */
  script(record: Parsed): object | undefined;
};

export type RecordSet<Parsed = unknown> = {
  readonly name: string;
  readonly title: string;
  /** An npm package with its exact version. */
  readonly npmPackage: { readonly name: string; readonly version: string };
  /** Lines of the input file, into which the records are repeated. */
  readonly lines: number;
  /** `readJson` parses a file of the package. */
  extract(readJson: <Content>(path: string) => Content): readonly object[];
  readonly jobs: Readonly<Record<JobKind, Work<Parsed>>>;
};
