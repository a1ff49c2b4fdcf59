import type { JSX } from "preact";
import { COMMANDS } from "../../../../http/api/commands.ts";
import type { Checkpoint } from "../../../../http/api/contract.ts";
import { call } from "../../api/client.ts";
import { useLive } from "../../api/live.ts";
import { Time } from "../../components/basics.tsx";
import { type Column, List } from "../../components/list.tsx";
import { formatBytes, plural } from "../../format.ts";
import { type Action, ask, perform } from "../../state/actions.ts";
import { canChange } from "../../state/session.ts";
import { Paged, pageOf } from "./paged.tsx";

export function CheckpointsPanel({ name }: { readonly name: string }): JSX.Element {
  const live = useLive("GET /api/checkpoints", {
    name: name || undefined,
    ...pageOf("checkpoints"),
  });
  const empty = name === ""
    ? "No service has saved a checkpoint."
    : `No checkpoint matches “${name}”.`;
  return (
    <section class="panel" aria-labelledby="checkpoints">
      <header>
        <h2 id="checkpoints">Checkpoints</h2>
        <span class="muted">The state that each service has saved last.</span>
      </header>
      <Paged list="checkpoints" live={live} empty={live.data?.checkpoints.length === 0 && empty}>
        {({ checkpoints }) => (
          <List
            labelledBy="checkpoints"
            columns={canChange.value ? [...COLUMNS, DELETE] : COLUMNS}
            rows={checkpoints}
            keyOf={({ service_id: id }) => id}
          />
        )}
      </Paged>
    </section>
  );
}

const COLUMNS: readonly Column<Checkpoint>[] = [
  {
    title: "Service",
    cell: ({ service_id, checkpoint_id }) => (
      <>
        <b>{service_id}</b>
        <small>{checkpoint_id}</small>
      </>
    ),
  },
  {
    title: "Offsets",
    label: "Offsets",
    cell: ({ offsets }) =>
      offsets.length > 3
        ? plural(offsets.length, "partition")
        : offsets.map((it) => `${it.source_id}/${it.partition}: ${it.offset}`).join(", "),
  },
  {
    title: "Size",
    label: "Size",
    isNumber: true,
    cell: ({ data_bytes }) => formatBytes(data_bytes),
  },
  {
    title: "Saved at",
    label: "at",
    isNumber: true,
    cell: ({ created_at }) => <Time at={created_at} precision="seconds" />,
  },
  {
    title: "Data",
    isNumber: true,
    cell: ({ service_id: id }) => (
      <button
        type="button"
        class="btn"
        aria-label={`Download the checkpoint of ${id}`}
        onClick={() => perform(downloadAction(id))}
      >
        Download
      </button>
    ),
  },
];

const DELETE: Column<Checkpoint> = {
  title: "Change",
  isNumber: true,
  cell: (checkpoint) => (
    <button
      type="button"
      class="btn risk"
      aria-label={`Delete the checkpoint of ${checkpoint.service_id}`}
      onClick={() => ask(deleteAction(checkpoint))}
    >
      Delete…
    </button>
  ),
};

function downloadAction(service_id: string): Action {
  const file = `checkpoint-${service_id.replaceAll(/[^\w.-]/g, "_")}.bin`;
  return {
    title: `Download the checkpoint of ${service_id}`,
    text: "The file has the bytes that the service has saved.",
    button: "Download",
    isRisk: false,
    command: () => COMMANDS.saveCheckpoint(service_id, file),
    run: async () => {
      const { data, checkpoint_id } = await call("GET /api/checkpoints/{service_id}", {
        service_id,
      });
      const bytes = Uint8Array.from(atob(data), (character) => character.charCodeAt(0));
      const link = document.createElement("a");
      link.href = URL.createObjectURL(new Blob([bytes], { type: "application/octet-stream" }));
      link.download = file;
      link.click();
      URL.revokeObjectURL(link.href);
      return `Checkpoint ${checkpoint_id} downloaded as ${file}`;
    },
  };
}

function deleteAction({ service_id, checkpoint_id, created_at }: Checkpoint): Action {
  return {
    title: `Delete the checkpoint of ${service_id}?`,
    text:
      `It has the id ${checkpoint_id}. After its next start, the service finds no saved state. ` +
      "This cannot be undone.",
    button: "Delete checkpoint",
    isRisk: true,
    command: () => COMMANDS.deleteCheckpoint(service_id, created_at),
    run: async () => {
      const seen = { service_id, created_at };
      return (await call("DELETE /api/checkpoints/{service_id}", seen)).message;
    },
  };
}
