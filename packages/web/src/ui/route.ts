import type { ComponentType } from "preact";

export interface PageRoute {
  /** A pattern such as `/orders/:order`. The page reads its parameters with `useRoute` from preact-iso. */
  readonly path: string;
  /** Imports the page on first use. */
  readonly load: () => Promise<ComponentType>;
}
