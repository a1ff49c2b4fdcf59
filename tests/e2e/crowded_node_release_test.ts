// Two hundred pipelines that each fit into 512 MiB, but not together.

import { growingPosts, largePages, longLines, runCrowd } from "../support/crowded_node.ts";

for (
  const [input, crowd, count] of [
    ["a page of 24 MB", largePages("plain"), 200],
    ["pages of 24 MB without a length", largePages("chunked", 2), 40],
    ["a compressed page of 24 MB", largePages("gzip"), 40],
    ["lines of 3.9 MB", longLines, 200],
    ["a post that grows to 27 MB, and a sink that is down", growingPosts, 200],
  ] as const
) {
  Deno.test(`${count} pipelines with ${input} finish in 512 MiB`, () => runCrowd(count, crowd));
}
