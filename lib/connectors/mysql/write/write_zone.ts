/**
 * Keeps a session in the server's time zone while it writes, for defaults and triggers. MySQL stores a `timestamp`
 * by its local time, which is ambiguous when the clocks go back. Rows with such a value are written at the zone's
 * current offset.
 */
import type { Client } from "../connection/database.ts";
import type { Link } from "../connection/link.ts";
import { quoteText } from "../connection/quote.ts";
import { setZone, UTC } from "../connection/session_settings.ts";

const INSTANT = /from_unixtime\((\d{1,10})[.)]/g;
/** Offsets are read for so many hours at once. */
const BLOCK_HOURS = 512;
/** No zone has set its clocks back by more. */
const OVERLAP_HOURS = 3;

/** The hours since 1970 in which a local time can occur twice, by block. */
const OVERLAPS = new WeakMap<Link, Map<number, ReadonlySet<number>>>();

export class WriteZone {
  readonly #zone: string;
  #current = UTC;

  /** `settle` returns when all earlier rows are written. */
  constructor(private readonly client: Client, private readonly settle: () => Promise<void>) {
    this.#zone = client.server.zone?.setting ?? UTC;
  }

  /** Call before these literals are added to a statement. */
  async enter(literals: string): Promise<void> {
    let zone = this.#zone;
    for (const [, seconds] of literals.matchAll(INSTANT)) {
      const hour = Math.floor(Number(seconds) / 3_600);
      if ((await this.#readOverlaps(Math.floor(hour / BLOCK_HOURS))).has(hour)) zone = "";
    }
    if (zone === this.#current) return;
    await this.settle();
    await setZone(this.client, zone || await this.#readCurrentOffset());
    this.#current = zone;
  }

  /** A connection that cannot return to UTC is closed. */
  async leave(): Promise<void> {
    if (this.#current === UTC) return;
    await setZone(this.client, UTC).catch(() => this.client.link[Symbol.dispose]());
  }

  async #readOverlaps(block: number): Promise<ReadonlySet<number>> {
    const blocks = OVERLAPS.get(this.client.link) ?? new Map<number, ReadonlySet<number>>();
    OVERLAPS.set(this.client.link, blocks);
    const known = blocks.get(block);
    if (known !== undefined) return known;
    const first = block * BLOCK_HOURS - OVERLAP_HOURS;
    const hours = Array.from({ length: BLOCK_HOURS + 2 * OVERLAP_HOURS + 1 }, (_, i) => first + i);
    await this.settle();
    const offsets = await this.#readOffsets(
      hours.map((hour) => `'1970-01-01' + interval ${hour} hour`),
    );
    const overlaps = new Set(
      hours.filter((_, i) =>
        Number(offsets[i - OVERLAP_HOURS]) > Number(offsets[i + OVERLAP_HOURS + 1])
      ),
    );
    blocks.set(block, overlaps);
    return overlaps;
  }

  async #readCurrentOffset(): Promise<string> {
    const [minutes = 0] = await this.#readOffsets(["utc_timestamp()"]);
    const parts = [Math.floor(Math.abs(minutes) / 60), Math.abs(minutes) % 60];
    return `${minutes < 0 ? "-" : "+"}${parts.map((it) => String(it).padStart(2, "0")).join(":")}`;
  }

  /** In minutes. `times`: expressions in UTC. */
  async #readOffsets(times: readonly string[]): Promise<number[]> {
    const offsets = times.map((it) =>
      `timestampdiff(minute, ${it}, convert_tz(${it}, '${UTC}', ${quoteText(this.#zone)}))`
    );
    const [[list] = []] = await this.client.rows(`select concat_ws(',', ${offsets}) offsets`);
    return String(list).split(",").map(Number);
  }
}
