import { Buffer } from "node:buffer";
import type { DeadRecord__Output } from "../../../../proto/gen/conveyor_etl/router/DeadRecord.ts";
import type { Message, Millis, Problem } from "../../../base/mod.ts";
import type { JobDeadLetter, NamedOptions } from "../../../loads/mod.ts";
import type { JobListener, JobProgress } from "../../jobs/mod.ts";
import { formatRecordId } from "../../../api/operations/dead_letter_ids.ts";
import { conceal } from "../../../engine/catalog/mod.ts";
import type { PipelineSpec } from "../../../model/pipeline/mod.ts";
import type { StageProblem } from "../../../steps/mod.ts";
import { ProtobufWriter } from "../../../base/protobuf/mod.ts";
import { escapeControlCharacters, formatCount } from "../output/format.ts";
import type { Io } from "../io.ts";
import { formatBytes } from "../records/payload.ts";
import { formatProgress } from "./format_progress.ts";
import { hidesData } from "./hidden_data.ts";
import { formatWarning, type ProblemReport } from "./problem_report.ts";
import { formatReject } from "./reject_line.ts";
import type { RepeatedReasons } from "./repeated_reasons.ts";
import type { RejectStore } from "./rejects_file.ts";

const PROGRESS_INTERVAL_MS: Millis = 500;

/** Shows the progress of a job on standard error, and prints or saves its dead letters. */
export class JobReport implements JobListener {
  deadLetterCount = 0;
  /** Dead letters in the file after a replay. */
  remainingCount: number | undefined;
  readonly #printedBlockages = new Set<string>();
  readonly #startedAt: Millis;
  #shownAt: Millis;

  /** Without `repeats`, no dead letter is printed. */
  constructor(
    private readonly io: Io,
    private readonly specs: readonly PipelineSpec[],
    private readonly rejects: RejectStore | undefined,
    private readonly repeats: RepeatedReasons | undefined,
    private readonly problems: ProblemReport,
    /** What to do after dead letters are corrected. */
    private readonly replayRemedy: string = "run with --replay",
    private readonly passProgress: JobListener["onProgress"] = () => {},
  ) {
    this.#startedAt = this.#shownAt = io.clock.monotonic();
  }

  onProgress(progress: JobProgress): void {
    this.passProgress(progress);
    const now = this.io.clock.monotonic();
    if (now - this.#shownAt < PROGRESS_INTERVAL_MS) return;
    this.#shownAt = now;
    this.problems.progress.show(formatProgress(progress, now - this.#startedAt));
  }

  onWarning(problem: StageProblem): void {
    this.problems.warn(problem);
  }

  onBlocked(problem: Problem): void {
    const line = formatWarning(problem);
    if (!this.#printedBlockages.has(line)) this.problems.printErrors(line);
    this.#printedBlockages.add(line);
  }

  onError(stageId: string, { options }: Message): void {
    this.problems.expectError({ stageId, options });
  }

  onNote(text: string, named?: NamedOptions): void {
    const lines = text.split("\n").map((line) => `${escapeControlCharacters(line)}\n`);
    this.problems.print(lines.join(""), named);
  }

  async onDeadLetters(letters: readonly JobDeadLetter[]): Promise<void> {
    const decoded = await decodeLetters(letters.map(({ encoded }) => encoded));
    this.#printLetters(decoded);
    await this.rejects?.append(decoded.map((it, i) => formatReject(it, letters[i]!)));
    this.deadLetterCount += letters.length;
  }

  /** Says what has become of the dead letters. `oldCount` is the number of those that earlier runs have left. */
  end(oldCount: number): void {
    this.problems.endWarnings();
    const { io, rejects, deadLetterCount, remainingCount } = this;
    if (remainingCount !== undefined) {
      io.err(`${formatCount(remainingCount, "dead letter")} left in ${rejects?.path}\n`);
      if (remainingCount === 0) return;
      return io.err(
        "the field error has each reason; a replay ignores the options of the source\n",
      );
    }
    if (oldCount > 0) {
      io.err(
        `${rejects?.path} has ${formatCount(oldCount, "dead letter")} of earlier runs; ` +
          `${rejects?.discardRemedy}, or after a correction, ${this.replayRemedy}\n`,
      );
    }
    if (deadLetterCount === 0) return;
    const summary = this.repeats?.summary ?? "";
    io.err(summary);
    const count = formatCount(deadLetterCount, "dead letter");
    if (rejects !== undefined) {
      const remedy = rejects.isRegular ? `; after a correction, ${this.replayRemedy}` : "";
      io.err(`${count} added to ${rejects.path}${remedy}\n`);
    } else if (this.specs.some(hidesData)) {
      io.err("to get all of them with their hidden values, run with --rejects FILE\n");
    } else if (summary !== "") {
      io.err("to get all of them, run with --rejects FILE\n");
    }
  }

  #printLetters(letters: readonly DeadRecord__Output[]): void {
    const { repeats } = this;
    if (repeats === undefined) return this.problems.forgetErrors();
    const printed = letters.map((it) => describeLetter(it, this.specs)).filter((
      { stage, reason },
    ) => repeats.add(stage, reason));
    this.problems.printErrors(
      printed.map(({ place, stage, reason, payload }) =>
        `${place}: ${stage}: ${reason}\n  ${formatBytes(payload)}\n`
      ).join(""),
    );
  }
}

async function decodeLetters(
  encoded: readonly Uint8Array[],
): Promise<readonly DeadRecord__Output[]> {
  const { loadProtos } = await import("../../../api/grpc/rpc/protos.ts");
  const writer = new ProtobufWriter(encoded.reduce((sum, { length }) => sum + length + 16, 0));
  for (const letter of encoded) writer.bytes(1, letter);
  return loadProtos().admin.ListDeadRecords.responseDeserialize(Buffer.from(writer.finish()))
    .records;
}

function describeLetter(
  { record, pipeline_id, stage_id, error }: DeadRecord__Output,
  specs: readonly PipelineSpec[],
): Readonly<Record<"place" | "stage" | "reason", string>> & { readonly payload: Uint8Array } {
  const { file, line } = record?.metadata ?? {};
  const place = file !== undefined && line !== undefined
    ? `${file}:${line}`
    : formatRecordId(record?.id);
  // The errors of a source begin with the place.
  const reason = error.startsWith(`${place}: `) ? error.slice(place.length + 2) : error;
  const payload = record?.payload ?? new Uint8Array();
  const metadata = new Map(Object.entries(record?.metadata ?? {}));
  const spec = specs.find(({ id }) => id === pipeline_id);
  const concealed = spec && conceal(spec, stage_id, { payload, metadata });
  return {
    place: escapeControlCharacters(place),
    stage: escapeControlCharacters(`${pipeline_id}/${stage_id}`),
    reason: escapeControlCharacters(reason),
    payload: concealed === undefined ? payload : Buffer.from(concealed.payload),
  };
}
