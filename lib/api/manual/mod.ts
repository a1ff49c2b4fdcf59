/**
 * manual: the pages of the manual that ship with the program, for `help` and the web page.
 *
 * In:  names of topics, links within pages, words to search for.
 * Out: parsed pages, the targets of links, matching sections, paths of example files.
 * Owns: the names of topics, and the list of example files.
 * Never: formats a page, or is loaded at the start of a job or node.
 */
export { DEPLOYMENT_FILES, findExampleFiles, listExamples } from "./examples.ts";
export { resolveLink } from "./links.ts";
export { type Page, parsePage, readPage, type Section, selectSection } from "./page.ts";
export { buildIndex, type Match, search, type SearchIndex } from "./search.ts";
export { asBuiltIn, fileNameOf } from "./tokens.ts";
export { CONTENTS, findTopic, listPictures, listTopics, type Topic } from "./topics.ts";
