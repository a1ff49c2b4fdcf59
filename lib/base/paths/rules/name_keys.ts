/** Keys that are equal for the spellings of one name. */

const NON_ASCII = /[^\0-\x7f]/;

/** Maps each character to one character, as NTFS does: `ß` differs from `ss`. */
export function foldCase(text: string): string {
  if (!NON_ASCII.test(text)) return text.toLowerCase();
  return text.replace(/./gsu, (character) => {
    const folded = character.toUpperCase().toLowerCase();
    return folded.length === character.length ? folded : character;
  });
}

export function compose(text: string): string {
  return text.normalize("NFC");
}

/** Equal for all names that some file system takes as one: it ignores letter case and Unicode form. */
export function looseKey(text: string): string {
  if (!NON_ASCII.test(text)) return text.toLowerCase();
  return compose(compose(text).toLowerCase().toUpperCase().toLowerCase());
}
