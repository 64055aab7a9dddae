/** A channel's node needs sign-in, so its passports are pages of the app. */
import "../passport/passport.css";
import { type AuthenticitySubject, parseDisclosureId } from "@touchmark/client/light";
import { idToText } from "@touchmark/core";
import { useMemo } from "preact/hooks";
import { useRoute } from "preact-iso";
import { useClient } from "../account/account.ts";
import { addressOn } from "../network/address.ts";
import { currentChain, mainChain } from "../network/chains.ts";
import { subjectWithOwnScan } from "../network/own-scan.ts";
import { IdLookup } from "../passport/lookup.tsx";
import { ModelButton } from "../passport/model-button.tsx";
import { PassportPage } from "../passport/passport-page.tsx";
import type { Site } from "../passport/site.ts";
import { DisclosePrompt } from "./disclose-prompt.tsx";

function Passport({ subject }: { readonly subject: AuthenticitySubject }) {
  const { api } = useClient();
  const request = useMemo(() => ({ subject, nodes: [api] }), [subject, api]);
  const site: Site = {
    kind: "node",
    trusted: currentChain().trusted,
    hrefOf: (unit) => `/p/${idToText("unit", unit)}`,
    // A customer cannot open this page. Only a disclosure has an address for a label.
    publicUrlOf: () => undefined,
    Model: ModelButton,
  };
  return <PassportPage site={site} request={request} />;
}

/** A disclosure's passport is on the main chain. */
function openPassport(id: string): void {
  // So is that of a Digital Link, because a customer cannot reach a channel.
  if (id.startsWith("/")) return location.assign(addressOn(mainChain() ?? currentChain(), id));
  const main = parseDisclosureId(id) === undefined ? undefined : mainChain();
  location.assign(addressOn(main ?? currentChain(), `/p/${id}`));
}

export function ChannelPassport() {
  const text = useRoute().params["unit"] ?? "";
  const subject = useMemo(() => subjectWithOwnScan(text), [text]);
  return (
    <div class="passport passport-in-app stack">
      {subject !== undefined && (
        <div class="row-between screen-only">
          <p class="muted">Only the channel's participants can open this passport.</p>
          <DisclosePrompt id={text} />
        </div>
      )}
      {subject === undefined ? (
        <IdLookup given={text} onOpen={openPassport} />
      ) : (
        <Passport subject={subject} />
      )}
    </div>
  );
}
