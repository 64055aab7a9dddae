import { useLayoutEffect } from "preact/hooks";
import { useLocation } from "preact-iso";

/** Replaces this page in the history, so that the back button does not return to it. */
export function Redirect({ to }: { readonly to: string }) {
  const { route } = useLocation();
  useLayoutEffect(() => route(to, true), [to]);
  return null;
}
