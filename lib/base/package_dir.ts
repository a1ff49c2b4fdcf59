/**
 * Root of the source tree, the npm package or a compiled binary. The bundle is as deep as this file.
 * With all permissions, a compiled binary does not find its files by a path with `..`.
 */
export const PACKAGE_DIR: string = `${import.meta.dirname}`.replace(/([\\/][^\\/]+){2}$/, "");

export const PROTO_DIR = `${PACKAGE_DIR}/proto`;

/** The third-party notices that a build writes, relative to `PACKAGE_DIR`. */
export const NOTICES_FILE = "dist/bundle/THIRD_PARTY_NOTICES.txt";
