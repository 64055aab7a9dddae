/** N-871: what a Digital Link shows without the token of a label. */
import type { GtinProduct } from "@touchmark/client/light";
import { shortId } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { Card } from "../ui/card.tsx";
import { Notice } from "../ui/notice.tsx";
import type { Site } from "./site.ts";

export function ProductNotices({ site, product }: { readonly site: Site; readonly product: GtinProduct }) {
  const { gtin, brand, versions, recalls } = product;
  return (
    <Card title={`Product ${gtin}`}>
      <p>
        This GTIN belongs to <bdi>{brand}</bdi>.
      </p>
      {site.kind === "node" &&
        versions.map((it) => (
          <a href={`/designs/${idToText("vers", it)}`}>Open the design {shortId("vers", it)}</a>
        ))}
      {recalls.map(({ reason, issuer }) => (
        <Notice tone="danger" title="Some units of this design are recalled">
          <bdi>{issuer}</bdi>: <bdi>{reason}</bdi>
        </Notice>
      ))}
      <p class="muted small">Other recalls can affect your item. Only its own passport shows them all.</p>
    </Card>
  );
}
