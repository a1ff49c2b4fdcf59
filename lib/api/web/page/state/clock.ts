import { computed, signal } from "@preact/signals";

/** The current time in ms since 1970. Changes once a second, so that ages on the page count on. */
export const now = signal(Date.now());

/** When the day began in the reader's zone. */
export const today = computed(() => new Date(now.value).setHours(0, 0, 0, 0));

setInterval(() => {
  if (document.visibilityState === "visible") now.value = Date.now();
}, 1_000);

document.addEventListener("visibilitychange", () => {
  if (document.visibilityState === "visible") now.value = Date.now();
});
