import { options } from "preact";

/** Attributes that users read or hear. */
const LABELS = ["title", "aria-label"] as const;

/** Escapes the characters that reorder text wherever the page shows them, as commands do. */
export function escapeBidiOnRender(): void {
  const next = options.vnode;
  options.vnode = (vnode) => {
    // The `props` of a text node are its text.
    const node: { props: unknown } = vnode;
    if (typeof node.props === "string") node.props = escapeBidi(node.props);
    else if (typeof vnode.type === "string") escapeLabels(vnode.props);
    next?.(vnode);
  };
}

function escapeLabels(props: Record<string, unknown>): void {
  for (const name of LABELS) {
    const value = props[name];
    if (typeof value === "string") props[name] = escapeBidi(value);
  }
}

function escapeBidi(text: string): string {
  return text.replace(/\p{Bidi_Control}/gu, (character) => {
    return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  });
}
