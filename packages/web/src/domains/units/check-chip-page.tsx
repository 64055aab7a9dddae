/** N-162: challenges a seal's chip, and shows the result on the passport. */

import { InputError, type SealChip } from "@touchmark/client";
import { bytesToHex, equalBytes, type Id, idToText } from "@touchmark/core";
import { publicSeals, publicUnits } from "@touchmark/state";
import { checkSeal, type TaskClient } from "@touchmark/tasks";
import { Nfc } from "lucide-preact";
import { useRoute } from "preact-iso";
import { useAction } from "../../account/action.tsx";
import { chipsInReach } from "../../account/chips.ts";
import { Read } from "../../account/reads.tsx";
import { SignedIn } from "../../account/signed-in.tsx";
import { openPage } from "../../network/address.ts";
import { isDevnet } from "../../network/devnet.ts";
import { saveOwnScan } from "../../network/own-scan.ts";
import { tapInAddress } from "../../network/tap-address.ts";
import { DesignImage } from "../../records/designs/design-image.tsx";
import { parseId } from "../../records/ids.ts";
import { DesignTitle, ParticipantLink } from "../../records/links.tsx";
import { PassportAnchor, usePassportHref } from "../../records/passport-link.tsx";
import { Button } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { Details } from "../../ui/details.tsx";
import { Notice } from "../../ui/notice.tsx";
import { Page } from "../../ui/page.tsx";
import { LoadChips } from "./chip-controls.tsx";
import { PassportLink, SealBadge } from "./labels.tsx";
import { TagActions } from "./tag-actions.tsx";

async function readSubject(client: TaskClient, id: Id<"seal">) {
  const seal = await client.get(publicSeals, id);
  const unit = seal?.unit && (await client.get(publicUnits, seal.unit));
  if (seal?.unit === undefined || unit === undefined) {
    throw new InputError("no product has this seal", "Do not accept the item as genuine.", "NOT_FOUND");
  }
  const chip = (await chipsInReach()).find((it) => equalBytes(it.uid, seal.uid));
  return { id, seal, unitId: seal.unit, unit, chip };
}

type Subject = Awaited<ReturnType<typeof readSubject>>;

export function CheckChipPage() {
  const text = useRoute().params["seal"];
  return (
    <Page
      narrow
      title="Check the chip"
      description="Anyone can copy a QR code. Only the seal's chip can show that the item is present."
    >
      <Read live read={(client) => readSubject(client, parseId("seal", text))} inputs={[text]}>
        {(subject) => (
          <>
            <Product {...subject} />
            {subject.seal.profile === "attested" && tapInAddress() === undefined && (
              <Notice title="This seal is an NFC tag">
                To check it, hold your phone to the tag and open its link. You need no app and no account.
              </Notice>
            )}
            <SignedIn
              to={
                subject.seal.profile === "attested"
                  ? "activate the seal or confirm receipt"
                  : "check the chip"
              }
            >
              {() => <Challenge {...subject} />}
            </SignedIn>
          </>
        )}
      </Read>
    </Page>
  );
}

function Product({ seal, unitId, unit }: Subject) {
  return (
    <Card>
      <div class="with-picture">
        <DesignImage version={unit.version} />
        <div>
          <h2>
            <DesignTitle version={unit.version} />
          </h2>
          <PassportLink unit={unitId} serial={unit.serial} />
        </div>
      </div>
      <Details
        items={[
          ["Maker", <ParticipantLink id={unit.maker} />],
          ["Seal", <SealBadge status={seal.status} />],
          ["Chip", <code>{bytesToHex(seal.uid)}</code>],
        ]}
      />
    </Card>
  );
}

function Challenge({ id, seal, unitId, unit, chip }: Subject) {
  const start = useAction();
  const passportHref = usePassportHref(idToText("seal", id));

  const check = (present: SealChip) =>
    start({
      title: "Check the chip",
      success: "Opening the result",
      async run(client) {
        await client.confirm({
          title: `Check the seal of ${unit.serial}`,
          lines: [],
          notes: [
            "The chip answers a new challenge. The check is free, and appears in the product's history.",
          ],
        });
        return await checkSeal(client, { seal: id, chip: present });
      },
      onDone(result) {
        saveOwnScan(id, result);
        openPage(passportHref);
      },
    });

  if (seal.profile === "attested" && (seal.status === "ACTIVE" || seal.status === "BOUND")) {
    return <TagActions seal={id} unit={unitId} status={seal.status} />;
  }

  if (seal.status !== "ACTIVE") {
    return (
      <Notice tone="danger" title="This seal is not active, so its chip cannot be checked">
        Do not accept the item as genuine.{" "}
        <PassportAnchor of={idToText("seal", id)}>The passport says why.</PassportAnchor>
      </Notice>
    );
  }

  if (chip === undefined) {
    return (
      <Card
        title="Load the chip"
        description="Load the chip file that came with the item. If no file matches the chip above, do not accept the item as genuine."
      >
        <div>
          <LoadChips isPrimary />
        </div>
      </Card>
    );
  }

  return (
    <Card
      title="The chip is available"
      description="The ledger verifies the chip's answer, and adds your check to the unit's history."
    >
      <Notice>
        This is a software chip.{" "}
        {isDevnet()
          ? "On the devnet, every participant can use it."
          : "The check shows that you hold its file, not the item itself."}
      </Notice>
      <div>
        <Button variant="primary" icon={Nfc} onClick={() => check(chip)}>
          Check the chip
        </Button>
      </div>
    </Card>
  );
}
