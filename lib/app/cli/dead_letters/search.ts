import type { SearchDeadRecordsRequest } from "../../../../proto/gen/conveyor_etl/router/SearchDeadRecordsRequest.ts";
import type { SearchDeadRecordsResponse__Output } from "../../../../proto/gen/conveyor_etl/router/SearchDeadRecordsResponse.ts";
import { loadProtos } from "../../../api/grpc/rpc/protos.ts";
import type { ClusterClient } from "../client.ts";
import { formatCount } from "../output/format.ts";
import type { Io } from "../io.ts";
import { findPipeline } from "../pipelines/pipelines.ts";
import { ProgressLine } from "../output/progress.ts";
import { SearchReport } from "../records/search_report.ts";

const METHODS = {
  found: "SearchDeadRecords",
  requeued: "ReplayMatchingDeadRecords",
  discarded: "DiscardMatchingDeadRecords",
} as const;

/** The calls of a command with `--where` or a mark, and their progress. */
export class Search {
  readonly #report = new SearchReport();
  readonly #progress: ProgressLine;
  #matched = 0;
  #total: number | undefined;

  constructor(private readonly where: string, private readonly io: Io) {
    this.#progress = new ProgressLine(io);
  }

  /** For `--output json`. */
  get data(): Record<string, unknown> {
    const { searched, failed, firstError } = this.#report;
    return { search: { searched, failed, first_error: firstError } };
  }

  /** Searches the part that follows `request.after`. */
  async call(
    client: ClusterClient,
    effect: keyof typeof METHODS,
    request: SearchDeadRecordsRequest,
  ): Promise<SearchDeadRecordsResponse__Output> {
    this.#total ??= await countDeadLetters(client, request);
    const { searched } = this.#report;
    const total = formatCount(Math.max(this.#total, searched), "dead letter");
    this.#progress.show(`${searched} of ${total} searched, ${this.#matched} ${effect}`);
    try {
      const method = loadProtos().admin[METHODS[effect]];
      const part = await client.call(method, { ...request, limit: 0, where: this.where });
      this.#report.add(part.counts);
      this.#matched += Number(part.matched);
      return part;
    } finally {
      this.#progress.clear();
    }
  }

  /** The expression is then most likely wrong. */
  get hasFailedForAll(): boolean {
    return this.#report.hasFailedForAll;
  }

  printWarnings(): void {
    const { warnings } = this.#report;
    if (warnings !== "") this.io.err(warnings);
  }
}

async function countDeadLetters(
  client: ClusterClient,
  { pipeline_id = "", stage_id = "" }: SearchDeadRecordsRequest,
): Promise<number> {
  const stages = (await findPipeline(client, pipeline_id))?.status?.stage_statuses ?? {};
  return Object.entries(stages).filter(([id]) => stage_id === "" || id === stage_id)
    .reduce((sum, [, { records_dead }]) => sum + Number(records_dead), 0);
}
