/** What the page shows is in its address: the path names the object, the query what is selected. */
import { computed, signal } from "@preact/signals";

/** `/`, or the path below which a reverse proxy serves the page and its script. */
export const ROOT = new URL(".", import.meta.url).pathname;

const url = signal(new URL(location.href));

/** Parts of the path, decoded. */
export const path = computed(() =>
  url.value.pathname.slice(ROOT.length).split("/").filter(Boolean).map(decode)
);

export const query = computed(() => url.value.searchParams);

function decode(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

/** An address of this page. Undefined parameters are left out. */
export function addressOf(
  parts: readonly string[],
  parameters: Readonly<Record<string, string | undefined>> = {},
): string {
  const set = Object.entries(parameters).filter(([, value]) => value !== undefined && value !== "");
  const search = new URLSearchParams(set as [string, string][]).toString();
  return `${ROOT}${parts.map(encodeURIComponent).join("/")}${search && `?${search}`}`;
}

export function go(address: string, { replace = false } = {}): void {
  const target = new URL(address, location.href);
  if (replace) history.replaceState(null, "", target);
  else history.pushState(null, "", target);
  const isOtherView = target.pathname !== url.value.pathname;
  url.value = target;
  if (isOtherView) scrollTo(0, 0);
}

/** Changes parameters of the current address. Undefined removes one. */
export function setQuery(
  changes: Readonly<Record<string, string | undefined>>,
  options?: { readonly replace?: boolean },
): void {
  const current = Object.fromEntries(query.value);
  go(addressOf(path.value, { ...current, ...changes }), options);
}

addEventListener("popstate", () => url.value = new URL(location.href));

/** Links within the page don't load it again. */
document.addEventListener("click", (event) => {
  const isPlain = event.button === 0 && !event.ctrlKey && !event.metaKey && !event.shiftKey &&
    !event.altKey && !event.defaultPrevented;
  const link = event.target instanceof Element ? event.target.closest("a") : null;
  if (!isPlain || link === null || link.target !== "" || link.hasAttribute("download")) return;
  if (link.origin !== location.origin || link.getAttribute("href")?.startsWith("#")) return;
  event.preventDefault();
  go(link.href);
});
