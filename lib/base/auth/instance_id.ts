import { type Identity, matchesNames } from "./identity.ts";

/** Generated services add 8 hexadecimal digits to their name, and `register` adds the endpoint. */
const RANDOM_OR_ADDRESS = /^([\da-f]{8}|(\d+(\.\d+){3}|\[[^\]]+\]):\d+)$/;
const HOST_NAME = /^\w[\w.-]*:\d+$/;
/** Longer than any valid id. The id of a request is validated later. */
const MAX_ID_LENGTH = 1_024;

/**
 * Whether `serviceId` is made from a name that the client may use. `files-admin-web:80` can be made from `files`
 * or from `files-admin`, so the name under which the id is registered must be allowed too.
 */
export function mayUseInstance(
  client: Pick<Identity, "only">,
  serviceId: string,
  registeredName: string | undefined,
): boolean {
  if (serviceId.length > MAX_ID_LENGTH) return false;
  if (registeredName !== undefined && !matchesNames(client, [registeredName])) return false;
  return listPossibleNames(serviceId).some((name) => matchesNames(client, [name]));
}

function listPossibleNames(serviceId: string): string[] {
  const dashes = Array.from(serviceId.matchAll(/-/g), ({ index }) => index);
  const namesBefore = (suffix: RegExp): string[] =>
    dashes.filter((at) => suffix.test(serviceId.slice(at + 1))).map((at) => serviceId.slice(0, at));
  const certain = namesBefore(RANDOM_OR_ADDRESS);
  return certain.length > 0 ? certain : namesBefore(HOST_NAME);
}
