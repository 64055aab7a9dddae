import { type Id, idToText } from "@touchmark/core";
import { DesignImage } from "../../records/designs/design-image.tsx";
import { DesignTitle } from "../../records/links.tsx";
import { WarningBadges } from "../../records/warnings.tsx";
import "../../records/trade.css";

interface GoodsLinkProps {
  readonly href: string;
  readonly goods: { readonly quantity: number; readonly version: Id<"vers"> };
}

export function GoodsLink({ href, goods }: GoodsLinkProps) {
  return (
    <a class="goods" href={href}>
      <DesignImage version={goods.version} />
      <span>
        {goods.quantity} × <DesignTitle version={goods.version} />
        <WarningBadges of={idToText("vers", goods.version)} />
      </span>
    </a>
  );
}
