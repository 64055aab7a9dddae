import "../styles/base.css";
import "../styles/components.css";
import "./passport.css";
import type { ComponentChildren } from "preact";
import { ThemeButton } from "../ui/theme.tsx";

/** `home` is the address of the app, which a static passport does not have. */
export function Frame({ home, children }: { readonly home?: string; readonly children: ComponentChildren }) {
  return (
    <div class="passport">
      <header class="passport-header screen-only">
        {home === undefined ? (
          <span class="passport-brand">Touchmark</span>
        ) : (
          <a class="passport-brand" href={home}>
            Touchmark
          </a>
        )}
        <span class="muted small">Product passport</span>
        <ThemeButton />
      </header>
      <main class="stack">{children}</main>
    </div>
  );
}
