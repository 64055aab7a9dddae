/** Tests compile without the DOM library. These types are for the functions that Playwright runs in a page. */

interface PageElement {
  readonly innerText: string;
  readonly textContent: string;
  /** Only form controls have a value. */
  readonly value?: string;
  querySelector(selector: string): PageElement | null;
}

export interface PageWindow {
  readonly document: Pick<PageElement, "querySelector">;
  /** Set by `press`. Absent after the page has loaded again. */
  readonly isAwaitingDialog?: boolean;
}
