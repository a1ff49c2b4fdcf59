/** Reads pages of a list until the last one. */
export async function readAllPages<Page extends { readonly next: string }, Item>(
  readPage: (after: string) => Promise<Page>,
  itemsOf: (page: Page) => readonly Item[],
): Promise<Item[]> {
  const items: Item[] = [];
  let after = "";
  do {
    const page = await readPage(after);
    items.push(...itemsOf(page));
    after = page.next;
  } while (after !== "");
  return items;
}
