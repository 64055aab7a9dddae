import { Search } from "lucide-preact";
import { useEffect, useState } from "preact/hooks";
import type { Trait } from "../declarations/destination.ts";
import { useLoad, valueOfLoad } from "../network/use-load.ts";

export function SearchButton({ traits }: { readonly traits: readonly Trait[] }) {
  const [isOpen, setOpen] = useState(false);
  // The dialog's code is fetched early, so that the first keys after the shortcut are not lost.
  const loaded = valueOfLoad(useLoad(() => import("./search-dialog.tsx"), []));
  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent): void => {
      if (event.key !== "k" || !(event.ctrlKey || event.metaKey)) return;
      event.preventDefault();
      // Leaving the page would discard an open form.
      setOpen(document.querySelector("dialog[open]") === null);
    };
    addEventListener("keydown", onKeyDown);
    return () => removeEventListener("keydown", onKeyDown);
  }, []);
  return (
    <>
      <button
        type="button"
        class="button button-quiet search-button"
        aria-keyshortcuts="Control+K Meta+K"
        onClick={() => setOpen(true)}
      >
        <Search size={18} />
        <span>
          Find <kbd>Ctrl K</kbd>
        </span>
      </button>
      {isOpen && loaded && <loaded.SearchDialog traits={traits} onClose={() => setOpen(false)} />}
    </>
  );
}
