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

escapeBidiOnRender();
render(<App />, document.body);

session.value = await call("GET /api/session", {}).catch(() => undefined);
