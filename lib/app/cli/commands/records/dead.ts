import type { DeadRecord__Output } from "../../../../../proto/gen/conveyor_etl/router/DeadRecord.ts";
import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import {
  addPart,
  type ChangeTally,
  describeChange,
  findDeadLetters,
  formatDeadLetterIds,
  NO_DISCARDS,
  requireFailedAt,
} from "../../../../api/operations/mod.ts";
import { CLI_LIMITS } from "../../../../base/mod.ts";
import { readTimeGuard } from "../../action_flags.ts";
import { type ClusterClient, withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { batchCorrections } from "../../dead_letters/batch_corrections.ts";
import { type Correction, parseCorrections } from "../../dead_letters/corrections.ts";
import { deadLetterData } from "../../dead_letters/dead_letter_data.ts";
import { exportLines } from "../../dead_letters/export_lines.ts";
import {
  checkComplete,
  checkFound,
  readDeadLetters,
} from "../../dead_letters/read_dead_letters.ts";
import { Replay } from "../../dead_letters/replay.ts";
import { Search } from "../../dead_letters/search.ts";
import { type Selection, selectionOf } from "../../dead_letters/selection.ts";
import { showDeadLetter } from "../../dead_letters/show_dead_letter.ts";
import { CommandError, EXIT, UsageError } from "../../errors.ts";
import { formatCount, formatTime } from "../../output/format.ts";
import type { Io } from "../../io.ts";
import { printResult } from "../../output/output.ts";
import { formatTable } from "../../output/table.ts";
import { formatBytes } from "../../records/payload.ts";
import { whereOf } from "../../records/search_report.ts";

/** `dead export` has all of them. */
const MAX_LISTED = 1_000;
/** UTF-16 units of a column. */
const COLUMN_LENGTH = 80;

type Action = (
  client: ClusterClient,
  selection: Selection,
  invocation: Invocation,
  io: Io,
) => Promise<number>;

const ACTIONS: Readonly<Record<string, Action>> = {
  list,
  show,
  export: exportDeadLetters,
  replay,
  discard,
};

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const [name = ""] = invocation.args;
  const action = ACTIONS[name] ?? list;
  if (invocation.from !== undefined && action !== replay) {
    throw new UsageError("--from: is for dead replay only");
  }
  for (const flag of action === replay ? [] : ["force", "committed"] as const) {
    if (invocation[flag]) throw new UsageError(`--${flag}: is for dead replay only`);
  }
  const selection = selectionOf(invocation);
  if (selection.pipeline_id === "" && invocation.from === undefined) {
    throw new UsageError("PIPELINE: is missing");
  }
  const where = whereOf(invocation);
  if (where !== undefined && (selection.ids.length > 0 || invocation.from !== undefined)) {
    throw new UsageError("--where: cannot be combined with an ID or --from");
  }
  const isChange = action === replay || action === discard;
  const { mark } = selection;
  if (mark && (!isChange || selection.ids.length > 0 || invocation.from !== undefined)) {
    throw new UsageError("MARK: is for dead replay and dead discard, without an ID or --from");
  }
  const failedAt = readTimeGuard("if-failed", invocation);
  if (failedAt !== undefined && selection.ids.length === 0) {
    throw new UsageError("--if-failed: needs an ID");
  }
  const search = (where ?? mark) === undefined ? undefined : new Search(where ?? "", io);
  try {
    const code = await withClient(invocation.servers, io, async (client) => {
      if (failedAt !== undefined) {
        requireFailedAt(await findDeadLetters(client, selection), selection.ids, failedAt);
      }
      return await action(client, { ...selection, search }, invocation, io);
    });
    return isChange && search?.hasFailedForAll ? EXIT.failure : code;
  } finally {
    search?.printWarnings();
  }
}

async function list(
  client: ClusterClient,
  selection: Selection,
  invocation: Invocation,
  io: Io,
): Promise<number> {
  const records: DeadRecord__Output[] = [];
  let hasMore = false;
  let failure: CommandError | undefined;
  try {
    for await (const record of readDeadLetters(client, selection)) {
      hasMore = records.length === MAX_LISTED;
      if (hasMore) break;
      records.push(record);
    }
  } catch (error) {
    // A node is away: those of the others help too.
    if (!(error instanceof CommandError) || records.length === 0) throw error;
    failure = error;
  }
  await checkFound(client, selection, records.length);
  const ids = formatDeadLetterIds(records);
  const { output } = invocation;
  const data = output === "table" ? [] : records.map((it, i) => deadLetterData(it, output, ids[i]));
  const { search } = selection;
  const empty = search === undefined ? "no dead letters" : "no dead letter matches";
  printResult(
    io,
    invocation,
    { records: data, ...search?.data },
    () => formatList(records, ids, empty),
  );
  if (hasMore) io.err(`Only the first ${MAX_LISTED} are listed; "dead export" prints all.\n`);
  if (failure !== undefined) {
    throw new CommandError(`the list may be incomplete: ${failure.message}`);
  }
  return EXIT.ok;
}

