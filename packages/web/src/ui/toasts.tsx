import { signal } from "@preact/signals";
import type { Tone } from "./badge.tsx";
import { Notice } from "./notice.tsx";
import "./toasts.css";

const VISIBLE_MS = 6_000;

const toasts = signal<readonly { readonly message: string; readonly tone: Tone }[]>([]);

/** Shows a short message, and announces it to screen readers. */
export function showToast(message: string, tone: Tone = "success"): void {
  const toast = { message, tone };
  toasts.value = [...toasts.value, toast];
  setTimeout(() => {
    toasts.value = toasts.value.filter((it) => it !== toast);
  }, VISIBLE_MS);
}

export function Toasts() {
  return (
    <div class="toasts" role="status">
      {toasts.value.map(({ message, tone }) => (
        <Notice tone={tone}>{message}</Notice>
      ))}
    </div>
  );
}
