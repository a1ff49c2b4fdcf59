/** The order in which files are read. Pure. */

const DIGITS = /\d+/g;

/** Returns a text that sorts as the name does, but with `part-10` after `part-2`. */
export function orderKeyOf(name: string): string {
  const padded = name.replace(DIGITS, (digits) => {
    const number = digits.replace(/^0+/, "");
    // The zero keeps the place of digits among other characters.
    return `0${String.fromCharCode(number.length + 1)}${number}`;
  });
  return `${padded}\0${name}`;
}

export function sortByName<T>(items: readonly T[], nameOf: (item: T) => string): T[] {
  return items.map((item) => ({ item, key: orderKeyOf(nameOf(item)) }))
    .sort((a, b) => a.key < b.key ? -1 : Number(a.key > b.key))
    .map(({ item }) => item);
}
