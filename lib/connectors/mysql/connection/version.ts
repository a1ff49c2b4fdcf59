/** `text`: as `version()` gives it. 8.0.19 becomes 80019. */
export function parseVersion(
  text: string,
): { readonly isMariaDb: boolean; readonly version: number } {
  const [major = 0, minor = 0, patch = 0] = text.split(".").map((it) => parseInt(it));
  return { isMariaDb: /mariadb/i.test(text), version: 10_000 * major + 100 * minor + patch };
}
