import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type { ApiRecord, Pipeline, Stage, TappedRecord } from "../../../../http/api/contract.ts";
import { useTap } from "../../api/tap.ts";
import { Time } from "../../components/basics.tsx";
import { Diff } from "../../components/code.tsx";
import { type Column, List } from "../../components/list.tsx";
import { Payload, textOf } from "../../components/payload.tsx";
import { SearchGaps, WhereForm, whereInAddress } from "../../components/where.tsx";
import { formatCount, plural } from "../../format.ts";
import { formatJson } from "../../json_text.ts";
import { query, setQuery } from "../../state/address.ts";
import { stoppedAt } from "../../state/clock.ts";
import { pause, resume } from "../../state/pipeline_actions.ts";
import { perform } from "../../state/actions.ts";
import { canChange } from "../../state/session.ts";
import { AskButton, Button } from "./actions.tsx";

type Props = { readonly pipeline: Pipeline; readonly stage: Stage };

/** A sample of the records that pass a stage, and what the stage changes in one of them. */
export function TapPanel(props: Props): JSX.Element {
  if (canChange.value) return <Sample {...props} />;
  return (
    <section class="panel" aria-labelledby="tap">
      <header>
        <h2 id="tap">Records passing {props.stage.id}</h2>
      </header>
      <p class="body muted">Sampling records requires the role operator.</p>
    </section>
  );
}

function Sample({ pipeline, stage }: Props): JSX.Element {
  const [isOn, setOn] = useOnInOneWindow();
  const [kept, setKept] = useState<TappedRecord>();
  const where = whereInAddress();
  const { records, oneIn, counts, error } = useTap(pipeline.id, stage.id, where, isOn);
  const selected = query.value.has("record") ? kept : undefined;
  // The list stands still while it is read.
  const [isPointed, setPointed] = useState(false);
  const shown = useRef(records);
  if (!isPointed && selected === undefined || shown.current.length === 0 || records.length === 0) {
    shown.current = records;
  }
  const open = (tapped: TappedRecord) => {
    setKept(tapped);
    setQuery({ stage: stage.id, record: nameOf(tapped.record) }, { replace: true });
  };
  return (
    <section class="panel" aria-labelledby="tap">
      <header>
        <h2 id="tap">Records passing {stage.id}</h2>
        <span class="muted">
          {!isOn || stoppedAt.value !== undefined
            ? "stopped"
            : oneIn > 1
            ? `a sample, 1 in ${formatCount(oneIn)}`
            : "live"}
        </span>
        <div class="row push">
          <Button
            label={isOn ? "Stop sampling" : "Continue sampling"}
            onClick={() => setOn(!isOn)}
          />
          {stage.state === "paused"
            ? (
              <Button
                label={`Resume ${stage.id}`}
                onClick={() => void perform(resume(pipeline, stage))}
              />
            )
            : (
              <AskButton
                label={`Pause ${stage.id}`}
                action={pause(pipeline, stage)}
              />
            )}
        </div>
      </header>
      <WhereForm />
      <SearchGaps counts={counts} />
      {records.length === 0
        ? (
          <p class="body muted">
            {error || (where === undefined
              ? "No record has passed since this was opened."
              : `No match in ${plural(counts.searched, "record")} so far.`)}
          </p>
        )
        : (
          <div onPointerEnter={() => setPointed(true)} onPointerLeave={() => setPointed(false)}>
            <List
              labelledBy="tap"
              columns={columnsWith(open)}
              rows={shown.current}
              keyOf={({ record, at }) => `${nameOf(record)} ${at}`}
              isCurrent={(tapped) => tapped === selected}
              isHeadHidden
            />
          </div>
        )}
      {selected !== undefined && <Details tapped={selected} />}
    </section>
  );
}

/** Browsers allow six connections to a node, and each window has one already. So a new sample stops the others. */
function useOnInOneWindow(): [isOn: boolean, setOn: (isOn: boolean) => void] {
  const [isOn, setOn] = useState(true);
  useEffect(() => {
    if (!isOn) return;
    const windows = new BroadcastChannel("tap");
    windows.postMessage("started");
    windows.onmessage = () => setOn(false);
    return () => windows.close();
  }, [isOn]);
  return [isOn, setOn];
}

function columnsWith(open: (tapped: TappedRecord) => void): Column<TappedRecord>[] {
  return [
    {
      title: "Partition and offset",
      cell: (tapped) => (
        <button type="button" class="open" onClick={() => open(tapped)}>
          {tapped.record.source_id}/{tapped.record.partition}{" "}
          <span class="muted">{tapped.record.offset}</span>
        </button>
      ),
    },
    {
      title: "Time",
      isNumber: true,
      isMuted: true,
      cell: ({ at }) => <Time at={at} precision="seconds" />,
    },
    {
      title: "Payload",
      isWide: true,
      cell: ({ outputs: [output], record }) => (
        <code class="cut">{textOf((output ?? record).payload)}</code>
      ),
    },
  ];
}

function Details({ tapped }: { readonly tapped: TappedRecord }): JSX.Element {
  const { record, outputs, stage_id: stageId, result, error } = tapped;
  const [output] = outputs;
  const before = formatJson(textOf(record.payload));
  const after = output && formatJson(textOf(output.payload));
  const isChanged = after !== undefined && after !== before;
  const texts: Readonly<Record<TappedRecord["result"], string>> = {
    sent: isChanged ? `What ${stageId} changed in` : `Not changed by ${stageId}:`,
    filtered: `Dropped by ${stageId}:`,
    written: `Written by ${stageId}:`,
    dead: `Dead letter of ${stageId}: ${error};`,
  };
  return (
    <>
      <footer>
        <h3>{texts[result]} {nameOf(record)}</h3>
      </footer>
      <div class="body">
        {isChanged
          ? <Diff before={before} after={after} isWhole />
          : <Payload bytes={record.payload} />}
      </div>
    </>
  );
}

function nameOf({ source_id: source, partition, offset }: ApiRecord): string {
  return `${source}/${partition} ${offset}`;
}
