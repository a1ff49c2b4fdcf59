import type { JSX } from "preact";
import { COMMANDS } from "../../../../http/api/commands.ts";
import type { DeadLetterReason } from "../../../../http/api/contract.ts";
import { WhereForm } from "../../components/where.tsx";
import { formatCount, plural } from "../../format.ts";
import { type Action, ask } from "../../state/actions.ts";
import { setQuery } from "../../state/address.ts";
import { bulk, type BulkKind, runBulk } from "../../state/bulk.ts";
import { canChange } from "../../state/session.ts";
import { SearchProgress } from "./search_progress.tsx";
import { type Choice, choicesOf, countOf, select, type Selection } from "./selection.ts";
import type { Search } from "./use_search.ts";

type Props = {
  readonly reasons: readonly DeadLetterReason[];
  readonly pipeline: string;
  readonly selected: Selection;
  readonly search: Search | undefined;
};

/** Chooses dead letters, and replays or discards all that are chosen. */
export function Filters({ reasons, pipeline, selected, search }: Props): JSX.Element {
  const { stage, reason } = selected;
  const ofPipeline = select(reasons, { pipeline });
  const count = search?.letters.length ?? countOf(select(ofPipeline, { stage, reason }));
  const isPartial = search !== undefined
    ? search.state !== "finished"
    : reason !== undefined && select(ofPipeline, { stage, reason: "" }).length > 0;
  const bound = isPartial && count > 0 ? "at least " : "";
  const amount = count > 0 || !isPartial ? ` ${bound}${formatCount(count)}` : "";
  const isIdle = bulk.value === undefined && count > 0;
  return (
    <section class="panel filters" aria-label="Filter">
      <header>
        <Choose
          label="Pipeline or job"
          value={pipeline}
          choices={choicesOf(reasons, "pipeline_id")}
          onChange={(value) => setQuery({ pipeline: value, at: undefined, reason: undefined })}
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
          choices={choicesOf(select(ofPipeline, { stage }), "reason")}
          onChange={(value) => setQuery({ reason: value, id: undefined })}
        />
        {canChange.value && (
          <div class="row push">
            <button
              type="button"
              class="btn risk"
              disabled={!isIdle}
              onClick={() => ask(bulkAction("discard", { ...selected, pipeline }, count, bound))}
            >
              Discard{amount}…
            </button>
            <button
              type="button"
              class="btn"
              disabled={!isIdle}
              onClick={() => ask(bulkAction("replay", { ...selected, pipeline }, count, bound))}
            >
              Replay{amount}…
            </button>
          </div>
        )}
      </header>
      <WhereForm onSearch={() => search?.restart()} />
      {search !== undefined && (
        <SearchProgress search={search} total={countOf(select(ofPipeline, { stage }))} />
      )}
    </section>
  );
}

type ChooseProps = {
  readonly label: string;
  readonly class?: string;
  readonly value: string | undefined;
  /** Label of the choice of everything. */
  readonly all?: string;
  readonly choices: readonly Choice[];
  readonly onChange: (value: string | undefined) => void;
};

function Choose(props: ChooseProps): JSX.Element {
  const { label, class: name = "", value = "", all, choices, onChange } = props;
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
            {choice.value} ({formatCount(choice.count)})
          </option>
        ))}
      </select>
    </label>
  );
}

function bulkAction(kind: BulkKind, selected: Selection, count: number, bound: string): Action {
  const { pipeline = "", stage, reason, where } = selected;
  const request = { pipeline_id: pipeline, stage_id: stage, reason, where };
  const what = bound + plural(count, "dead letter");
  const isReplay = kind === "replay";
  const command = isReplay
    ? COMMANDS.replayDeadLetters(request)
    : COMMANDS.discardDeadLetters(request);
  return {
    title: `${isReplay ? "Replay" : "Discard"} ${what} of ${pipeline}?`,
    text: isReplay
      ? "They are delivered again to the stage where they failed. Those that fail again come back."
      : "They can't be replayed afterwards. The ledger keeps counting them as dead letters.",
    button: `${isReplay ? "Replay" : "Discard"} ${bound}${plural(count, "record")}`,
    isRisk: !isReplay,
    command: () => command,
    run: () => {
      void runBulk(kind, request, count, command);
      return Promise.resolve("");
    },
  };
}
