import { signal } from "@preact/signals";
import { useEffect } from "preact/hooks";

export const menuPath = signal<string | undefined>(undefined);

/** Highlights this menu item, for a page whose address belongs to another one. */
export function useMenuItem(href: string): void {
  useEffect(() => {
    menuPath.value = href;
    return () => {
      menuPath.value = undefined;
    };
  }, [href]);
}
