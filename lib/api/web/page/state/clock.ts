import { computed, signal } from "@preact/signals";

const time = signal(Date.now());

/** When the figures of the page were last known to be current; undefined while they are. */
export const stoppedAt = signal<number | undefined>(undefined);

/** The time in ms since 1970, which changes once a second. It stops with the figures, and so do ages and charts. */
export const now = computed(() => stoppedAt.value ?? time.value);

/** When the day began in the reader's zone. */
export const today = computed(() => new Date(time.value).setHours(0, 0, 0, 0));

/** The exact time, also while `now` has stopped. */
export function readClock(): number {
  return Date.now();
}

function tick(): void {
  if (document.visibilityState === "visible") time.value = Date.now();
}

setInterval(tick, 1_000);
document.addEventListener("visibilitychange", tick);
