/** Clock, timers and randomness of the system. The rest of `lib/` receives them as arguments. */
import { setImmediate } from "node:timers";
import type { Clock, Timers } from "./time.ts";
import type { Rng } from "./rng.ts";

export const systemClock: Clock = {
  monotonic: () => performance.now(),
  wall: () => Date.now(),
};

/**
 * While it has work, Deno polls its sockets only in every 61st turn of the event loop (Tokio's event interval).
 * Neither one immediate nor a timer reliably gets there. These turns take less time than the shortest timer.
 */
const IO_TURNS = 64;

/** Running time passes in so many timers, one after another. A pause of any length ends only one of them. */
const RUNNING_SLICES = 10;

export const systemTimers: Timers = {
  after(delay, callback) {
    const handle = setTimeout(callback, delay);
    return () => clearTimeout(handle);
  },
  afterRunning(delay, callback) {
    let slices = 0;
    const next = (): void => {
      if (++slices === RUNNING_SLICES) return callback();
      handle = setTimeout(next, sliceMs);
    };
    const sliceMs = Math.ceil(delay / RUNNING_SLICES);
    let handle = setTimeout(next, sliceMs);
    return () => clearTimeout(handle);
  },
  afterIo(callback) {
    let turns = 0;
    const turn = (): void => ++turns > IO_TURNS ? callback() : void setImmediate(turn);
    turn();
  },
};

export const systemRng: Rng = { next: () => Math.random() };

/** Random bytes in lower-case hex. */
export function randomHex(byteCount: number): string {
  const bytes = crypto.getRandomValues(new Uint8Array(byteCount));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

const IS_WINDOWS = Deno.build.os === "windows";

/** The environment variable with which the user chooses another folder. */
export const TEMPORARY_VARIABLE: string = IS_WINDOWS ? "TMP" : "TMPDIR";

/** The folder in which `Deno.makeTempFile` creates its files. */
export function temporaryFolder(): string {
  const chosen = Deno.env.get(TEMPORARY_VARIABLE);
  if (chosen) return chosen;
  return IS_WINDOWS ? Deno.env.get("TEMP") || Deno.env.get("USERPROFILE") || "." : "/tmp";
}
