/** Reads the changes of a slot, and confirms those that are committed. */
import { sleep } from "../../../base/wait.ts";
import type { Outbox } from "../../../steps/database/changes/outbox.ts";
import type { Run } from "../../../steps/database/changes/ports.ts";
import type { Query } from "../database.ts";
import { messageOf, sqlState } from "../errors.ts";
import type { Semaphore } from "../../../base/concurrency.ts";
import { quoteName } from "../../../steps/database/sql/column_types.ts";
import { PermanentError, StepUnavailableError } from "../../../steps/step.ts";
import type { Changes } from "./changes.ts";
import type { Link } from "./link.ts";
import { dropSlotStatement, type Names, startAgain } from "./names.ts";
import { decodeMessage } from "./pgoutput.ts";
import { formatLsn, parseLsn, type Position } from "./position.ts";
import { readSlot } from "./slot.ts";
import { POSTGRES_LIMITS } from "../limits.ts";

export type Following = {
  readonly link: Link;
  readonly query: Query;
  readonly names: Names;
  readonly outbox: Outbox<Position>;
  readonly run: Run;
  readonly changes: Changes;
  readonly turn: Semaphore;
  readonly startLsn: bigint;
  readonly hasMessages: boolean;
  /** Both are asked between batches. Done, it ends when the changes are committed and confirmed. */
  readonly isDone: () => boolean;
  readonly isOutdated: () => boolean;
};

/** Between two confirmations, and two positions without a record: each is an entry in the Raft log. */
const STATUS_MS = 1_000;
const [CONFIRM_TRIES, CONFIRM_POLL_MS] = [50, 20];

/** `interrupted`: it has ended early, and can be called again with a new link. */
export async function follow(following: Following): Promise<"done" | "interrupted"> {
  const { link, names, outbox, run, changes, turn, isDone, isOutdated } = following;
  const { clock, timers } = run.context;
  let [markedAt, isStalled] = [clock.monotonic(), false];
  let cancelStatus = timers.after(STATUS_MS, function sendStatus() {
    link.sendStatus(outbox.committedLsn, true);
    cancelStatus = timers.after(STATUS_MS, sendStatus);
  });
  try {
    const wait = { limitMs: POSTGRES_LIMITS.silenceMs };
    for await (
      const messages of link.stream(startCommand(following), wait)
    ) {
      // PostgreSQL cannot shut down while it has changes for a reader that does not read.
      const cancel = timers.after(POSTGRES_LIMITS.senderMs, () => {
        isStalled = true;
        link[Symbol.dispose]();
      });
      await turn.run(async () => {
        for (const message of messages) {
          const lookup = changes.apply(decodeMessage(message));
          if (lookup !== undefined) await lookup;
        }
        await outbox.flush();
      }).finally(cancel);
      if (isStalled || isOutdated()) return "interrupted";
      if (isDone() && !outbox.isHolding) return await finish(following);
      if (clock.monotonic() - markedAt < STATUS_MS) continue;
      markedAt = clock.monotonic();
      await outbox.mark();
    }
    throw new StepUnavailableError("PostgreSQL has ended the replication; it may be shutting down");
  } catch (error) {
    if (sqlState(error) !== "42704" || !/publication/.test(messageOf(error))) throw error;
    const drop = names.ownsSlot ? "" : `run \`${dropSlotStatement(names)}\`, `;
    throw new PermanentError(
      `slot ${names.slot} has changes from a time without publication ${names.publication}; ` +
        `${drop}${startAgain(names)}`,
    );
  } finally {
    cancelStatus();
  }
}

function startCommand({ names: { slot, publication }, startLsn, hasMessages }: Following): string {
  // Replication commands know no escapes in strings.
  const list = quoteName(publication).replaceAll("'", "''");
  return `START_REPLICATION SLOT "${slot}" LOGICAL ${formatLsn(startLsn)} ` +
    `(proto_version '1', publication_names '${list}'${hasMessages ? ", messages 'true'" : ""})`;
}

/** The server may not read a confirmation that is followed by the end of the connection. */
async function finish({ link, query, names, outbox, run }: Following): Promise<"done"> {
  await outbox.commit();
  const lsn = outbox.committedLsn;
  link.sendStatus(lsn, false);
  for (let tries = 0; tries < CONFIRM_TRIES; tries++) {
    if (parseLsn((await readSlot(query, names))?.confirmedLsn ?? "0/0") >= lsn) break;
    await sleep(run.context.timers, CONFIRM_POLL_MS, run.signal);
  }
  return "done";
}
