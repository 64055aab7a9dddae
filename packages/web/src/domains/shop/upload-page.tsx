import type { Market } from "@touchmark/tasks/internal/shop";
import { Lock } from "lucide-preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { readCheckoutFile, savedCheckout } from "../../account/saved-checkout.ts";
import { useLoad } from "../../network/use-load.ts";
import { PreviewColour } from "../../records/preview-colour.ts";
import { Card } from "../../ui/card.tsx";
import { Page } from "../../ui/page.tsx";
import { Loaded } from "../../ui/states.tsx";
import { ModelUpload, type UploadedPart } from "../../viewer/model-upload.tsx";
import { BuyCard } from "./buy-card.tsx";
import { MakerList } from "./maker-list.tsx";
import { useStartCheckout } from "./place-order.ts";
import { useMarket, usePrices } from "./prices.ts";
import { ResumeNotice } from "./resume-notice.tsx";

/** The part in the unfinished checkout, so that the buyer can change the order without choosing the file again. */
async function readSavedPart() {
  const goods = savedCheckout.peek()?.goods;
  if (goods?.kind !== "file") return undefined;
  const file = await readCheckoutFile();
  return file && { file, unit: goods.unit };
}

export function UploadPage() {
  const saved = useLoad(readSavedPart, []);
  const [uploaded, setUploaded] = useState<UploadedPart>();
  const market = useMarket();
  const [colour, setColour] = useState("");
  return (
    <Page
      title="Upload for a price"
      description="See at once what makers charge to make and deliver your own part."
    >
      <ResumeNotice />
      <div class="with-aside">
        <Card>
          <PreviewColour.Provider value={colour}>
            <Loaded load={saved}>{(it) => <ModelUpload initial={it} onChange={setUploaded} />}</Loaded>
          </PreviewColour.Provider>
        </Card>
        {uploaded === undefined ? (
          <Card title="Your file stays private">
            <p class="with-icon muted small">
              <Lock size={16} />
              This browser measures the part and computes the prices. When you order, the file is encrypted
              for the maker that you choose. It never appears in the shop.
            </p>
          </Card>
        ) : (
          <Loaded load={market}>
            {(it) => <UploadPrices market={it} uploaded={uploaded} onColour={setColour} />}
          </Loaded>
        )}
      </div>
    </Page>
  );
}

interface UploadPricesProps {
  readonly market: Market;
  readonly uploaded: UploadedPart;
  readonly onColour: (colour: string) => void;
}

function UploadPrices({ market, uploaded, onColour }: UploadPricesProps) {
  const { file, unit, measurements: size } = uploaded;
  const part = useMemo(() => ({ size }), [size]);
  const goods = { kind: "file", title: file.name, unit, size } as const;
  const prices = usePrices(market, part, goods);
  useEffect(() => onColour(prices.options.colour), [prices.options.colour]);
  const onBuy = useStartCheckout(goods, file);
  return (
    <>
      <BuyCard prices={prices} onBuy={onBuy} />
      <MakerList prices={prices} onBuy={onBuy} />
    </>
  );
}
