import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { DeadLetterReason } from "../../../../http/api/contract.ts";
import { messageOf } from "../../api/errors.ts";
import { WhereForm } from "../../components/where.tsx";
import { formatCount } from "../../format.ts";
import { ask } from "../../state/actions.ts";
import { setQuery } from "../../state/address.ts";
import { type ChangeKind, isBusy } from "../../state/bulk.ts";
import { prepareBulkAction } from "./actions.ts";
import { correctedLetters } from "./corrections.ts";
import { SearchProgress } from "./search_progress.tsx";
import {
  type Choice,
  choicesOf,
  countOf,
  hasUnread,
  linkTo,
  select,
  type Selection,
} from "./selection.ts";
import type { Search } from "./use_search.ts";

type Props = {
  readonly reasons: readonly DeadLetterReason[];
  readonly selected: Selection & { readonly pipeline: string };
  readonly search: Search | undefined;
  /** How many are selected, as far as that is known. */
  readonly count: number;
  readonly isPartial: boolean;
};

/** Chooses dead letters, and replays or discards all that are chosen. */
export function Filters({ reasons, selected, search, count, isPartial }: Props): JSX.Element {
  const { pipeline, stage, reason } = selected;
  const ofPipeline = select(reasons, { pipeline });
  const ofStage = select(ofPipeline, { stage });
  const amount = count > 0 || !isPartial
    ? ` ${isPartial ? "at least " : ""}${formatCount(count)}`
    : "";
  const { counting, error, start } = useQuestion(selected);
  const corrected = correctedLetters.value.filter(({ pipeline_id }) => pipeline_id === pipeline);
  const isIdle = !isBusy.value && counting === undefined && corrected.length === 0 && count > 0;
  return (
    <section class="panel filters" aria-label="Filter">
      <header>
        <Choose
          label="Pipeline or job"
          value={pipeline}
          choices={choicesOf(reasons, "pipeline_id")}
          onChange={(value) =>
            setQuery({ pipeline: value, at: undefined, reason: undefined, id: undefined })}
        />
        <Choose
          label="Stage"
          value={stage}
          all="All stages"
          choices={choicesOf(ofPipeline, "stage_id")}
          onChange={(value) => setQuery({ at: value, reason: undefined, id: undefined })}
        />
        <Choose
          label="Reason"
          class="long"
          value={reason}
          all="All reasons"
          choices={choicesOf(ofStage, "reason")}
          isPartial={hasUnread(ofStage)}
          onChange={(value) => setQuery({ reason: value, id: undefined })}
        />
        <div class="row push">
          <button
            type="button"
            class="btn risk"
            disabled={!isIdle}
            onClick={() => start("discard")}
          >
            {counting === "discard" ? "Counting" : `Discard${amount}`}…
          </button>
          <button type="button" class="btn" disabled={!isIdle} onClick={() => start("replay")}>
            {counting === "replay" ? "Counting" : `Replay${amount}`}…
          </button>
        </div>
      </header>
      {error !== "" && <p role="alert" class="gaps why" data-state="blocked">{error}</p>}
      {corrected.map((letter) => (
        <p key={linkTo(letter)} class="gaps why" data-state="paused">
          Replay or drop your correction of <a href={linkTo(letter)}>{letter.id}</a>{" "}
          before you replay or discard all.
        </p>
      ))}
      <WhereForm onSearch={() => search?.restart()} />
      {search !== undefined && <SearchProgress search={search} total={countOf(ofStage)} />}
    </section>
  );
}

type Question = {
  readonly counting: ChangeKind | undefined;
  readonly error: string;
  readonly start: (kind: ChangeKind) => void;
};

/** Counts the selected dead letters, then asks about them. Another selection ends the count. */
function useQuestion(selected: Props["selected"]): Question {
  const key = JSON.stringify(selected);
  const [asked, setAsked] = useState<{ kind: ChangeKind; key: string }>();
  const [error, setError] = useState("");
  const counting = asked?.key === key ? asked.kind : undefined;
  useEffect(() => setError(""), [key]);
  useEffect(() => {
    if (counting === undefined) return setAsked(undefined);
    const controller = new AbortController();
    setError("");
    prepareBulkAction(counting, selected, controller.signal)
      .then(ask, (cause) => controller.signal.aborted || setError(messageOf(cause)))
      .finally(() => setAsked(undefined));
    return () => controller.abort();
  }, [counting]);
  return { counting, error, start: (kind) => setAsked({ kind, key }) };
}

type ChooseProps = {
  readonly label: string;
  readonly class?: string;
  readonly value: string | undefined;
  /** Label of the choice of everything. */
  readonly all?: string;
  readonly choices: readonly Choice[];
  readonly isPartial?: boolean;
  readonly onChange: (value: string | undefined) => void;
};

function Choose(props: ChooseProps): JSX.Element {
  const { label, class: name = "", value = "", all, choices, isPartial, onChange } = props;
  // What was selected may be empty by now.
  const isGone = value !== "" && !choices.some((choice) => choice.value === value);
  return (
    <label class={`field ${name}`}>
      {label}
      <select
        value={value}
        onChange={({ currentTarget }) => onChange(currentTarget.value || undefined)}
      >
        {all !== undefined && <option value="">{all}</option>}
        {isGone && <option value={value}>{value} (0)</option>}
        {choices.map((choice) => (
          <option key={choice.value} value={choice.value}>
            {choice.value} ({isPartial && "at least "}
            {formatCount(choice.count)})
          </option>
        ))}
      </select>
    </label>
  );
}