function formatList(
  records: readonly DeadRecord__Output[],
  ids: readonly string[],
  empty: string,
): string {
  const places = records.map(({ record }) => {
    const { file, line } = record?.metadata ?? {};
    return file === undefined || line === undefined ? "" : `${file}:${line}`;
  });
  const ifPlaces = (cell = "") => places.some(Boolean) ? [cell] : [];
  return formatTable(
    ["RECORD", ...ifPlaces("READ FROM"), "STAGE", "ATTEMPTS", "FAILED AT", "REASON", "PAYLOAD"],
    records.map(({ record, stage_id, attempts, failed_at, error }, i) => [
      ids[i] ?? "",
      ...ifPlaces(places[i]),
      stage_id,
      String(attempts),
      formatTime(failed_at),
      error.length > COLUMN_LENGTH ? `${error.slice(0, COLUMN_LENGTH)}…` : error,
      formatBytes(record?.payload ?? new Uint8Array(), COLUMN_LENGTH),
    ]),
    empty,
  );
}

async function show(
  client: ClusterClient,
  selection: Selection,
  invocation: Invocation,
  io: Io,
): Promise<number> {
  if (selection.ids.length === 0) throw new UsageError("ID: is missing; dead list prints the IDs");
  const { letters, unreachableNodes } = await findDeadLetters(client, selection);
  for (const [i, letter] of letters.entries()) {
    if (i > 0 && invocation.output === "table") io.out("\n");
    showDeadLetter(letter, invocation, io);
  }
  checkComplete(selection, letters.length, unreachableNodes);
  await checkFound(client, selection, letters.length);
  return EXIT.ok;
}

async function exportDeadLetters(
  client: ClusterClient,
  selection: Selection,
  _invocation: Invocation,
  io: Io,
): Promise<number> {
  let count = 0;
  for await (const line of exportLines(client, selection)) {
    io.out(`${line}\n`);
    count++;
  }
  await checkFound(client, selection, count);
  io.err(`${formatCount(count, "dead letter")} exported\n`);
  return EXIT.ok;
}

async function replay(
  client: ClusterClient,
  given: Selection,
  invocation: Invocation,
  io: Io,
): Promise<number> {
  const corrections = readCorrections(given, invocation, io);
  const selection = { ...given, pipeline_id: given.pipeline_id || pipelineOf(corrections) };
  const { pipeline_id, ids } = selection;
  const requests = corrections === undefined
    ? [await requestFor(client, selection)]
    : batchCorrections(selection, corrections);
  const expected = corrections?.length ?? (ids.length > 0 ? ids.length : undefined);
  const { force, committed } = invocation;
  const tally = await new Replay(client, pipeline_id, io, selection.search)
    .run(requests.map((request) => ({ ...request, force, committed })), expected);
  const { count: replayed, failed, waiting } = tally;
  const isMissing = expected !== undefined && replayed < expected;
  await printChange(client, selection, tally, { replayed, failed, waiting }, invocation, io);
  if (isMissing) {
    throw new CommandError(`${formatCount(expected - replayed, "record")} not found`);
  }
  return failed > 0 ? EXIT.failure : EXIT.ok;
}

/** Throws if an id names several records. */
async function requestFor(client: ClusterClient, selection: Selection) {
  const { exact } = await findDeadLetters(client, selection);
  return { ...selection, ...exact, after: selection.mark ?? "" };
}

function pipelineOf(corrections: readonly Correction[] = []): string {
  const [id, other] = new Set(corrections.map(({ pipelineId }) => pipelineId));
  if (id && other === undefined) return id;
  throw new UsageError("PIPELINE: is missing, and the lines of the file do not name the same one");
}

function readCorrections({ ids, reason }: Selection, { from }: Invocation, io: Io) {
  if (from === undefined) return undefined;
  if (ids.length > 0) throw new UsageError("ID: cannot be combined with --from");
  if (reason !== "") throw new UsageError("--reason: cannot be combined with --from");
  const content = io.readFile(from);
  if (content === undefined) throw new CommandError(`${from}: no such file`);
  return parseCorrections(from, content);
}

async function discard(
  client: ClusterClient,
  selection: Selection,
  invocation: Invocation,
  io: Io,
): Promise<number> {
  const { DiscardDeadRecords } = loadProtos().admin;
  const request = await requestFor(client, selection);
  const { search } = selection;
  const limit = CLI_LIMITS.replayedRecords;
  let tally = NO_DISCARDS;
  let { after } = request;
  do {
    const part = search === undefined
      ? await client.call(DiscardDeadRecords, { ...request, limit, after })
      : await search.call(client, "discarded", { ...request, after });
    const count = Number("matched" in part ? part.matched : part.discarded);
    tally = addPart(tally, count, part.unreachable_nodes);
    after = part.next;
  } while (after !== "");
  await printChange(client, selection, tally, { discarded: tally.count }, invocation, io);
  return EXIT.ok;
}

/** Throws CommandError if nodes did not respond, unless all selected dead letters were found on others. */
async function printChange(
  client: ClusterClient,
  selection: Selection,
  tally: ChangeTally,
  counts: Readonly<Record<string, number>>,
  invocation: Invocation,
  io: Io,
): Promise<void> {
  const { pipeline_id, ids, search } = selection;
  const { result, waiting, absent } = describeChange(tally);
  if (absent === "") await checkFound(client, selection, tally.count);
  printResult(io, invocation, { pipeline_id, ...counts, ...search?.data }, () => result);
  if (waiting !== "") io.err(`${waiting}\n`);
  const isAllFound = ids.length > 0 && tally.count >= ids.length;
  if (absent !== "" && !isAllFound) throw new CommandError(absent);
}
