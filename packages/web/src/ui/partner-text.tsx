import { OUTSIDE_SUFFIX } from "@touchmark/client/text";
import { Globe } from "lucide-preact";

/** Shows an icon for the suffix of a partner's name, which `Page` explains once. Any other text is unchanged. */
export function PartnerText({ text }: { readonly text: string }) {
  if (!text.endsWith(OUTSIDE_SUFFIX)) return <bdi>{text}</bdi>;
  return (
    <span class="outside-partner" data-csv={text}>
      <bdi>{text.slice(0, -OUTSIDE_SUFFIX.length)}</bdi>{" "}
      <Globe class="muted" size={12} role="img" aria-label="Outside the network" />
    </span>
  );
}
