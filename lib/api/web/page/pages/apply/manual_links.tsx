import type { JSX } from "preact";
import { addressOf } from "../../state/address.ts";

/** The links open a new tab, so that the manifest stays in the editor. */
export function ManualLinks(): JSX.Element {
  return (
    <p class="row muted">
      In the manual:
      <a href={addressOf(["manual", "steps"])} target="_blank">Steps and their options</a>
      <a href={addressOf(["manual", "expressions"])} target="_blank">Expressions</a>
      <a href={addressOf(["manual", "recipes"])} target="_blank">Recipes</a>
    </p>
  );
}
