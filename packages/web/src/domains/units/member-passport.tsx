/** Passports that need sign-in are pages of the app: those of a channel, and the full ones for a unit's parties. */
import "../../passport/passport.css";
import { type PassportSubject, parseDisclosureId } from "@touchmark/client/light";
import { idToText } from "@touchmark/core";
import { unitUrl } from "@touchmark/standards";
import { useMemo } from "preact/hooks";
import { useRoute } from "preact-iso";
import { useClient } from "../../account/account.ts";
import { RECORD_ACTIONS } from "../../declarations/slot.ts";
import { addressOn } from "../../network/address.ts";
import { currentChain, isInChannel, mainChain } from "../../network/chains.ts";
import { subjectWithOwnScan } from "../../network/own-scan.ts";
import { useLoad, valueOfLoad } from "../../network/use-load.ts";
import { IdLookup } from "../../passport/lookup.tsx";
import { ModelButton } from "../../passport/model-button.tsx";
import { PassportPage } from "../../passport/passport-page.tsx";
import type { Site } from "../../passport/site.ts";

function Passport({ subject }: { readonly subject: PassportSubject }) {
  const { api, light } = useClient();
  const request = useMemo(
    () => ({ subject, nodes: [api], asParty: true, viewer: light.viewer }),
    [subject, api, light],
  );
  const site: Site = {
    kind: "node",
    trusted: currentChain().trusted,
    hrefOf: (unit) => `/units/passport/${idToText("unit", unit)}`,
    // A customer cannot reach a channel. There, only a disclosure has an address for a label.
    publicUrlOf: (product) => (isInChannel() ? undefined : unitUrl(location.origin, product)),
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

export function MemberPassport() {
  const text = useRoute().params["unit"] ?? "";
  const subject = useMemo(() => subjectWithOwnScan(text), [text]);
  return (
    <div class="passport passport-in-app stack">
      {subject !== undefined && isInChannel() && (
        <div class="row-between screen-only">
          <p class="muted">Only the channel's participants can open this passport.</p>
          <Actions id={text} />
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

function Actions({ id }: { readonly id: string }) {
  return <>{valueOfLoad(useLoad(() => RECORD_ACTIONS.render({ id }), [id]))}</>;
}
