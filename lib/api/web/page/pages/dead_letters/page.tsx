import type { JSX } from "preact";
import { useLayoutEffect } from "preact/hooks";
import type { DeadLetter, DeadLetterReason } from "../../../../http/api/contract.ts";
import { useLive } from "../../api/live.ts";
import { Notice, Time } from "../../components/basics.tsx";
import { Bones, type Column, List } from "../../components/list.tsx";
import { textOf } from "../../components/payload.tsx";
import { formatCount, formatUnreachable, plural } from "../../format.ts";
import { go, query, setQuery } from "../../state/address.ts";
import { finishedCount } from "../../state/bulk.ts";
import { canChange } from "../../state/session.ts";
import { Filters } from "./filters.tsx";
import { OpenedLetter } from "./opened_letter.tsx";
import { BulkProgress } from "./progress.tsx";
import { choicesOf, countOf, hasUnread, isAt, linkTo, select, selection } from "./selection.ts";
import { useLetters } from "./use_letters.ts";
import { useSearch } from "./use_search.ts";

/** Pushed records can have the same place and error, so the list shows the start of the payload. */
const PREVIEW_CHARS = 60;

/** The width from which the style sheet shows the list beside a dead letter. */
const WIDE = "(min-width: 1000px)";

export function DeadLettersPage(): JSX.Element {
  const { data, error } = useLive("GET /api/dead-letters/reasons", {});
  const { reasons, unreachable_nodes: unreachable = [] } = data ?? {};
  const missesNodes = unreachable.length > 0;
  const { pipeline } = selection.value;
  const largest = choicesOf(reasons ?? [], "pipeline_id")[0]?.value;
  useLayoutEffect(() => {
    if (pipeline === undefined && largest) setQuery({ pipeline: largest }, { replace: true });
  }, [pipeline, largest]);
  return (
    <>
      <div class="row">
        <h1>Dead letters</h1>
        {reasons !== undefined && (reasons.length > 0 || !missesNodes) && (
          <Summary reasons={reasons} missesNodes={missesNodes} />
        )}
      </div>
      <BulkProgress />
      {error !== undefined && (
        <Notice state="blocked" title="Dead letters can't be listed">{error}</Notice>
      )}
      {missesNodes && (
        <Notice state="held" title={formatUnreachable(unreachable)}>
          Its dead letters are listed and counted only from copies, so some can be missing. They can
          be replayed when it is back or removed.
        </Notice>
      )}
      {reasons === undefined && error === undefined && (
        <section class="panel">
          <Bones count={6} />
        </section>
      )}
      {reasons !== undefined && pipeline !== undefined && (
        canChange.value
          ? <Panels reasons={reasons} missesNodes={missesNodes} pipeline={pipeline} />
          : <Counts reasons={reasons} />
      )}
    </>
  );
}

type Props = { readonly reasons: readonly DeadLetterReason[]; readonly missesNodes: boolean };

function Summary({ reasons, missesNodes }: Props): JSX.Element {
  const pipelines = choicesOf(reasons, "pipeline_id").length;
  const kinds = choicesOf(reasons, "reason").length;
  const total = (missesNodes ? "At least " : "") + plural(countOf(reasons), "record");
  const bound = missesNodes || hasUnread(reasons) ? "at least " : "";
  return (
    <span class="muted">
      {reasons.length === 0
        ? "None. Records that fail for good are kept here until you replay or discard them."
        : `${total} in ${plural(pipelines, "pipeline")}${
          canChange.value ? `, for ${bound}${plural(kinds, "reason")}` : ""
        }. They are kept until you replay or discard them.`}
    </span>
  );
}

/** For a reader who may see no payloads. */
function Counts({ reasons }: Pick<Props, "reasons">): JSX.Element {
  return (
    <section class="panel">
      <div class="body">
        {reasons.map(({ pipeline_id, stage_id, count }) => (
          <p key={`${pipeline_id} ${stage_id}`}>
            {plural(count, "record")} {stage_id ? `at stage ${stage_id} of` : "of the deleted"}{" "}
            pipeline {pipeline_id}
          </p>
        ))}
        <p class="muted">Reading dead letters requires the role operator.</p>
      </div>
    </section>
  );
}

function Panels(props: Props & { readonly pipeline: string }): JSX.Element {
  const { reasons, missesNodes, pipeline } = props;
  const { stage, reason, where } = selection.value;
  const ofStage = select(reasons, { pipeline, stage });
  const filter = { pipeline_id: pipeline, stage_id: stage, reason };
  const search = useSearch(where === undefined ? undefined : { ...filter, where });
  const count = search?.letters.length ?? countOf(select(ofStage, { reason }));
  const isPartial = search !== undefined
    ? search.state !== "finished" || search.unreachable.length > 0
    : missesNodes || (reason !== undefined && hasUnread(ofStage));
  const version = search === undefined ? `${countOf(ofStage)} ${finishedCount.value}` : "";
  const { letters: listed, hasMore, error, loadMore } = useLetters(filter, version);
  const letters = search?.letters ?? listed;
  const id = query.value.get("id");
  const opened = id === null
    ? undefined
    : { pipeline_id: pipeline, stage_id: query.value.get("stage") ?? "", id };
  const first = letters?.[0];
  // A later effect could undo a selection that was made meanwhile.
  useLayoutEffect(() => {
    if (id === null && first && matchMedia(WIDE).matches) go(linkTo(first), { replace: true });
  }, [id, first]);
  return (
    <>
      <Filters
        reasons={reasons}
        selected={{ pipeline, stage, reason, where }}
        search={search}
        count={count}
        isPartial={isPartial}
      />
      {error !== "" && <Notice state="blocked" title="These can't be listed">{error}</Notice>}
      <div class={`split letters ${opened ? "opened" : ""}`} style={{ "--cols": "4fr 7fr" }}>
        <section class="panel" aria-labelledby="records">
          <header>
            <h2 id="records">
              {search === undefined
                ? (isPartial ? "At least " : "") + plural(count, "record")
                : plural(count, "match", "matches") + (isPartial ? " so far" : "")}
            </h2>
          </header>
          {letters === undefined ? <Bones count={6} /> : (
            <List
              labelledBy="records"
              columns={COLUMNS}
              rows={letters}
              keyOf={(letter) => `${letter.id} ${letter.stage_id}`}
              isCurrent={(letter) => opened !== undefined && isAt(letter, opened)}
              isHeadHidden
            />
          )}
          {hasMore && search === undefined && (
            <footer>
              <button type="button" class="btn" onClick={loadMore}>
                Show more of {isPartial && "at least "}
                {formatCount(count)}
              </button>
            </footer>
          )}
        </section>
        {opened && (
          <OpenedLetter
            key={JSON.stringify(opened)}
            address={opened}
            letters={letters ?? []}
          />
        )}
      </div>
    </>
  );
}

const COLUMNS: readonly Column<DeadLetter>[] = [
  {
    title: "Record and reason",
    cell: (letter) => (
      <>
        <a class="open" href={linkTo(letter)}>
          <Place record={letter.record} />
        </a>
        <small class="clamp">{letter.stage_id && `${letter.stage_id}: `}{letter.error}</small>
        {canChange.value && (
          <small class="clamp">
            <code>{textOf(letter.record.payload).slice(0, PREVIEW_CHARS)}</code>
          </small>
        )}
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
