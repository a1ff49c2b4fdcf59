/** Keys of the page. Those without a modifier can be switched off. */
import { signal } from "@preact/signals";
import { question } from "./actions.ts";
import { addressOf, go, path, query, setQuery } from "./address.ts";

const STORED_AS = "single-keys";

export const hasSingleKeys = signal(localStorage.getItem(STORED_AS) !== "off");

export const isHelpOpen = signal(false);

export function setSingleKeys(isOn: boolean): void {
  hasSingleKeys.value = isOn;
  localStorage.setItem(STORED_AS, isOn ? "on" : "off");
}

const PAGES: Readonly<Record<string, string>> = {
  p: "pipelines",
  j: "jobs",
  d: "dead-letters",
  s: "services",
  c: "cluster",
  a: "apply",
};

/** Parameters that open a part of a page. */
const DETAILS = ["id", "record", "stage", "service", "group"];

let hasPressedG = false;

addEventListener("keydown", (event) => {
  if (event.ctrlKey || event.metaKey || event.altKey || event.defaultPrevented) return;
  if (question.value !== undefined || isHelpOpen.value) return;
  const { target, key } = event;
  const isTyping = target instanceof HTMLElement && target.matches("input, textarea, select");
  if (key === "Escape") return isTyping ? target.blur() : closeView();
  if (isTyping || !hasSingleKeys.value) return;
  const isSecond = hasPressedG;
  hasPressedG = key === "g";
  const page = isSecond ? PAGES[key] : undefined;
  if (page !== undefined) go(addressOf([page]));
  else if (key === "/") document.querySelector<HTMLElement>("input[type=search]")?.focus();
  else if (key === "j") moveFocus(1);
  else if (key === "k") moveFocus(-1);
  else if (key === "?") isHelpOpen.value = true;
  else return;
  event.preventDefault();
});

/** Closes what is open on the page, else goes to the page above. */
function closeView(): void {
  const open = DETAILS.filter((name) => query.value.has(name));
  if (open.length > 0) setQuery(Object.fromEntries(open.map((name) => [name, undefined])));
  else if (path.value.length > 1) go(addressOf(path.value.slice(0, 1)));
}

/** Moves the focus to another row. */
function moveFocus(step: 1 | -1): void {
  const rows = [...document.querySelectorAll<HTMLElement>(".list .open")];
  const current = rows.findIndex((row) => row === document.activeElement);
  const next = current < 0 ? 0 : Math.min(Math.max(current + step, 0), rows.length - 1);
  rows[next]?.focus();
}
