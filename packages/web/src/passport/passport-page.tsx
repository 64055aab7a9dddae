import { isOnlyUnpaid, UnitNotLinked } from "@touchmark/client/light";
import { idToText } from "@touchmark/core";
import { useEffect } from "preact/hooks";
import { Card } from "../ui/card.tsx";
import { Notice } from "../ui/notice.tsx";
import { Loading } from "../ui/states.tsx";
import { Certificates } from "./certificates.tsx";
import { CertificateHeading, Documents, type ProductProps } from "./documents.tsx";
import { Inspections } from "./inspections.tsx";
import { Condition } from "./later-life.tsx";
import { OrderNote } from "./order-note.tsx";
import { Process } from "./process.tsx";
import { Origin, Parts, ProductCard, Seals } from "./product.tsx";
import { ProductNotices } from "./product-notices.tsx";
import { Recalls, ScratchCode } from "./recalls.tsx";
import { Checking, Result, UnreadableResult, WARNINGS } from "./result.tsx";
import type { Site } from "./site.ts";
import { SupplyChain } from "./supply-chain.tsx";
import { TapNote } from "./tap-note.tsx";
import { Timeline } from "./timeline.tsx";
import { Trust } from "./trust.tsx";
import { Usage, UsageWarning } from "./usage.tsx";
import { type PassportRequest, usePassport } from "./use-passport.ts";

/** The product, only if all of it is proven, and the result. A proven problem comes before the product. */
export function PassportPage({ site, request }: { readonly site: Site; readonly request: PassportRequest }) {
  const state = usePassport(site.trusted, request);
  const passport = state.status === "done" ? state.passport : undefined;
  const product = passport?.product;
  const authenticity = state.status === "loading" ? state.early : passport?.authenticity;

  useEffect(() => {
    document.title = product === undefined ? "Product passport" : `${product.unit.serial} · Product passport`;
  }, [product]);

  // SE-8: only the first seal identifies the unit.
  const [seal] = product?.seals ?? [];
  const checkHref =
    site.kind === "node" && seal?.record.status === "ACTIVE"
      ? `/units/check/${idToText("seal", seal.id)}`
      : undefined;

  const isAlarm = authenticity !== undefined && Object.hasOwn(WARNINGS, authenticity.result);
  const heading =
    state.status === "loading" ? (
      <Card>
        <Loading lines={6} />
      </Card>
    ) : (
      passport && product && <ProductCard site={site} passport={passport} product={product} />
    );

  return (
    <div class="stack passport-page">
      {passport && product && <CertificateHeading site={site} passport={passport} product={product} />}
      {!isAlarm && heading}
      <div aria-live="polite">
        {state.status === "failed" && <UnreadableResult error={state.error} />}
        {state.status === "loading" && authenticity === undefined && <Checking />}
        {authenticity && (
          <Result
            authenticity={authenticity}
            failure={passport?.failure}
            isFromFile={"file" in request}
            checkHref={checkHref}
          >
            {site.kind === "node" && "subject" in request && "seal" in request.subject && (
              <TapNote seal={request.subject.seal} authenticity={authenticity} />
            )}
            {passport?.api && isOnlyUnpaid(authenticity) && <OrderNote site={site} passport={passport} />}
          </Result>
        )}
      </div>
      {state.status === "failed" && state.error instanceof UnitNotLinked && state.error.product && (
        <ProductNotices site={site} product={state.error.product} />
      )}
      {isAlarm && heading}
      {passport && product && <ProductSections site={site} passport={passport} product={product} />}
      {passport && <Trust site={site} passport={passport} />}
    </div>
  );
}

function ProductSections(props: ProductProps) {
  const { site, passport, product } = props;
  const { isRestricted } = product;
  return (
    <>
      <UsageWarning product={product} />
      <Recalls product={product} />
      {product.truncated.length > 0 && (
        <Notice tone="warning" title="This unit has more records than one page can verify">
          Some {product.truncated.join(" and ")} are not shown.
        </Notice>
      )}
      <div class="passport-columns">
        <div class="stack">
          <Origin product={product} />
          <Process product={product} />
          <Usage product={product} />
          <Condition product={product} />
          {!isRestricted && (!product.batch || product.inspections.length > 0) && (
            <Inspections product={product} />
          )}
          {!isRestricted && <SupplyChain product={product} />}
          <Certificates product={product} />
          {!product.batchItem && <Seals product={product} />}
          <ScratchCode product={product} />
          <Parts site={site} product={product} canLink={passport.api !== undefined} />
        </div>
        <div class="stack">
          {isRestricted && (
            <Card title="Restricted passport">
              <p class="small">
                Only this item's maker and the parties to its order can see its materials and measurements.
                Its holders can see its history.
              </p>
            </Card>
          )}
          {product.timeline.length > 0 && <Timeline events={product.timeline} batch={product.batch} />}
          {passport.api &&
            site.partyHrefOf &&
            !product.batchItem &&
            (product.timeline.length === 0 ||
              product.hiddenParts > 0 ||
              product.unit.status === "INSTALLED") && (
              <a class="small screen-only" href={site.partyHrefOf({ unit: product.id })}>
                If this item is yours, sign in to see its full passport
              </a>
            )}
          <Documents {...props} />
        </div>
      </div>
    </>
  );
}
