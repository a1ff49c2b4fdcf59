import type { ComponentChildren, JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { addressOf, query, setQuery } from "../../state/address.ts";

type Selection = "service" | "group";

const NOTHING = { service: undefined, group: undefined, "instances-after": undefined };

/** The address that opens a service or a group, in place of the one that is open. */
export function addressOfOpened(kind: Selection, name: string): string {
  return addressOf(["services"], { ...Object.fromEntries(query.value), ...NOTHING, [kind]: name });
}

type Props = {
  /** The id of the heading. */
  readonly id: string;
  readonly title: string;
  readonly children: ComponentChildren;
};

/** The panel of a service or a group. It stays in view, however long the list is. */
export function Opened({ id, title, children }: Props): JSX.Element {
  const panel = useRef<HTMLElement>(null);
  useEffect(() => panel.current?.focus({ preventScroll: true }), []);
  return (
    <section ref={panel} class="panel sheet" aria-labelledby={id} tabIndex={-1}>
      <header>
        <h2 id={id}>{title}</h2>
        <button type="button" class="btn push" onClick={() => setQuery(NOTHING)}>Close</button>
      </header>
      {children}
    </section>
  );
}
