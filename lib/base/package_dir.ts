/** Root of the source tree, the npm package or a compiled binary. The bundle is as deep as this file. */
export const PACKAGE_DIR = `${import.meta.dirname}/../..`;

export const PROTO_DIR = `${PACKAGE_DIR}/proto`;

/** The third-party notices that a build writes, relative to `PACKAGE_DIR`. */
export const NOTICES_FILE = "dist/bundle/THIRD_PARTY_NOTICES.txt";
