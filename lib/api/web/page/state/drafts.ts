/** What the operator has typed and not sent yet. It stays while other views are shown. */
import { computed, signal } from "@preact/signals";

const drafts = signal<Readonly<Record<string, string>>>({});

export const hasDrafts = computed(() => Object.keys(drafts.value).length > 0);

export function draftOf(name: string): string | undefined {
  return drafts.value[name];
}

/** Without a text, forgets the draft. */
export function setDraft(name: string, text?: string): void {
  const { [name]: _, ...others } = drafts.value;
  drafts.value = text === undefined ? others : { ...others, [name]: text };
}

// Drafts are only in memory, since they can have secrets and payloads.
addEventListener("beforeunload", (event) => {
  if (hasDrafts.value) event.preventDefault();
});
