/** A row group cannot be read. */
export class GroupError extends Error {}

export function failDamaged(cause: string): never {
  throw new GroupError(`a page is damaged: ${cause}`);
}
