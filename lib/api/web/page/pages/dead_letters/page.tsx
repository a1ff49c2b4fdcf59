import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import type { DeadLetter, DeadLetterReason } from "../../../../http/api/contract.ts";
import { useLive } from "../../api/live.ts";
import { Notice, Time } from "../../components/basics.tsx";
import { Bones, type Column, List } from "../../components/list.tsx";
import { formatCount, formatUnreachable, plural } from "../../format.ts";
import { addressOf, path, query } from "../../state/address.ts";
import { finishedCount } from "../../state/bulk.ts";
import { Filters } from "./filters.tsx";
import { LetterPanel } from "./letter.tsx";
import { BulkProgress } from "./progress.tsx";
import { choicesOf, countOf, select, selection } from "./selection.ts";
import { useLetters } from "./use_letters.ts";
import { useSearch } from "./use_search.ts";
import { canChange } from "../../state/session.ts";

export function DeadLettersPage(): JSX.Element {
  const { data, error } = useLive("GET /api/dead-letters/reasons", {});
  const { reasons, unreachable_nodes: unreachable = [] } = data ?? {};
  const pipeline = selection.value.pipeline ?? choicesOf(reasons ?? [], "pipeline_id")[0]?.value;
  return (
    <>
      <div class="row">
        <h1>Dead letters</h1>
        {reasons !== undefined && (reasons.length > 0 || unreachable.length === 0) && (
          <Summary reasons={reasons} />
        )}
      </div>
      <BulkProgress />
      {error !== undefined && (
        <Notice state="blocked" title="Dead letters can't be listed">{error}</Notice>
      )}
      {unreachable.length > 0 && (
        <Notice state="held" title={formatUnreachable(unreachable)}>
          Its dead letters are listed only from copies, and aren't counted. They can be replayed
          when it is back or removed.
        </Notice>
      )}
      {reasons === undefined && error === undefined && (
        <section class="panel">
          <Bones count={6} />
        </section>
      )}
      {reasons !== undefined && pipeline !== undefined && (
        canChange.value
          ? <Panels reasons={reasons} pipeline={pipeline} />
          : <Counts reasons={reasons} />
      )}
    </>
  );
}

type Props = { readonly reasons: readonly DeadLetterReason[] };

function Summary({ reasons }: Props): JSX.Element {
  const pipelines = choicesOf(reasons, "pipeline_id").length;
  const kinds = choicesOf(reasons, "reason").length;
  return (
    <span class="muted">
      {reasons.length === 0
        ? "None. Records that fail for good are kept here until you replay or discard them."
        : `${plural(countOf(reasons), "record")} in ${plural(pipelines, "pipeline")}${
          canChange.value ? `, for ${plural(kinds, "reason")}` : ""
        }. They are kept until you replay or discard them.`}
    </span>
  );
}

/** For a reader who may see no payloads. */
function Counts({ reasons }: Props): JSX.Element {
  return (
    <section class="panel">
      <div class="body">
        {reasons.map(({ pipeline_id, stage_id, count }) => (
          <p key={`${pipeline_id} ${stage_id}`}>
            {plural(count, "record")} at stage {stage_id} of pipeline {pipeline_id}
          </p>
        ))}
        <p class="muted">Reading dead letters requires the role operator.</p>
      </div>
    </section>
  );
}

function Panels({ reasons, pipeline }: Props & { readonly pipeline: string }): JSX.Element {
  const { stage, reason, where } = selection.value;
  const count = countOf(select(reasons, { pipeline, stage, reason }));
  const filter = { pipeline_id: pipeline, stage_id: stage, reason };
  const search = useSearch(where === undefined ? undefined : { ...filter, where });
  const version = search === undefined ? `${count} ${finishedCount.value}` : "";
  const { letters: listed, hasMore, error, loadMore } = useLetters(filter, version);
  const letters = search?.letters ?? listed;
  const id = query.value.get("id") ?? undefined;
  const opened = letters?.find((letter) => letter.id === id) ?? (id ? undefined : letters?.[0]);
  useEffect(() => {
    // The buttons of the letter that is gone had the focus.
    if (finishedCount.value === 0 || document.activeElement !== document.body) return;
    document.querySelector<HTMLElement>(".list [aria-current] .open")?.focus();
  }, [opened]);
  return (
    <>
      <Filters reasons={reasons} pipeline={pipeline} selected={selection.value} search={search} />
      {error !== "" && <Notice state="blocked" title="These can't be listed">{error}</Notice>}
      <div class={`split ${id === undefined ? "" : "opened"}`} style={{ "--cols": "4fr 7fr" }}>
        <section class="panel" aria-labelledby="records">
          <header>
            <h2 id="records">
              {search === undefined
                ? plural(count, "record")
                : plural(search.letters.length, "match", "matches") +
                  (search.state === "finished" ? "" : " so far")}
            </h2>
          </header>
          {letters === undefined ? <Bones count={6} /> : (
            <List
              labelledBy="records"
              columns={COLUMNS}
              rows={letters}
              keyOf={(letter) => `${letter.id} ${letter.stage_id}`}
              isCurrent={(letter) => letter === opened}
              isHeadHidden
            />
          )}
          {hasMore && search === undefined && (
            <footer>
              <button type="button" class="btn" onClick={loadMore}>
                Show more of {formatCount(count)}
              </button>
            </footer>
          )}
        </section>
        {opened !== undefined
          ? <LetterPanel key={`${opened.id} ${opened.stage_id}`} letter={opened} />
          : letters !== undefined && (search === undefined || id !== undefined) && (
            <Gone id={id} isEmpty={letters.length === 0 && search === undefined} />
          )}
      </div>
    </>
  );
}

function Gone({ id, isEmpty }: { readonly id: string | undefined; readonly isEmpty: boolean }) {
  return (
    <section class="panel">
      <p class="body muted">
        {isEmpty || id === undefined
          ? "No dead letter is left here."
          : `${id} isn't among those that are listed: it may have been replayed or discarded.`}
      </p>
    </section>
  );
}

const COLUMNS: readonly Column<DeadLetter>[] = [
  {
    title: "Record and reason",
    cell: ({ id, record, error }) => (
      <>
        <a class="open" href={letterAddress(id)}>
          <Place record={record} />
        </a>
        <small class="clamp">{error}</small>
      </>
    ),
  },
  {
    title: "Failed at",
    isNumber: true,
    isMuted: true,
    cell: ({ failed_at: at }) => <Time at={at} precision="seconds" />,
  },
];

function Place({ record }: Pick<DeadLetter, "record">): JSX.Element {
  const { file, line } = record.metadata;
  return file !== undefined && line !== undefined
    ? (
      <>
        {file.split("/").at(-1)} <span class="muted">line {line}</span>
      </>
    )
    : (
      <>
        {record.source_id}/{record.partition} <span class="muted">{record.offset}</span>
      </>
    );
}

function letterAddress(id: string): string {
  return addressOf(path.value, { ...Object.fromEntries(query.value), id });
}
