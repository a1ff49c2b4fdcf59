/**
 * web: the web page of a node.
 *
 * In:  paths of requests.
 * Out: files with their content type, compressed and not.
 * Owns: the page: its sources in `page/`, and `files/`, which `task fix` builds from them.
 *       `manual/` renders the manual as HTML.
 * Never: handles requests, or imports what runs in the browser.
 */
export { PageFiles } from "./page_files.ts";
