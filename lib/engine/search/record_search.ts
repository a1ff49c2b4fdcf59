import { type Clock, invalidArgument, PIPELINE_LIMITS } from "../../base/mod.ts";
import {
  compileExpression,
  type ConditionRecord,
  EvaluationContext,
  type Evaluator,
  findMistake,
} from "../../model/expressions/mod.ts";
import type { ProtobufWriter } from "../../base/protobuf/mod.ts";
import { truncateError } from "../store/dead_letter_info.ts";

/** As `router.SearchCounts`. Nodes exchange this type as JSON. */
export type SearchCounts = {
  readonly searched: number;
  readonly failed: number;
  readonly firstError: string;
  readonly unsearched: number;
};

export const NO_COUNTS: SearchCounts = { searched: 0, failed: 0, firstError: "", unsearched: 0 };

/** Throws `invalid_argument`. */
export function compileWhere(where: string): Evaluator<boolean> {
  const compiled = compileExpression(where, { instructions: PIPELINE_LIMITS.pipelineInstructions });
  if (!compiled.ok) throw invalidArgument([{ path: "where", message: compiled.error }]);
  const mistake = findMistake(where);
  if (mistake !== undefined) throw invalidArgument([{ path: "where", message: mistake }]);
  return compiled.value;
}

/** Evaluates an expression on records. One for which it fails is counted, and does not match. */
export class RecordSearch {
  readonly #evaluate: Evaluator<boolean>;
  #counts = { ...NO_COUNTS };

  constructor(where: string, private readonly clock: Clock) {
    this.#evaluate = compileWhere(where);
  }

  get counts(): SearchCounts {
    return { ...this.#counts };
  }

  /** Returns the counts, and starts again at 0. */
  takeCounts(): SearchCounts {
    const counts = this.#counts;
    this.#counts = { ...NO_COUNTS };
    return counts;
  }

  /** `record` is undefined if it is damaged. */
  matches(record: ConditionRecord | undefined): boolean {
    this.#counts.searched++;
    try {
      if (record === undefined) throw new Error("the record is damaged on disk");
      return this.#evaluate(new EvaluationContext(record, this.clock.wall()));
    } catch (error) {
      this.#counts.failed++;
      this.#counts.firstError ||= truncateError(
        error instanceof Error ? error.message : `${error}`,
      );
      return false;
    }
  }

  /** Counts a record that another filter has excluded. */
  exclude(): void {
    this.#counts.searched++;
  }

  skip(count: number): void {
    this.#counts.unsearched += count;
  }
}

export function sumCounts(parts: readonly SearchCounts[]): SearchCounts {
  return parts.reduce((sum, part) => ({
    searched: sum.searched + part.searched,
    failed: sum.failed + part.failed,
    firstError: sum.firstError || part.firstError,
    unsearched: sum.unsearched + part.unsearched,
  }), NO_COUNTS);
}

export function writeCounts(writer: ProtobufWriter, field: number, counts: SearchCounts): void {
  writer.message(field, () => {
    writer.number(1, counts.searched);
    writer.number(2, counts.failed);
    writer.string(3, counts.firstError);
    writer.number(4, counts.unsearched);
  });
}
