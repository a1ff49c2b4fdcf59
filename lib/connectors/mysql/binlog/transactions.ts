/** Finds the transactions in a sequence of events. Those of XA are held back from their prepare to their outcome. */
import { type Begin, type Event, retain } from "./events.ts";
import { MYSQL_LIMITS } from "../limits.ts";

/** What an event means for its transaction. */
export type Meaning = {
  /** To apply now. `lost`: a transaction commits whose events are not known. */
  readonly events: readonly Event[] | "lost";
  readonly ends: boolean;
};

type Held = { readonly lsn: bigint; events: Event[] | "lost"; bytes: number };

const NOTHING: Meaning = { events: [], ends: false };
const END: Meaning = { events: [], ends: true };
const CONTROL =
  /^(?:(BEGIN|COMMIT|ROLLBACK)$|SAVEPOINT |XA (START|END|COMMIT|ROLLBACK) (X'[\da-f]*',X'[\da-f]*',-?\d+))/i;

export class Transactions {
  current: Begin | undefined;
  /** By XID, oldest first. */
  readonly #prepared = new Map<string, Held>();
  #isOpen = false;
  #held: Held | undefined;
  #xid = "";
  #heldBytes = 0;

  /** Where the oldest one starts whose outcome is open. */
  get preparedLsn(): bigint | undefined {
    return this.#prepared.size === 0 ? undefined : this.#prepared.values().next().value?.lsn;
  }

  /** Forgets a transaction whose stream was cut. */
  abandon(): void {
    this.#heldBytes -= this.#held?.bytes ?? 0;
    [this.current, this.#held, this.#isOpen] = [undefined, undefined, false];
  }

  take(event: Event): Meaning {
    switch (event.type) {
      case "begin":
        this.abandon();
        [this.current, this.#isOpen] = [event, event.opens !== "nothing"];
        if (event.opens === "xa") this.#hold();
        return NOTHING;
      case "commit":
        return END;
      case "prepare": {
        const held = this.#held;
        if (held === undefined || event.commits) return { events: held?.events ?? [], ends: true };
        this.#prepared.set(this.#xid, held);
        this.#held = undefined;
        return END;
      }
      case "query":
        return this.#query(event);
      case "other":
      case "gtids":
        return NOTHING;
      default:
        return this.#pass(event);
    }
  }

  #query(event: Event & { type: "query" }): Meaning {
    const [isControl, plain, xa, xid = ""] = CONTROL.exec(event.text) ?? [];
    if (isControl === undefined) {
      return this.#isOpen ? this.#pass(event) : { events: [event], ends: true };
    }
    switch (plain?.toUpperCase() ?? `XA ${xa?.toUpperCase()}`) {
      case "XA START":
        this.#hold();
        return this.#isOpen = true, NOTHING;
      case "BEGIN":
        return this.#isOpen = true, NOTHING;
      case "COMMIT":
        return { events: this.#held?.events ?? [], ends: true };
      case "ROLLBACK":
        return { events: [event], ends: true };
      case "XA END":
        return this.#xid = xid, NOTHING;
      case "XA COMMIT":
      case "XA ROLLBACK": {
        const held = this.#prepared.get(xid);
        this.#prepared.delete(xid);
        this.#heldBytes -= held?.bytes ?? 0;
        return xa?.toUpperCase() === "COMMIT"
          ? { events: (held ?? this.#held)?.events ?? "lost", ends: true }
          : END;
      }
      default:
        return NOTHING;
    }
  }

  #hold(): void {
    this.#held ??= { lsn: this.current?.lsn ?? 0n, events: [], bytes: 0 };
  }

  #pass(event: Event): Meaning {
    const held = this.#held;
    if (held === undefined) return { events: [event], ends: false };
    if (held.events === "lost") return NOTHING;
    const bytes = "body" in event
      ? event.body.length
      : event.type === "query"
      ? event.text.length
      : 0;
    held.events.push(retain(event));
    held.bytes += bytes;
    if ((this.#heldBytes += bytes) <= MYSQL_LIMITS.binlogHeldBytes) return NOTHING;
    this.#heldBytes -= held.bytes;
    [held.events, held.bytes] = ["lost", 0];
    return NOTHING;
  }
}
