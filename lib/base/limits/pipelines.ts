import { REQUEST_LIMITS } from "./requests.ts";
import { KIB, MIB } from "./units.ts";

/** Limits of pipeline definitions. Above them a request fails with INVALID_ARGUMENT. */
export const PIPELINE_LIMITS = {
  /** `alerts.silence` and `alerts.lag`. */
  alertMs: 366 * 86_400_000,
  /** Pipelines in the cluster. Above it a request fails with RESOURCE_EXHAUSTED. */
  pipelines: 10_000,
  /** Paused partitions of a pipeline. With one more, the whole stage pauses. */
  pausedPartitions: 100,
  stages: 1_000,
  edges: 10_000,
  /** Routing rules of all stages. */
  rules: 10_000,
  /** Target stages per routing rule. */
  ruleTargets: 1_000,
  /** The same as the partitions of a group. */
  parallelism: 4_096,
  /** Records per batch that a stage may ask for. */
  batchRecords: 10_000,
  /** How long a stage may let records wait for a fuller batch. */
  batchWaitMs: 60_000,
  /** Rate limit of a stage. */
  recordsPerSecond: 1_000_000,
  /** Records that a pipeline may buffer: the same as the limit of `buffer.max_total_records`. */
  bufferedRecords: 1_000_000_000,
  /** Entries of a stage's config. */
  configEntries: 256,
  /** UTF-8 bytes of a value in a stage's config. */
  configValueBytes: 64 * KIB,
  /** Bytes of one pipeline in the replicated state, measured on its encoded request. */
  bytes: 1 * MIB,
  conditionDepth: 32,
  /** Conditions per pipeline, including nested ones. */
  conditions: 1_000,
  /** UTF-16 units of a CEL expression. Parsing does not yield, so this bounds a pause. */
  expressionLength: 4 * KIB,
  /** UTF-16 units of all expressions of a pipeline. */
  expressionsLength: 64 * KIB,
  expressionNodes: 1_000,
  expressionDepth: 64,
  /**
   * Cost limit of one evaluation. A step takes up to 0.2 µs: reading 16 characters or bytes is one
   * step, evaluating a node within a comprehension `stepsPerNode`, since it may throw.
   */
  expressionSteps: 200_000,
  /** Cost limit of all conditions of one record at one stage. Above it a condition cannot be evaluated. */
  recordSteps: 500_000,
  /** Steps, over any number of records, after which other work runs. */
  sliceSteps: 250_000,
  stepsPerNode: 20,
  /** UTF-16 units of a regular expression. */
  patternLength: 512,
  /** Instructions of a compiled regular expression, in which repeats are expanded. */
  patternInstructions: 2_000,
  /** Instructions of all regular expressions of a pipeline; compiling one takes about 10 µs. */
  pipelineInstructions: 20_000,
  /** Estimated instructions above which a pattern is not compiled. The estimate is high. */
  patternEstimate: 8_000,
  /** Instructions times characters of one search: about 50 ms. */
  searchSteps: 1_000_000,
  retries: 10_000,
  backoffMs: 86_400_000,
  /** Validation errors that are listed; the others are counted. */
  errors: 1_000,
} as const;

/** Limits of the manifests that one command reads. */
export const MANIFEST_LIMITS = {
  /** Bytes per file. */
  fileBytes: 1 * MIB,
  /** Bytes of all files. */
  totalBytes: 8 * MIB,
  files: 1_000,
  /** YAML documents in all files. */
  documents: 10_000,
  /** Values that the aliases of one document expand to: a few lines can expand to billions. */
  aliasedValues: 100,
  /** Nested lists and maps. */
  depth: 64,
  /** UTF-8 bytes of a name, which becomes the name of a service. */
  nameBytes: REQUEST_LIMITS.idBytes,
  /** Validation errors that are listed; the others are counted. */
  errors: 100,
} as const;
