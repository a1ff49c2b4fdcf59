/**
 * Command lines that do the same as requests, for people who want to repeat them in a terminal. This
 * file has no imports, so that the web page can use it.
 */

const PROGRAM = "conveyor-etl-router";

type Pipeline = { readonly id: string };
type Job = { readonly id: string };
type SeenJob = Job & { readonly revision: number; readonly last_run?: number };
type SeenPipeline = Pipeline & { readonly revision?: number | undefined };
type Stage = SeenPipeline & { readonly stage_id?: string | undefined };
type Cutover = Pipeline & {
  readonly strict?: boolean | undefined;
  readonly accept?: readonly string[] | undefined;
};
type DeadLetters = {
  readonly pipeline_id: string;
  readonly stage_id?: string | undefined;
  readonly reason?: string | undefined;
  readonly where?: string | undefined;
  readonly ids?: readonly string[] | undefined;
  readonly mark?: string | undefined;
  readonly force?: boolean | undefined;
  readonly failed_at?: string | undefined;
};

export const COMMANDS = {
  listProblems: () => command("get", "problems"),
  listPipelines: () => command("get", "pipelines"),
  getPipeline: ({ id }: Pipeline) => command("describe", "pipeline", id),
  enablePipeline: ({ id, revision }: SeenPipeline) =>
    command("enable", "pipeline", id, ...flag("if-revision", revision)),
  disablePipeline: ({ id, revision }: SeenPipeline) =>
    command("disable", "pipeline", id, ...flag("if-revision", revision)),
  pausePipeline: ({ id, stage_id, revision }: Stage) =>
    command("pause", "pipeline", id, ...flag("stage", stage_id), ...flag("if-revision", revision)),
  resumePipeline: ({ id, stage_id, revision }: Stage) =>
    command("resume", "pipeline", id, ...flag("stage", stage_id), ...flag("if-revision", revision)),
  dismissNotices: ({ id }: Pipeline) => command("dismiss", id),
  rereadTable: ({ id, table }: Pipeline & { readonly table: string }) =>
    command("reread", id, table),
  verifyPipeline: ({ id, table, repair }: Pipeline & {
    readonly table?: string | undefined;
    readonly repair?: boolean | undefined;
  }) => command("verify", id, ...(table ? [table] : []), ...(repair ? ["--repair"] : [])),
  planCutover: (input: Cutover) => cutover(input, "--plan"),
  prepareCutover: (input: Cutover) => cutover(input, "--prepare"),
  finishCutover: (input: Cutover) => cutover(input),
  deletePipeline: (
    { id, force, revision, backlog }: SeenPipeline & {
      readonly force: boolean;
      readonly backlog: number;
    },
  ) =>
    command(
      "delete",
      "pipeline",
      id,
      ...(force ? ["--force"] : []),
      ...flag("if-revision", revision),
      ...flag("if-backlog", backlog),
    ),
  tapPipeline: ({ id, stage_id, where }: Stage & { readonly where?: string | undefined }) =>
    command("tap", id, ...(stage_id ? [stage_id] : []), ...flag("where", where)),
  peekPipeline: ({ id, where }: Pipeline & { readonly where?: string | undefined }) =>
    command("peek", id, ...flag("where", where)),
  getRun: ({ id, number }: Job & { readonly number: number }) =>
    command("describe", "job", id, ...flag("run", number)),
  runJob: (job: SeenJob & { readonly from_start: boolean }) =>
    jobCommand("run", job, ...(job.from_start ? ["--from-start"] : [])),
  backfillJob: (job: SeenJob & { readonly from: string; readonly to: string }) =>
    jobCommand("run", job, ...flag("from", job.from), ...flag("to", job.to)),
  cancelJob: ({ id, number }: Job & { readonly number: number }) =>
    command("cancel", "job", id, ...flag("if-run", number)),
  pauseJob: (job: SeenJob) => jobCommand("pause", job),
  resumeJob: (job: SeenJob) => jobCommand("resume", job),
  deleteJob: (job: SeenJob) => jobCommand("delete", job),
  validateManifest: () => command("apply", "-f", "pipeline.yaml", "--dry-run"),
  applyManifest: () => command("apply", "-f", "pipeline.yaml"),
  listDeadLetters: (letters: DeadLetters) => command("dead", "list", ...selection(letters)),
  replayDeadLetters: (letters: DeadLetters) => command("dead", "replay", ...selection(letters)),
  /** The file has the line of `dead export`, with the corrected payload. */
  replayCorrection: ({ pipeline_id, force }: DeadLetters) =>
    command(
      "dead",
      "replay",
      pipeline_id,
      "--from",
      "corrected.jsonl",
      ...(force ? ["--force"] : []),
    ),
  discardDeadLetters: (letters: DeadLetters) => command("dead", "discard", ...selection(letters)),
  getCluster: () => command("status"),
  listServices: () => command("get", "services"),
  getService: ({ name }: { readonly name: string }) => command("get", "services", name),
  listSidecars: () => command("get", "sidecars"),
  listGroups: () => command("get", "groups"),
  listOffsets: ({ source_id }: { readonly source_id?: string | undefined }) =>
    command("get", "offsets", ...(source_id === undefined ? [] : [source_id])),
  saveCheckpoint: (serviceId: string, file: string) =>
    command("get", "checkpoints", serviceId, "--save", file),
  deleteCheckpoint: (serviceId: string, createdAt: string) =>
    command("delete", "checkpoint", serviceId, ...flag("if-created", createdAt)),
  resetOffset: ({ source_id, to, partition, group_id, from }: {
    readonly source_id: string;
    readonly to: string;
    readonly partition?: number | undefined;
    readonly group_id?: string | undefined;
    readonly from?: string | undefined;
  }) =>
    command(
      "offsets",
      "reset",
      source_id,
      "--to",
      to,
      ...flag("partition", partition),
      ...flag("group", group_id),
      ...flag("if-offset", from),
    ),
  deleteOffsets: ({ source_id, partition }: {
    readonly source_id: string;
    readonly partition?: number | undefined;
  }) => command("offsets", "delete", source_id, ...flag("partition", partition)),
} as const;

/** Quotes arguments for a POSIX shell where necessary. */
function command(...args: readonly string[]): string {
  const quoted = args.map((arg) =>
    /^[\w./:@=+,-]+$/.test(arg) ? arg : `'${arg.replaceAll("'", `'\\''`)}'`
  );
  return [PROGRAM, ...quoted].join(" ");
}

function jobCommand(
  name: string,
  { id, revision, last_run }: SeenJob,
  ...flags: readonly string[]
): string {
  return command(
    name,
    "job",
    id,
    ...flags,
    ...flag("if-revision", revision),
    ...flag("if-run", last_run),
  );
}

function flag(name: string, value: string | number | undefined): string[] {
  return value === undefined ? [] : [`--${name}`, String(value)];
}

function cutover({ id, strict, accept = [] }: Cutover, ...flags: readonly string[]): string {
  const accepted = accept.flatMap((name) => flag("accept", name));
  return command("cutover", id, ...flags, ...(strict ? ["--strict"] : []), ...accepted);
}

function selection(letters: DeadLetters): string[] {
  const { pipeline_id, stage_id, ids = [], mark, reason, where, force } = letters;
  return [
    pipeline_id,
    ...(stage_id ? [stage_id] : []),
    ...(mark === undefined ? ids : [mark]),
    ...flag("reason", reason),
    ...flag("where", where),
    ...flag("if-failed", letters.failed_at),
    ...(force ? ["--force"] : []),
  ];
}
