// A real browser for tests of the web page. It is the `chromium` in PATH.

import axe from "axe-core";
import assert from "node:assert/strict";
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { launchChromium } from "../../scripts/chromium.ts";
import { bundleEditor } from "../../scripts/web.ts";
import { needs } from "../support/needs/mod.ts";
import { TIMEOUT_MS } from "../support/until.ts";

/** Registers a test with a browser. */
export function testInBrowser(name: string, body: (browser: Browser) => Promise<void>): void {
  const run = async () => {
    await needs("chromium");
    const browser = await launchChromium();
    assert.ok(browser);
    try {
      // A bundle or binary has been built with it.
      if (!Deno.env.get("NODE_BUNDLE") && !Deno.env.get("NODE_BINARY")) await bundleEditor();
      await body(browser);
    } finally {
      await browser.close();
    }
  };
  // Playwright keeps timers and pipes of its own.
  Deno.test({ name, fn: run, sanitizeOps: false, sanitizeResources: false });
}

/** Opens a page. Errors in its scripts end the test. */
export async function openPage(
  browser: Browser,
  url: string,
  options: BrowserContextOptions = {},
): Promise<{ readonly page: Page; readonly errors: string[] }> {
  const context = await browser.newContext({ viewport: { width: 1_440, height: 900 }, ...options });
  context.setDefaultTimeout(TIMEOUT_MS);
  const page = await context.newPage();
  const errors: string[] = [];
  page.on("pageerror", (error) => errors.push(String(error)));
  // Without a server, the browser logs each failed request.
  page.on("console", (message) => {
    if (message.type() === "error" && !/Failed to load resource|ERR_/.test(message.text())) {
      errors.push(message.text());
    }
  });
  await page.goto(url);
  return { page, errors };
}

/** Checks names, roles, contrast and order for people who use other means than eyes and a mouse. */
export async function checkAccessibility(page: Page): Promise<void> {
  await page.evaluate(axe.source);
  // deno-lint-ignore no-explicit-any -- axe is a global of the page
  const { violations } = await page.evaluate(() => (globalThis as any).axe.run());
  const problems = (violations as axe.Result[]).map(({ id, nodes }) =>
    `${id}: ${nodes.map(({ target }) => target.join(" ")).join(", ")}`
  );
  assert.deepEqual(problems, [], page.url());
}

/** Checks that the page fits a phone and a laptop. With `SCREENSHOTS=FOLDER`, it saves pictures of both. */
export async function checkWidths(page: Page, name: string): Promise<void> {
  const folder = Deno.env.get("SCREENSHOTS");
  for (const [width, height] of [[390, 844], [1_280, 720]] as const) {
    await page.setViewportSize({ width, height });
    await page.waitForFunction("document.documentElement.scrollWidth <= innerWidth");
    if (folder) await page.screenshot({ path: `${folder}/${name}-${width}.png`, fullPage: true });
  }
}
