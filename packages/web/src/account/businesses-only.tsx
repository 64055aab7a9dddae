import { Notice } from "../ui/notice.tsx";
import { signInLink } from "../ui/sign-in-link.ts";
import { useMe } from "./account.ts";

/** Stands in for a part of a page that only verified businesses can read. `to` completes "Sign in to". */
export function BusinessesOnly({ to }: { readonly to: string }) {
  const me = useMe();
  if (me !== undefined) return <Notice>Only verified businesses can {to}.</Notice>;
  return (
    <Notice>
      <a href={signInLink()}>Sign in</a> to {to}. This node shows them only to verified businesses.
    </Notice>
  );
}
