/** The passport that a node serves at /p/{id of a unit, seal or disclosure}, and at /01/{GTIN}/21/{serial}. */

import { DELIVERY_PREFIX, subjectToText } from "@touchmark/client/light";
import { digitalLinkIn, setNotation } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { unitUrl } from "@touchmark/standards";
import { render } from "preact";
import { useState } from "preact/hooks";
import { loadNetwork, network, nodeUrl } from "../network/network.ts";
import { subjectWithOwnScan } from "../network/own-scan.ts";
import { tapInAddress } from "../network/tap-address.ts";
import { Card } from "../ui/card.tsx";
import { PAGE_NOTATION } from "../ui/notation.ts";
import { ErrorNotice } from "../ui/states.tsx";
import { applyTheme } from "../ui/theme.tsx";
import { Frame } from "./frame.tsx";
import { ModelButton } from "./model-button.tsx";
import { withOwnTap } from "./own-tap.ts";
import { PassportRouter } from "./passport-router.tsx";
import { Checking } from "./result.tsx";
import type { Site } from "./site.ts";
import { ProofFileField } from "./source-picker.tsx";
import type { PassportTarget } from "./use-passport.ts";

interface NodePassportProps {
  readonly site: Site;
  readonly nodes: readonly string[];
  readonly id: string;
  readonly subject: PassportTarget | undefined;
}

function NodePassport(props: NodePassportProps) {
  const [file, setFile] = useState<File>();
  return (
    <>
      <PassportRouter
        {...props}
        loadDisclosurePage={async () => (await import("./disclosure-page.tsx")).DisclosurePage}
        file={file}
        onOpen={(id) => location.assign(id.startsWith("/") ? id : `/p/${id}`)}
      />
      {props.id === "" && (
        <div class="screen-only">
          <Card title="Open a proof file">
            <ProofFileField onFile={setFile} />
          </Card>
        </div>
      )}
    </>
  );
}

async function content() {
  await loadNetwork();
  const text = location.pathname.split("/")[2] ?? "";
  if (text.startsWith(DELIVERY_PREFIX)) {
    const { DeliveryPage } = await import("./delivery-page.tsx");
    return <DeliveryPage link={text} />;
  }
  const subject =
    (await withOwnTap(subjectWithOwnScan(text))) ?? digitalLinkIn(location.pathname + location.search);
  const site: Site = {
    kind: "node",
    trusted: network().trusted,
    partyHrefOf: (it) => `/units/passport/${subjectToText(it)}`,
    hrefOf: (unit) => `/p/${idToText("unit", unit)}`,
    publicUrlOf: (product) => unitUrl(location.origin, product),
    Model: ModelButton,
  };
  return <NodePassport site={site} nodes={[nodeUrl()]} id={text} subject={subject} />;
}

applyTheme();
setNotation(PAGE_NOTATION);
const root = document.getElementById("root") ?? document.body;
if (tapInAddress() !== undefined) {
  const checking = <Checking />;
  render(<Frame home="/">{checking}</Frame>, root);
}
// A top-level await would never end, because the code that checks a tap imports this chunk.
void content()
  .catch((error: unknown) => <ErrorNotice error={error} />)
  .then((page) => render(<Frame home="/">{page}</Frame>, root));
