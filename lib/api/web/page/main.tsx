import { render } from "preact";
import { call } from "./api/client.ts";
import { App } from "./app.tsx";
import { escapeBidiOnRender } from "./escape_bidi.ts";
import { report } from "./state/actions.ts";
import { arrivalText } from "./state/other_node.ts";
import { session } from "./state/session.ts";

// Browsers resolve the relative address again whenever the address of the page changes.
document.querySelector<HTMLLinkElement>("link[rel=icon]")?.setAttribute(
  "href",
  new URL("icon.svg", import.meta.url).href,
);

const arrival = arrivalText(location);
if (arrival !== undefined) {
  report(arrival);
  history.replaceState(null, "", location.pathname + location.search);
}

// A node that cannot recognize its user by the socket prints a link with a token. Browsers do not send a fragment.
const [, token] = /^#token=(\w+)$/.exec(location.hash) ?? [];
if (token !== undefined) {
  history.replaceState(null, "", location.pathname + location.search);
  // With the token of an earlier start, the page opens as for another user, and says so.
  await call("POST /api/session", { token }).catch(() => undefined);
}
// A link that differs only in its fragment does not load the page again.
addEventListener("hashchange", () => {
  if (location.hash.startsWith("#token=")) location.reload();
});

// The second click of a double click would hit whatever the first one has put in its place.
addEventListener("click", (event) => {
  if (event.detail < 2 || !(event.target as Element).closest?.("button.btn")) return;
  event.preventDefault();
  event.stopPropagation();
}, { capture: true });

escapeBidiOnRender();
render(<App />, document.body);

session.value = await call("GET /api/session", {}).catch(() => undefined);
